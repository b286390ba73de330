/** The names, labels and pictures that the trading screens share. */

import { make } from "../../lib/dom.js";
import { enamelPin } from "../../lib/enamel.js";
import { slot, withNode } from "../../lib/message.js";
import { locale } from "../../lib/words.js";
import partWords from "../../words/parts.js";
import words from "../../words/trading.js";

/**
 * @import { Entry } from "../model/editions.js"
 * @import { Visit } from "../model/visit.js"
 */

/** @type {Record<string, string>} */
const motifNames = partWords.motifs;
/** A local day has no zone, and Date reads it as UTC. */
const dayFormat = new Intl.DateTimeFormat(locale, { weekday: "short", day: "numeric", month: "short", timeZone: "UTC" });

/** @param {Entry} entry */
export const pinName = ({ name, design }) => name || motifNames[design?.motif ?? ""] || words.title;

/** @param {Entry["series"]} series absent for the places */
export const pageName = series => !series ? words.places : series.name || words.series({ n: series.number });

/** @param {Entry} entry @param {number} n the copy's number */
export const numberText = ({ limit }, n) => limit ? words.numberOf({ n, all: limit }) : words.number({ n });

/** The days of a place or a series, or "". @param {{ firstDay: string, lastDay: string }} days */
export function daysText({ firstDay, lastDay }) {
	if (firstDay && lastDay) return dayFormat.formatRange(new Date(firstDay), new Date(lastDay));
	return firstDay ? words.from({ date: dayFormat.format(new Date(firstDay)) }) : lastDay && words.until({ date: dayFormat.format(new Date(lastDay)) });
}

/** An edition's pin. A rare one has a halo. @param {Entry} entry @param {...(Node | false)} marks */
export const pinPicture = ({ id, design, limit }, ...marks) => make("span", { className: limit ? "copy rare" : "copy" }, enamelPin({ design, edition: id }), ...marks);

/** @param {"new" | "rare" | "spare" | "lastCopy"} kind */
export const chip = kind => make("b", { className: `chip ${kind}` }, words[kind]);

/** @param {Visit} visit @param {string} wearer */
export const friendOf = ({ store }, wearer) => store.friends.find(friend => friend.wearer === wearer && !friend.erased);

/** The name that a friend shares, or "". @param {Visit} visit @param {string} wearer */
export const friendName = (visit, wearer) => friendOf(visit, wearer)?.card?.name ?? "";

/** A sentence with a name, or about "a friend" if the name is "". @param {(values: { name: string }) => string} sentence @param {string} name */
export const namingText = (sentence, name) => name ? sentence({ name }) : sentence({ name: words.someone }).replace(/\p{L}/u, first => first.toLocaleUpperCase(locale));

/** The parts of a sentence with a name. @param {(values: { name: string }) => string} sentence @param {string} name */
export const naming = (sentence, name) => name ? withNode(sentence({ name: slot }), make("bdi", {}, name)) : [namingText(sentence, name)];

/** @typedef {{ entry?: Entry, number?: number, mark?: Parameters<typeof chip>[0] | false }} Side one side of a trade. It has no entry if nothing moves. */

/** Shows what the wearer gives and gets. @param {Side} give @param {Side} get @param {boolean} [done] */
export function terms(give, get, done) {
	/** @param {string} label @param {Side} side */
	const side = (label, { entry, number, mark }) => !!entry && make("div", {}, pinPicture(entry), make("small", {}, label), make("bdi", {}, pinName(entry)),
		entry.limit > 0 && make("small", {}, number ? numberText(entry, number) : words.rare), !!mark && chip(mark));
	return make("div", { className: "terms" },
		side(done ? words.gave : words.give, give), make("i", { className: give.entry && get.entry ? "swap" : "gift" }), side(done ? words.got : words.get, get));
}
