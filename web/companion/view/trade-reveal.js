/** The full-screen dialogs in which new trading pins turn over: a pack, the pin of a place, and a completed series. */

import { Action, button } from "../../lib/ui/action.js";
import { showDialog } from "../../lib/ui/dialog.js";
import { focus, h, redraw } from "../../lib/ui/draw.js";
import common from "../../words/companion.js";
import words from "../../words/trading.js";
import { describe } from "./screen.js";
import { wearRare } from "./trade-choices.js";
import { chip, daysText, numberText, pageName, pinName, pinPicture } from "./trade-pin.js";

/**
 * @import { Child } from "../../lib/ui/draw.js"
 * @import { Entry } from "../model/editions.js"
 * @import { Outcome } from "../model/signs.js"
 * @import { Visit } from "../model/visit.js"
 * @typedef {Awaited<ReturnType<Visit["trading"]["openPack"]>>} Pack
 */

export const packPicture = () => h("i", { className: "pack", ariaHidden: "true" });

/** A pin that turns over after the earlier ones. @param {Entry} entry @param {{ number: number, mark?: "new" | "spare", position?: number }} copy */
const turningPin = (entry, { number, mark, position = 0 }) => h("li", { key: `${entry.id} ${number}`, style: { "--turn": position } },
	pinPicture(entry),
	h("p", {},
		h("bdi", {}, pinName(entry)),
		h("small", {}, numberText(entry, number)),
		h("span", {}, entry.limit > 0 && chip("rare"), " ", mark && chip(mark))));

/** @param {Entry} entry */
const lockedPin = entry => h("li", { className: "locked" },
	pinPicture(entry),
	h("p", {}, h("bdi", {}, pinName(entry)), h("small", {}, !entry.withdrawn && daysText(entry))));

/** Resolves when the dialog has closed. @param {Visit} visit @param {() => { title: string, pins: Child, status: string, wear?: Child, next?: Child }} view */
const showStage = (visit, view) => showDialog(close => {
	if (visit.signal.aborted) return undefined;
	const { title, pins, status, wear, next } = view();
	return h("dialog", { className: "reveal", ariaLabel: title },
		h("h2", {}, title),
		h("ul", { ariaLive: "polite" }, pins),
		h("div", {}, h("p", { role: "status" }, status), wear),
		h("menu", {}, next, button(common.done, { className: "done", run: () => close() })));
});

/** @param {Visit} visit @param {Pack} pack */
function packPins({ trading }, { copies }) {
	const known = copies.flatMap(copy => {
		const entry = trading.entries.get(copy.edition);
		return entry ? { ...copy, entry } : [];
	});
	known.sort((a, b) => Math.sign(a.entry.limit) - Math.sign(b.entry.limit)); // a rare pin turns last
	return known.map(({ entry, number, isNew }, position) => turningPin(entry, { number, mark: isNew ? "new" : "spare", position }));
}

/** Opens a pack, and offers the next one. It resolves when the dialog has closed. @param {Visit} visit */
export function openPack(visit) {
	const { store, trading } = visit;
	const closed = new AbortController();
	const action = new Action();
	/** @type {Pack | undefined} */
	let opened;
	let retryText = "";

	function failed() {
		retryText = words.retrying;
		redraw();
	}

	async function open() {
		opened = undefined;
		retryText = "";
		try {
			opened = await trading.openPack({ signal: closed.signal, failed });
		} catch (error) {
			if (!closed.signal.aborted) throw error;
		}
	}

	function openNext() {
		focus(".reveal .done");
		return open();
	}

	function view() {
		if (action.busy) return { title: words.opening, pins: h("li", { className: "wrapped" }, packPicture()), status: retryText };
		// The next pack waits until the stream has reported this one.
		const hasNext = opened && trading.packs > 0 && (store.state.holdings?.nextPack ?? 0) > opened.pack;
		return {
			title: words.yourPack,
			pins: opened && packPins(visit, opened),
			status: action.error ? describe(action.error) : "",
			wear: opened && wearRare(visit, opened.copies),
			next: hasNext && button(words.openNext, { action, className: "act", run: openNext }),
		};
	}

	void action.run(open);
	return showStage(visit, view).then(() => closed.abort());
}

/** Turns over all the pins of a completed series, in the time of one pack. @param {Visit} visit @param {import("../model/editions.js").Page} page */
export function showSeries(visit, { series, needed }) {
	const pins = needed.map((entry, i) => h("li", { style: { "--turn": 3 * i / needed.length } },
		pinPicture(entry),
		h("p", {}, h("small", {}, pinName(entry)))));
	void showStage(visit, () => ({ title: words.seriesComplete, pins, status: pageName(series) }));
}

/** @param {Outcome} outcome */
function visitTitle({ again, refusal }) {
	if (again) return words.again;
	return refusal ? words.noPin : words.visited;
}

/** @param {Outcome} outcome @param {Entry} [place] */
function visitStatus({ again, refusal, early }, place) {
	if (early) return words.signEarly;
	if (refusal === "WRONG_DAY" && (place?.when === "past" || place?.withdrawn)) return words.signOver;
	if (refusal === "UNKNOWN_EDITION") return words.oldSign;
	if (refusal) return words.refusals[/** @type {"OFF"} */ (refusal)] ?? common.problem;
	return again ? words.againMeans : "";
}

/** Shows what a scanned sign has given. @param {Visit} visit @param {Outcome} outcome */
export function showVisit(visit, outcome) {
	const { edition, number, again } = outcome;
	const entry = visit.trading.entries.get(edition);
	const mark = again ? undefined : "new";
	const pins = entry && (number ? turningPin(entry, { number, mark }) : lockedPin(entry));
	void showStage(visit, () => ({ title: visitTitle(outcome), pins, status: visitStatus(outcome, entry), wear: wearRare(visit, [outcome]) }));
}
