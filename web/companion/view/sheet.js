/** A dialog that shows one pin of the collection. */

import { showDialog } from "../../lib/ui/dialog.js";
import { h } from "../../lib/ui/draw.js";
import words from "../../words/companion.js";

/**
 * @param {import("../model/visit.js").Visit} visit
 * @param {(close: () => void) => { name: string, content: import("../../lib/ui/draw.js").Child } | undefined} view returns undefined to close the sheet
 */
export function openSheet(visit, view) {
	/** Selecting text can end on the backdrop too, so the press must start there. */
	let startedOnBackdrop = false;
	const isOnBackdrop = (/** @type {Event} */ event) => event.target === event.currentTarget;

	void showDialog(close => {
		const sheet = visit.signal.aborted ? undefined : view(() => close());
		return sheet && h("dialog", {
			className: "sheet",
			ariaLabel: sheet.name,
			onpointerdown(event) {
				startedOnBackdrop = isOnBackdrop(event);
			},
			onclick(event) {
				if (startedOnBackdrop && isOnBackdrop(event)) close();
			},
		}, h("div", {}, h("button", { type: "button", className: "close", ariaLabel: words.close, onclick: () => close() }, "×"), sheet.content));
	});
}
