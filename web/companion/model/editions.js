/** Computes the album of trading pins and the best swaps from the event's editions and the wearer's holdings. */

import { closingDay } from "./calendar.js";
import { includesTrade } from "./tried.js";

/**
 * @import { Edition, Series, Spares } from "../../lib/messages.js"
 * @import { State } from "./store.js"
 *
 * An edition with its series, which a place pin lacks, and the numbers of the wearer's copies in ascending order.
 * It is withdrawn if it was taken out of the packs, or if the event closes before its first day.
 * @typedef {Edition & { series?: Series, numbers: number[], when: "past" | "now" | "future", withdrawn: boolean } & Choices} Entry
 * @typedef {{ worn?: number, forTrade?: number }} Choices the numbers of the copies that the wearer wears, and has marked as for trade
 * @typedef {{ series?: Series, entries: Entry[], needed: Entry[] }} Page a series or the places, with the pins that complete it
 * @typedef {{ give: Entry, get: Entry }} Swap
 */

/** @param {{ firstDay: string, lastDay: string }} days @param {string} today @returns {Entry["when"]} */
const whenOf = ({ firstDay, lastDay }, today) => firstDay > today ? "future" : lastDay && lastDay < today ? "past" : "now";

/**
 * Returns every edition by id, in the organiser's order. It is empty if trading is off and the wearer has no copy.
 * @param {State} state @returns {Map<number, Entry>}
 */
export function entriesOf({ editions, games, holdings }) {
	/** @type {Map<number, Entry>} */
	const entries = new Map();
	if (!editions || !holdings || !editions.on && !holdings.copies.length) return entries;
	const lastDay = closingDay({ games });
	for (const series of editions.series) {
		for (const edition of series.editions) {
			const withdrawn = !edition.weight || series.firstDay > lastDay;
			entries.set(edition.id, { ...edition, series, numbers: [], when: whenOf(series, holdings.day), withdrawn });
		}
	}
	for (const place of editions.places) {
		entries.set(place.id, { ...place, numbers: [], when: whenOf(place, holdings.day), withdrawn: place.firstDay > lastDay });
	}
	for (const { edition, number } of holdings.copies) entries.get(edition)?.numbers.push(number);
	for (const entry of entries.values()) {
		entry.worn = holdings.worn?.edition === entry.id ? holdings.worn.number : undefined;
		entry.forTrade = holdings.forTrade?.find(({ edition }) => edition === entry.id)?.number; // older holdings lack the list
	}
	return entries;
}

/** @param {Entry} entry */
export const isOwned = ({ numbers }) => numbers.length > 0;

/** The pins that complete a page. A series needs only its common pins, unless all its pins are rare. @param {Entry[]} entries */
function neededOf(entries) {
	const available = entries.filter(entry => !entry.withdrawn);
	return entries.some(entry => entry.series && !entry.limit) ? available.filter(entry => !entry.limit) : available;
}

/** @param {Page} page */
export const isComplete = ({ needed }) => needed.length > 0 && needed.every(isOwned);

/** The series that the wearer has completed. @param {Map<number, Entry>} entries @returns {Page[]} */
export const completePages = entries => albumPages(entries).pages.filter(page => page.series && isComplete(page));

/**
 * Returns the album's pages: the current series, the places, and then the other series, newest first. A future series stays a secret,
 * unless the wearer has one of its pins. `next` is the first of those secrets. Only its owners see a withdrawn pin.
 * @param {Map<number, Entry>} entries
 */
export function albumPages(entries) {
	/** @type {Map<Series | undefined, Entry[]>} */
	const groups = new Map();
	for (const entry of entries.values()) groups.set(entry.series, [...groups.get(entry.series) ?? [], entry]);
	const all = Array.from(groups, ([series, list]) => ({
		series,
		entries: list.filter(entry => !entry.withdrawn || isOwned(entry)),
		needed: neededOf(list),
		rank: !series ? 1 : list[0].when === "now" ? 0 : 2,
	})).filter(page => page.entries.length > 0);
	const secret = all.filter(page => page.series && page.entries[0].when === "future" && !page.entries.some(isOwned));
	return {
		pages: all.filter(page => !secret.includes(page)).sort((a, b) => a.rank - b.rank || (b.series?.number ?? 0) - (a.series?.number ?? 0)),
		next: secret.flatMap(page => page.series ?? []).sort((a, b) => a.firstDay.localeCompare(b.firstDay)).at(0),
	};
}

/** How many copies the wearer can give before the worn one would go. @param {Entry} entry */
export const unwornCount = ({ numbers, worn = 0 }) => numbers.filter(number => number > worn).length;

/** The copy that the wearer offers. It is the highest, which accepting also gives, so two trades cannot take an edition's last two copies. @param {Entry} entry */
export const copyToGive = ({ id, numbers }) => ({ edition: id, number: numbers.at(-1) ?? 0 });

/**
 * Returns the best swap in which both people give a spare and get a pin that they lack. It prefers pins of equal rarity, then a rare pin or
 * one that has left the packs, and then the spare of which the wearer has most. It never suggests a rare pin for a common one.
 * @param {Map<number, Entry>} entries @param {Spares & { tried?: import("./tried.js").Tried[] }} spares may be older than the entries
 * @param {number} [wanted] the only edition to ask for
 * @returns {Swap | undefined}
 */
export function bestSwap(entries, { wearer, has, lacks, tried = [] }, wanted) {
	const gets = has.flatMap(id => entries.get(id) ?? []).filter(entry => !isOwned(entry) && (!wanted || entry.id === wanted));
	const gives = lacks.flatMap(id => entries.get(id) ?? []).filter(entry => entry.numbers.length > 1 || entry.forTrade);
	const score = (/** @type {Swap} */ { give, get }) =>
		(!give.limit === !get.limit ? 400 : 0) + (get.limit ? 200 : 0) + (get.when === "past" ? 100 : 0) + Math.min(unwornCount(give), 99);
	return gets.flatMap(get => gives.filter(give => get.limit || !give.limit).map(give => ({ give, get })))
		.filter(({ give, get }) => !includesTrade(tried, { friend: wearer, give: give.id, get: get.id }))
		.sort((a, b) => score(b) - score(a)).at(0);
}
