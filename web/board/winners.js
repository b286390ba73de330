/** The board's panel with the leaderboards of friends and steps. */

import { button, fill, make } from "../lib/dom.js";
import words from "../words/board/winners.js";
import { showError } from "./errors.js";
import { loadNames } from "./desk/names.js";
import { actions, count } from "./parts.js";
import { hasSteps } from "./steps.js";

/** @typedef {import("../lib/api.js").Message} Message */

/** How many places a leaderboard shows at first, and after each request for more. */
const pageSizes = [10, 50, 500];

/** @param {Message} place @param {number} score @param {(wearer: string) => unknown} open */
function row({ rank, wearer, name, organisation, invitationName, unlisted, restricted, unreadable }, score, open) {
	const details = [organisation, name && invitationName && name !== invitationName && words.invitedAs({ name: invitationName })].filter(Boolean);
	const cautions = [unlisted && words.unlisted, restricted && words.restricted, unreadable && words.unreadable].filter(Boolean);
	const entry = button("", () => open(wearer));
	entry.append(make("span", { className: "rank" }, count(rank)),
		make("span", {}, name || invitationName ? make("strong", {}, make("bdi", {}, name || invitationName)) : words.unnamed,
			...details.map(text => make("small", {}, make("bdi", {}, text))), ...cautions.map(text => make("small", { className: "bad" }, text))),
		make("span", { className: "score" }, count(score)));
	return make("li", {}, entry);
}

/** @param {"friends" | "steps"} score @param {(wearer: string) => unknown} open @param {(pageSize: number) => Promise<Message>} load @param {...HTMLElement} controls */
function leaderboard(score, open, load, ...controls) {
	const list = make("ul"), status = make("p", { className: "status" }), failure = make("p", { className: "error", role: "alert" });
	let turn = 0, size = 0;
	const more = Object.assign(actions(button(words.more[score], async () => {
		const shown = pageSizes[size++];
		await refresh();
		list.querySelectorAll("button")[shown]?.focus();
	})), { hidden: true });

	/** Returns the response, unless the call failed or a later one has started. */
	async function refresh() {
		const mine = ++turn, response = await load(pageSizes[size]).catch(error => /** @type {Message} */ ({ error, places: [] }));
		if (mine !== turn) return undefined;
		const { places, nextPageToken, error } = response;
		more.hidden = !nextPageToken || size === pageSizes.length - 1;
		showError(failure, error);
		status.textContent = error || !more.hidden ? "" : nextPageToken ? words.first({ n: places.length }) : places.length ? "" : words.empty;
		fill(list, places, () => places.map((/** @type {Message} */ place) => row(place, place[score], open)));
		return error ? undefined : response;
	}
	const header = make("header", {}, make("h2", {}, words[score]), ...controls);
	return { element: make("section", { id: `most-${score}`, className: "card" }, header, failure, list, status, more), refresh };
}

/** @param {Pick<import("./router.js").Board, "may" | "store"> & { call: import("./board.js").Call, openPerson: (wearer: string) => unknown }} tools */
export function winnersPanel({ call, may, store, openPerson }) {
	/** Loads a leaderboard. It lacks names that only the wall shows, and has none for other roles than support. @param {string} method @param {Message} request */
	async function load(method, request) {
		const response = await call(`GatewayService/${method}`, { ...request, withNames: true }), /** @type {Message[]} */ places = response.places;
		const names = await loadNames(call, places.filter(place => !place.name && !place.restricted && !place.unreadable).map(place => place.wearer));
		for (const place of places) place.name ||= names[place.wearer]?.publicName;
		return response;
	}

	const dayField = make("input", { type: "date", id: "steps-day", ariaLabel: words.day });
	let day = ""; // empty for today in the event's time zone
	const friends = leaderboard("friends", openPerson, pageSize => load("ListLeaderboard", { pageSize }));
	const steps = leaderboard("steps", openPerson, pageSize => load("ListStepsLeaderboard", { pageSize, day }), dayField);
	steps.element.hidden = true;

	async function refreshSteps() {
		const response = !steps.element.hidden && await steps.refresh();
		if (response && document.activeElement !== dayField) dayField.value = response.day;
	}

	function showSteps() {
		if (!steps.element.hidden || !hasSteps(store)) return;
		steps.element.hidden = false;
		void refreshSteps();
	}

	dayField.addEventListener("change", () => {
		day = dayField.value;
		void refreshSteps();
	});
	const note = make("p", { className: "status" }), element = make("div", { id: "winners" }, note, friends.element, steps.element);
	const refresh = async () => void await Promise.all([friends.refresh(), refreshSteps()]);
	store.addEventListener("change", showSteps);
	showSteps();
	return {
		element, refresh,
		/** Once the event is finished, one note replaces the names and the cautions. @param {boolean} finished */
		showFinished(finished) {
			note.textContent = finished ? words.finished : may("support") ? "" : words.wallNamesOnly;
			if (element.classList.contains("finished") !== element.classList.toggle("finished", finished)) void refresh();
		},
	};
}
