/** The names, labels and pictures that the trading screens share. */

import { slot, withNode } from "../../lib/message.js";
import { h } from "../../lib/ui/draw.js";
import { pinImage } from "../../lib/ui/pins.js";
import { locale } from "../../lib/words.js";
import partWords from "../../words/parts.js";
import words from "../../words/trading.js";
import { copyToGive, isOwned } from "../model/editions.js";

/**
 * @import { Edition } from "../../lib/messages.js"
 * @import { Child } from "../../lib/ui/draw.js"
 * @import { Entry } from "../model/editions.js"
 * @import { Visit } from "../model/visit.js"
 */

/** @type {Record<string, string>} */
const motifNames = partWords.motifs;
/** A local day has no zone, and Date reads it as UTC. */
const dayFormat = new Intl.DateTimeFormat(locale, { weekday: "short", day: "numeric", month: "short", timeZone: "UTC" });

/** @param {Edition} edition */
export const pinName = ({ name, design }) => name || motifNames[design?.motif ?? ""] || words.title;

/** @param {Entry["series"]} series absent for the places */
export const pageName = series => !series ? words.places : series.name || words.series({ n: series.number });

/** @param {Edition} edition @param {number} n the copy's number */
export const numberText = ({ limit }, n) => limit ? words.numberOf({ n, all: limit }) : words.number({ n });

/** @param {string} day */
export const dayText = day => dayFormat.format(new Date(day));

/** The days of a place or a series, or "". @param {{ firstDay: string, lastDay: string }} days */
export function daysText({ firstDay, lastDay }) {
	if (firstDay && lastDay) return dayFormat.formatRange(new Date(firstDay), new Date(lastDay));
	if (firstDay) return words.from({ date: dayText(firstDay) });
	return lastDay && words.until({ date: dayText(lastDay) });
}

/** An edition's pin. A rare one has a halo. @param {Entry} entry @param {Child} [mark] */
export const pinPicture = ({ id, design, limit }, mark) =>
	h("span", { className: limit ? "copy rare" : "copy" }, pinImage({ design, edition: id }), mark);

/** @param {"new" | "rare" | "spare" | "lastCopy" | "worn" | "forTrade"} kind */
export const chip = kind => h("b", { className: `chip ${kind}` }, words[kind]);

/** @param {Visit} visit @param {string} wearer */
export const friendOf = ({ store }, wearer) => store.friends.find(friend => friend.wearer === wearer && !friend.erased);

/** The name that a friend shares, or "". @param {Visit} visit @param {string} wearer */
export const friendName = (visit, wearer) => friendOf(visit, wearer)?.card?.name ?? "";

/** A sentence with a name, or about "a friend" if the name is "". @param {(values: { name: string }) => string} sentence @param {string} name */
export const namingText = (sentence, name) => name ? sentence({ name }) : sentence({ name: words.someone }).replace(/\p{L}/u, first => first.toLocaleUpperCase(locale));

/** The parts of a sentence with a name. @param {(values: { name: string }) => string} sentence @param {string} name */
export const naming = (sentence, name) => name ? withNode(sentence({ name: slot }), h("bdi", {}, name)) : [namingText(sentence, name)];

/**
 * One side of a trade. It has no entry if nothing moves.
 * @typedef {{ entry?: Entry, number?: number, mark?: Parameters<typeof chip>[0] | false }} Side
 * @typedef {{ give: Side, get: Side, done?: boolean }} Terms
 */

/** The side that the wearer gives. @param {Entry | undefined} entry @param {number} [number] of the copy, if an offer names it @returns {Side} */
export function giving(entry, number) {
	if (!entry) return {};
	number ??= copyToGive(entry).number;
	return { entry, number, mark: isOwned(entry) && givenMark(entry, number) };
}

/** @param {Entry} entry @param {number} number of the copy that the wearer gives */
function givenMark({ numbers, worn, forTrade }, number) {
	if (number === worn) return "worn";
	if (numbers.length > 1) return "spare";
	return forTrade ? "forTrade" : "lastCopy";
}

/** The side that the wearer gets. @param {Entry | undefined} entry @param {number} [number] @returns {Side} */
export const getting = (entry, number) => ({ entry, number, mark: !!entry && !isOwned(entry) && "new" });

/** Identifies the copies in a trade, for a button's subject. @param {Terms} terms */
export const subjectOf = ({ give, get }) => [give.entry?.id, give.number, get.entry?.id, get.number].join();

/** @param {string} label @param {Side} side */
const drawSide = (label, { entry, number, mark }) => entry && h("div", {},
	pinPicture(entry),
	h("small", {}, label),
	h("bdi", {}, pinName(entry)),
	entry.limit > 0 && h("small", {}, number ? numberText(entry, number) : words.rare),
	mark && chip(mark));

/** Shows what the wearer gives and gets. @param {Terms} terms */
export const drawTerms = ({ give, get, done }) => h("div", { className: "terms" },
	drawSide(done ? words.gave : words.give, give),
	h("i", { className: give.entry && get.entry ? "swap" : "gift" }),
	drawSide(done ? words.got : words.get, get));
