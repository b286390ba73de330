/** The wearer's place in the ranking by friends. */

import { h } from "../../lib/ui/draw.js";
import words from "../../words/awards.js";
import { board } from "./leaderboard.js";

/** @param {import("../model/visit.js").Visit} visit @returns {import("./screen.js").View} */
export function ranking(visit) {
	const { actions, store } = visit;
	return {
		draw: () => h("section", { className: "standing" },
			h("h2", {}, words.ranking),
			h("div", { className: "ranking" }, store.state.standing && board(visit, store.state.standing.places, "friends"))),
		update() {
			if (store.state.awards) actions.refreshLeaderboard("standing", store.state.awards.friends);
		},
	};
}
