/** Selects what the recap shows. The summary contains nothing from a friend's card. */

import { brand } from "../../lib/brand.js";
import { MEDALS } from "../../lib/medals.js";
import { locale } from "../../lib/words.js";
import awardWords from "../../words/awards.js";
import faceWords from "../../words/face.js";
import words from "../../words/recap.js";
import tradeWords from "../../words/trading.js";
import { albumOf } from "../model/album.js";
import { completePages } from "../model/editions.js";
import { completedText } from "./trade-complete.js";
import { wornDesign } from "./wearing.js";

/**
 * @import { Pin } from "../../lib/enamel.js"
 *
 * A count with its label, or a medal's index in MEDALS with its name.
 * @typedef {{ label: string, value?: string, total?: string, medal?: number }} Figure
 *
 * @typedef {object} Summary
 * @property {Pick<typeof brand, "name" | "logo" | "logoHasName" | "colours">} event
 * @property {string} name "" if it is left out
 * @property {string} caption "" once the wearer has collected a pin
 * @property {Pin} own
 * @property {Pin[]} pins the newest friends' pins
 * @property {string} more how many other pins there are, such as "+850", or ""
 * @property {Pin[]} teams
 * @property {Pin[]} trading one of each edition, the rarest first
 * @property {string} completed names the completed series, or is ""
 * @property {string[]} collectibles ids
 * @property {Figure[]} figures
 */

/** More pins would be too small to recognise. */
const maxPins = 150;
const number = (/** @type {number} */ n) => n.toLocaleString(locale);

/** Returns the best medal's index in MEDALS, or 0. @param {import("../model/visit.js").Visit} visit */
export const bestMedal = ({ store }) => Math.max(0, ...store.state.awards?.medals.map(m => MEDALS.indexOf(m.medal)) ?? []);

/** @param {import("../model/visit.js").Visit} visit */
export const eventName = ({ store }) => brand.name || store.state.games?.name || "Pinfold";

/** @param {import("../model/visit.js").Visit} visit @param {boolean} named @returns {Summary} */
export function summarise(visit, named) {
	const { friends, state: { awards, days } } = visit.store, album = albumOf(visit.store);
	const collectibles = awards?.backgrounds.filter(b => !b.revoked).map(b => b.background) ?? [];
	const pins = friends.filter(friend => !friend.erased).slice(0, maxPins).map(({ design, wearer }) => ({ design, wearer }));
	const medal = bestMedal(visit), { owned } = visit.trading;
	const steps = days?.days.reduce((sum, day) => sum + day.steps, 0) ?? 0;
	/** @type {Figure[]} */
	const figures = [];
	if (friends.length) figures.push({ value: number(friends.length), label: words.pins({ n: friends.length }) });
	if (album.collected.length) figures.push({ value: number(album.collected.length), total: number(album.teams.length), label: words.teams });
	if (owned.length) figures.push({ value: number(owned.length), label: tradeWords.figure({ n: owned.length }) });
	if (medal) figures.push({ medal, label: awardWords.medals[medal] });
	if (collectibles.length) {
		figures.push({ value: number(collectibles.length), total: number(Math.max(brand.collectibles.length, collectibles.length)), label: words.collectibles });
	}
	// The phone stores only the first page of days.
	if (steps) figures.push({ value: number(steps), label: days?.nextPageToken ? words.recentSteps({ n: days.days.length }) : words.steps({ n: steps }) });
	return {
		event: { name: eventName(visit), logo: brand.logo, logoHasName: brand.logoHasName, colours: brand.colours },
		name: named ? visit.sharedCard.name : "",
		caption: friends.length ? "" : words.noPins,
		own: { design: wornDesign(visit), wearer: visit.app.wearer ?? "" },
		pins,
		more: pins.length > 0 && friends.length > pins.length ? `+${number(friends.length - pins.length)}` : "",
		teams: album.collected.map(team => ({ team })),
		trading: owned.sort((a, b) => (a.limit || Infinity) - (b.limit || Infinity) || 0).map(({ id, design }) => ({ design, edition: id })),
		completed: completedText(completePages(visit.trading.entries)),
		collectibles,
		figures,
	};
}

/** Returns the picture's alternative text. @param {Summary} summary */
export function altText({ event, name, caption, completed, figures }) {
	const facts = figures.map(({ label, value, total }) => value ? words.figure({ value: total ? words.outOf({ value, all: total }) : value, label }) : label);
	if (caption) facts.unshift(words.figure({ value: 0, label: words.pins({ n: 0 }) }));
	if (completed) facts.push(completed);
	const values = { event: event.name, facts: facts.join(faceWords.comma) };
	return name ? words.alt({ ...values, name }) : words.altUnnamed(values);
}
