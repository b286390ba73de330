/** The board's panel with the leaderboards of friends and steps. */

import { button, fill, make } from "../lib/dom.js";
import { inLanguage, lang } from "../lib/words.js";
import * as languages from "../words/winners.js";
import { describeError } from "./desk/action.js";

/** @typedef {import("../lib/api.js").Message} Message */

const words = inLanguage(languages);
const pageSize = 50;
const count = (/** @type {number} */ n) => n.toLocaleString(lang);

/** @param {Message} place @param {number} score @param {(wearer: string) => unknown} open */
function row({ rank, wearer, name, organisation, invitationName, unlisted, restricted, unreadable }, score, open) {
	const details = [organisation, name && invitationName && name !== invitationName && words.invitedAs(invitationName)].filter(Boolean);
	const cautions = [unlisted && words.unlisted, restricted && words.restricted, unreadable && words.unreadable].filter(Boolean);
	const entry = button("", () => open(wearer));
	entry.append(make("span", { className: "rank" }, count(rank)),
		make("span", {}, name || invitationName ? make("strong", {}, make("bdi", {}, name || invitationName)) : make("code", {}, wearer),
			...details.map(text => make("small", {}, make("bdi", {}, text))), ...cautions.map(text => make("small", { className: "bad" }, text))),
		make("span", { className: "score" }, count(score)));
	return make("li", {}, entry);
}

/** @param {"friends" | "steps"} score @param {(wearer: string) => unknown} open @param {() => Promise<Message>} load @param {...HTMLElement} controls */
function leaderboard(score, open, load, ...controls) {
	const list = make("ul"), status = make("p", { className: "status" }), failure = make("p", { className: "error", role: "alert" });
	let turn = 0;
	return {
		element: make("section", { id: `most-${score}` }, make("header", {}, make("h2", {}, words[score]), ...controls), failure, list, status),
		/** Returns the response, unless the call failed or a later one has started. */
		async refresh() {
			const mine = ++turn, response = await load().catch(error => /** @type {Message} */ ({ error, places: [] }));
			if (mine !== turn) return undefined;
			const { places, nextPageToken, error } = response;
			failure.textContent = error ? describeError(error) : "";
			status.textContent = error ? "" : nextPageToken ? words.more(count(pageSize)) : places.length ? "" : words.empty;
			fill(list, places, () => places.map((/** @type {Message} */ place) => row(place, place[score], open)));
			return error ? undefined : response;
		},
	};
}

/** @param {{ call: import("./board.js").Call, may: import("./board.js").May, openPerson: (wearer: string) => unknown }} tools */
export function winnersPanel({ call, may, openPerson }) {
	const dayField = make("input", { type: "date", id: "steps-day", ariaLabel: words.day });
	let day = ""; // empty for today in the event's time zone
	const friends = leaderboard("friends", openPerson, () => call("GatewayService/ListLeaderboard", { pageSize, withNames: true }));
	const steps = leaderboard("steps", openPerson, () => call("GatewayService/ListStepsLeaderboard", { pageSize, day, withNames: true }), dayField);

	async function refreshSteps() {
		const response = await steps.refresh();
		if (response && document.activeElement !== dayField) dayField.value = response.day;
	}

	dayField.addEventListener("change", () => {
		day = dayField.value;
		void refreshSteps();
	});
	return {
		element: make("div", { id: "winners" }, !may("support") && make("p", { className: "status" }, words.idsOnly), friends.element, steps.element),
		refresh: async () => void await Promise.all([friends.refresh(), refreshSteps()]),
	};
}
