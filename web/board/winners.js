/** The board's panel with the leaderboards of friends and steps. */

import { button } from "../lib/ui/action.js";
import { focus, h } from "../lib/ui/draw.js";
import { Resource } from "../lib/ui/resource.js";
import words from "../words/board/winners.js";
import { loadNames } from "./desk/names.js";
import { drawError } from "./errors.js";
import { actions, count, openPerson } from "./parts.js";
import { hasSteps } from "./steps.js";

/**
 * @typedef {import("../lib/api.js").Message} Message
 * @typedef {{ pageSize: number, day?: string }} Request without a day, steps are today's in the event's time zone
 * @typedef {Resource<Message, Request>} Leaderboard
 */

/** How many places a leaderboard shows at first, and after each request for more. */
const pageSizes = [10, 50, 500];

/** @param {import("./board.js").Call} call @param {string} method @returns {Leaderboard} */
function leaderboard(call, method) {
	/** The response lacks names that only the wall shows, and has none for other roles than support. @param {Request} request */
	async function load(request) {
		const response = await call(`GatewayService/${method}`, { ...request, withNames: true });
		/** @type {Message[]} */
		const places = response.places;
		const unnamed = places.filter(place => !place.name && !place.restricted && !place.unreadable);
		const names = await loadNames(call, unnamed.map(place => place.wearer));
		for (const place of unnamed) place.name = names[place.wearer]?.publicName;
		return { ...response, pageSize: request.pageSize };
	}
	return new Resource(load, { keepPrevious: true });
}

/** @param {Leaderboard} list @param {Partial<Request>} [change] to the previous request */
const open = (list, change) => list.open({ pageSize: pageSizes[0], ...list.key, ...change });

/** @param {Message} place @param {number} score */
function drawPlace({ rank, wearer, name, organisation, invitationName, unlisted, restricted, unreadable }, score) {
	const shownName = name || invitationName;
	const details = [organisation, invitationName && invitationName !== shownName && words.invitedAs({ name: invitationName })];
	const cautions = [unlisted && words.unlisted, restricted && words.restricted, unreadable && words.unreadable];
	return h("li", { key: wearer },
		h("button", { type: "button", onclick: () => openPerson(wearer) },
			h("span", { className: "rank" }, count(rank)),
			h("span", {},
				shownName ? h("strong", {}, h("bdi", {}, shownName)) : words.unnamed,
				details.map(text => text && h("small", {}, h("bdi", {}, text))),
				cautions.map(text => text && h("small", { className: "bad" }, text))),
			h("span", { className: "score" }, count(score))));
}

/** Describes a list that cannot be extended. @param {Message} response */
function describeEnd({ places, nextPageToken }) {
	if (nextPageToken) return words.first({ n: places.length });
	return places.length ? "" : words.empty;
}

/**
 * @param {"friends" | "steps"} score @param {Leaderboard} list
 * @param {{ hidden?: boolean, control?: import("../lib/ui/draw.js").Child }} [options]
 */
function drawLeaderboard(score, list, { hidden, control } = {}) {
	const id = `most-${score}`;
	const shown = list.error ? undefined : list.value;
	/** @type {Message[]} */
	const places = shown?.places ?? [];
	const nextSize = shown?.nextPageToken ? pageSizes.find(size => size > shown.pageSize) : undefined;

	async function showMore() {
		if (await open(list, { pageSize: nextSize })) focus(`#${id} li:nth-child(${places.length + 1}) button`);
	}

	return h("section", { id, className: "card", hidden },
		h("header", {}, h("h2", {}, words[score]), control),
		h("p", { className: "error", role: "alert" }, drawError(list.error)),
		h("ul", {}, places.map(place => drawPlace(place, place[score]))),
		h("p", { className: "status" }, shown && !nextSize && describeEnd(shown)),
		nextSize && actions(button(words.more[score], { run: showMore })));
}

/** @param {import("./router.js").Board} board */
export function winnersPanel({ api, may, store }) {
	const friends = leaderboard(api.desk, "ListLeaderboard");
	const steps = leaderboard(api.desk, "ListStepsLeaderboard");
	const isFinished = () => store.get("ResultService/GetLifecycle")?.stage === "STAGE_FINISHED";
	let wasFinished = isFinished();
	let shownDay = "";

	// A partly typed date reads as "", so the field is not written while it has the focus.
	steps.addEventListener("change", () => {
		if (steps.value && !steps.outdated && document.activeElement?.id !== "steps-day") shownDay = steps.value.day;
	});

	/** @param {{ target: HTMLInputElement }} event */
	function chooseDay({ target }) {
		shownDay = target.value;
		void open(steps, { day: shownDay });
	}

	const refresh = () => Promise.all([open(friends), hasSteps(store) && open(steps)]);
	const poll = () => Promise.all([friends.poll(), steps.key && steps.poll()]);

	function update() {
		if (isFinished() !== wasFinished) void refresh();
		wasFinished = isFinished();
		if (hasSteps(store) && !steps.key) void open(steps);
	}

	/** Once the event is finished, one note replaces the names and the cautions. */
	function draw() {
		const control = h("input", { type: "date", id: "steps-day", ariaLabel: words.day, value: shownDay, onchange: chooseDay });
		return h("div", { id: "winners", className: isFinished() ? "finished" : undefined },
			h("p", { className: "status" }, isFinished() ? words.finished : !may("support") && words.wallNamesOnly),
			drawLeaderboard("friends", friends),
			drawLeaderboard("steps", steps, { hidden: !hasSteps(store), control }));
	}

	return { refresh, poll, update, draw };
}
