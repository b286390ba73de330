/** A card that shows only its title until it is needed. */

import { make } from "../../../lib/dom.js";

/** @param {string} title @param {...import("../../parts.js").Child} content */
export function foldedCard(title, ...content) {
	const element = make("details", { className: "card mail-fold" }, make("summary", {}, make("h2", {}, title)), make("div", { className: "stack" }, ...content));
	let needed = false;
	return {
		element,
		/** Opens the card when it becomes needed. It never closes under the organiser's hands. @param {boolean} now */
		openIf(now) {
			if (now && !needed) element.open = true;
			needed = now;
		},
		/** Closes the card for a new visit of the page. */
		reset() {
			element.open = needed = false;
		},
	};
}
