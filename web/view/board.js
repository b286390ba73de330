/** A part of a leaderboard. */

import { make } from "../lib/dom.js";
import { inLanguage, lang } from "../lib/words.js";
import * as languages from "../words/companion.js";

const words = inLanguage(languages);

/**
 * @param {import("../lib/api.js").Message[]} places in their order @param {string | undefined} own the wearer who looks
 * @param {"friends" | "steps"} what is counted
 */
export function board(places, own, what) {
	if (!places.length) return make("p", { className: "status" }, words.noPlace);
	return make("table", { className: "board" },
		make("thead", {}, make("tr", {}, ...[words.rank, words.who, words.units[what]].map(text => make("th", { scope: "col" }, text)))),
		make("tbody", {}, ...places.map(place => {
			const me = place.wearer === own;
			const name = me ? words.you : place.hidden ? words.hidden : [place.name, place.organisation].filter(Boolean).join(", ") || words.unnamed;
			return make("tr", { className: me ? "own" : "" }, make("td", {}, place.rank.toLocaleString(lang)), make("td", {}, name),
				make("td", {}, place.hidden ? "" : (place[what] ?? 0).toLocaleString(lang)));
		})));
}
