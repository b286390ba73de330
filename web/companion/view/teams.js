/** The team pins that the wearer has and lacks, with a search. */

import { searchable, terms } from "../../lib/search.js";
import { h } from "../../lib/ui/draw.js";
import words from "../../words/friends.js";
import { albumOf } from "../model/album.js";
import { bar } from "./bar.js";
import { teamAlbum } from "./pinboard.js";
import { searchField } from "./searchfield.js";

/** @param {import("../model/visit.js").Visit} visit @returns {import("./screen.js").View} */
export function teams(visit) {
	let query = "";

	function drawTeams() {
		const { teams: all, collected } = albumOf(visit.store);
		const wanted = terms(query);
		const found = all.filter(({ team }) => wanted.every(term => searchable(team.name, []).includes(term)));
		const count = wanted.length ? words.teamsFound({ n: found.length }) : words.teamPins({ n: collected.length, all: all.length });
		return [
			h("p", { className: "status", role: "status" }, count),
			h("div", { className: "album-progress" }, bar(collected.length / all.length)),
			searchField(words.searchTeams, query, text => { query = text; }),
			teamAlbum(visit, found),
		];
	}

	return { draw: () => h("section", { className: "team-pins" }, visit.store.state.friends && drawTeams()) };
}
