/** Tells the wearer that the help desk has hidden or suspended their account. */

import { ask, button, fill, make } from "../../lib/dom.js";
import words from "../../words/complaint.js";
import { toast } from "./screen.js";

/** @import { Visit } from "../model/visit.js" */

/** Explains the restriction, while there is one. @param {Visit} visit */
export function restrictionNotice({ store }) {
	const element = make("div", { className: "notice restriction", hidden: true });
	return {
		element,
		render(wanted = true) {
			const { restriction } = store;
			element.hidden = !wanted || !restriction;
			fill(element, restriction, () => !restriction ? [] :
				[make("strong", {}, words[restriction].title), ...[...words[restriction].means, words.askDesk].map(line => make("p", {}, line))]);
		},
	};
}

/** Takes the place of the name above the QR code, and opens the explanation. @param {"hidden" | "suspended"} restriction */
export function restrictionButton(restriction) {
	const { title, means } = words[restriction];
	return button(title, () => ask(title, [...means, words.askDesk], {}, words.close));
}

/** Returns a function to call after each render, which announces a change on any screen. @param {Visit} visit */
export function restrictionNews({ store }) {
	let known = store.restriction;
	return () => {
		const { restriction } = store;
		if (restriction === known) return;
		known = restriction;
		if (restriction) toast("#me", words[restriction].title);
		else toast("#tap", words.lifted);
	};
}
