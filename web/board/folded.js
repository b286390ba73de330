/** A card that shows only its title until it is needed. */

import { make } from "../lib/dom.js";

/** @param {string} title @param {...import("./parts.js").Child} content */
export function foldedCard(title, ...content) {
	const element = make("details", { className: "card folded" }, make("summary", {}, make("h2", {}, title)), make("div", { className: "stack" }, ...content));
	let needed = false;
	return {
		element,
		/** Opens the card when it becomes needed. It does not close the card, which the organiser may be using. @param {boolean} now */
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
