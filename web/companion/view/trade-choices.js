/** The controls for wearing a trading pin, and for marking it as for trade. */

import { button } from "../../lib/ui/action.js";
import { h } from "../../lib/ui/draw.js";
import words from "../../words/trading.js";
import { isOwned } from "../model/editions.js";
import { actionMenu } from "./screen.js";
import { canTrade } from "./trade-supply.js";
import { wearableNote, wearableStatus } from "./wearable.js";

/**
 * @import { Entry } from "../model/editions.js"
 * @import { Visit } from "../model/visit.js"
 */

/** Wears the lowest number, because trades take the highest. @param {Visit} visit @param {Entry} entry */
function wearControl(visit, { id, numbers: [number], worn }) {
	const control = worn
		? { label: words.takeOff, className: "take-off", copy: undefined }
		: { label: words.wearCopy({ n: number }), className: "wear-copy", copy: { edition: id, number } };
	const { label, className, copy } = control;
	return h("div", { className: "copy-choice" },
		actionMenu(action => button(label, { action, className, subject: `${className} ${id} ${number}`, run: () => visit.trading.wear(copy) })),
		h("small", { role: "status" }, worn ? words.wornMeans : words.wearMeans),
		wearableNote(visit, "number"),
		wearableStatus(visit, { shown: !!worn }));
}

/** @param {Visit} visit @param {Entry} entry */
function markControl({ trading }, { id, numbers: [number], forTrade }) {
	const label = forTrade ? words.unmark : words.mark;
	const run = () => trading.markForTrade({ edition: id, number }, !forTrade);
	return h("div", { className: "copy-choice" },
		actionMenu(action => button(label, { action, className: "mark-copy", subject: `${id} ${number} ${!forTrade}`, run })),
		h("small", { role: "status" }, forTrade && words.markMeans));
}

/** The controls on a pin's sheet. @param {Visit} visit @param {Entry} entry */
export function copyChoices(visit, entry) {
	if (visit.finished || !isOwned(entry)) return undefined;
	const canMark = canTrade(visit) && (entry.numbers.length === 1 || entry.forTrade);
	return h("div", { className: "copy-choices" }, wearControl(visit, entry), canMark && markControl(visit, entry));
}

/** Offers to wear the last rare pin among some new copies. @param {Visit} visit @param {{ edition: number }[]} copies */
export function wearRare(visit, copies) {
	const rare = copies.flatMap(({ edition }) => visit.trading.entries.get(edition) ?? []).findLast(entry => entry.limit > 0 && isOwned(entry));
	return rare && wearControl(visit, rare);
}
