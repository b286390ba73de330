/** A part of a leaderboard. */

import { h } from "../../lib/ui/draw.js";
import { locale } from "../../lib/words.js";
import words from "../../words/awards.js";
import { flagButton } from "./complaint.js";

/**
 * @import { Message } from "../../lib/api.js"
 * @import { Visit } from "../model/visit.js"
 * @typedef {"friends" | "steps"} Unit
 */

/** Each text is isolated, so a right-to-left name cannot reorder its neighbours. @param {string} title @param {string} [subtitle] */
const drawName = (title, subtitle) => h("span", {}, h("bdi", {}, title), subtitle && h("small", {}, h("bdi", {}, subtitle)));

/** @param {Visit} visit @param {Message} place */
function drawPerson(visit, { wearer, hidden, name, organisation }) {
	if (wearer === visit.app.wearer) return drawName(words.you);
	const title = name || organisation;
	if (hidden || !title) return drawName(words.hidden);
	return [drawName(title, name && organisation), flagButton(visit, { wearer, card: { name, organisation } }, title)];
}

/** @param {Visit} visit @param {Message} place @param {Unit} unit */
const drawPlace = (visit, place, unit) => h("tr", { key: place.wearer, className: place.wearer === visit.app.wearer ? "own" : "" },
	h("td", {}, place.rank.toLocaleString(locale)),
	h("td", {}, h("div", {}, drawPerson(visit, place))),
	h("td", {}, !place.hidden && (place[unit] ?? 0).toLocaleString(locale)));

/** @param {Visit} visit @param {Message[]} places in their order @param {Unit} unit */
export function board(visit, places, unit) {
	if (!places.length) return h("p", { className: "status" }, words.noPlace[unit]);
	return h("table", { className: "board" },
		h("thead", {}, h("tr", {}, [words.rank, words.who, words.units[unit]].map(text => h("th", { scope: "col" }, text)))),
		h("tbody", {}, places.map(place => drawPlace(visit, place, unit))));
}
