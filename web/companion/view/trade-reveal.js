/** The full-screen dialogs in which new trading pins turn over: a pack, and the pin of a place. */

import { button, make, showDialog } from "../../lib/dom.js";
import common from "../../words/companion.js";
import words from "../../words/trading.js";
import { describe, setText } from "./screen.js";
import { chip, daysText, numberText, pinName, pinPicture } from "./trade-pin.js";

/**
 * @import { Entry } from "../model/editions.js"
 * @import { Visit } from "../model/visit.js"
 */

export const packPicture = () => make("i", { className: "pack", ariaHidden: "true" });

/** A pin that turns over after the earlier ones. @param {Entry} entry @param {number} number @param {"new" | "spare" | undefined} mark @param {number} turn */
function turning(entry, number, mark, turn) {
	const item = make("li", {}, pinPicture(entry), make("p", {}, make("bdi", {}, pinName(entry)), make("small", {}, numberText(entry, number)),
		make("span", {}, entry.limit > 0 && chip("rare"), " ", mark && chip(mark))));
	item.style.setProperty("--turn", String(turn));
	return item;
}

/** Opens the dialog. Its signal aborts when it closes. @param {Visit} visit @param {string} title @param {...HTMLElement} actions besides Done */
function stage(visit, title, ...actions) {
	const closed = new AbortController(), close = () => dialog.close();
	const heading = make("h2", {}, title), pins = make("ul", { ariaLive: "polite" }), status = make("p", { role: "status" });
	/** @type {HTMLDialogElement} */
	const dialog = make("dialog", { className: "reveal", ariaLabel: title }, heading, pins, status, make("menu", {}, ...actions, button(common.done, close, { className: "done" })));
	visit.signal.addEventListener("abort", close, { signal: closed.signal });
	void showDialog(dialog).then(() => closed.abort());
	return { dialog, heading, pins, status, signal: closed.signal };
}

/** Opens a pack, and offers the next one. @param {Visit} visit */
export function openPack(visit) {
	const { store, trading } = visit, next = button(words.openNext, open, { className: "act", hidden: true });
	const { dialog, heading, pins, status, signal } = stage(visit, words.opening, next);
	/** The number of the pack whose pins are shown. The next one waits until the stream has reported this one. */
	let shown = Infinity;
	const render = () => { next.hidden = !trading.packs || (store.state.holdings?.nextPack ?? 0) <= shown; };
	store.addEventListener("change", render, { signal });

	async function open() {
		shown = Infinity;
		render();
		/** @type {HTMLElement} */ (dialog.querySelector(".done")).focus();
		setText(heading, words.opening);
		pins.replaceChildren(make("li", { className: "wrapped" }, packPicture()));
		try {
			const { pack, copies } = await trading.openPack({ signal, failed: () => setText(status, words.retrying) });
			const drawn = copies.flatMap(copy => {
				const entry = trading.entries.get(copy.edition);
				return entry ? { ...copy, entry } : [];
			}).sort((a, b) => Math.sign(a.entry.limit) - Math.sign(b.entry.limit)); // a rare pin turns last
			pins.replaceChildren(...drawn.map(({ entry, number, isNew }, i) => turning(entry, number, isNew ? "new" : "spare", i)));
			setText(status, "");
			shown = pack;
			render();
		} catch (error) {
			if (signal.aborted) return;
			pins.replaceChildren();
			setText(status, describe(error));
		}
		setText(heading, dialog.ariaLabel = words.yourPack);
	}
	void open();
}

/** Shows what a scanned sign has given. @param {Visit} visit @param {import("../model/signs.js").Outcome} outcome */
export function showVisit(visit, { edition, number, again, refusal }) {
	const entry = visit.trading.entries.get(edition), { pins, status } = stage(visit, again ? words.again : refusal ? words.noPin : words.visited);
	const reason = refusal === "UNKNOWN_EDITION" ? words.oldSign : words.refusals[/** @type {"OFF"} */ (refusal)] ?? common.problem;
	setText(status, refusal ? reason : again ? words.againMeans : "");
	if (!entry) return;
	pins.append(number ? turning(entry, number, again ? undefined : "new", 0)
		: make("li", { className: "locked" }, pinPicture(entry), make("p", {}, make("bdi", {}, pinName(entry)), make("small", {}, daysText(entry)))));
}
