/** Tells the wearer that the help desk has hidden or suspended their account. */

import { button } from "../../lib/ui/action.js";
import { ask } from "../../lib/ui/dialog.js";
import { h } from "../../lib/ui/draw.js";
import words from "../../words/complaint.js";
import { toast } from "./screen.js";

/** @import { Visit } from "../model/visit.js" */

/** Explains the restriction, while there is one. @param {Visit} visit */
export function restrictionNotice({ store: { restriction } }) {
	if (!restriction) return false;
	const { title, means } = words[restriction];
	return h("div", { className: "notice restriction" },
		h("strong", {}, title),
		[...means, words.askDesk].map(line => h("p", {}, line)));
}

/** Takes the place of the name above the QR code, and opens the explanation. @param {"hidden" | "suspended"} restriction */
export function restrictionButton(restriction) {
	const { title, means } = words[restriction];
	return button(title, { run: () => ask({ title, lines: [...means, words.askDesk], cancel: words.close }) });
}

/** Returns a function to call after each update, which announces a change on any screen. @param {Visit} visit */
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
