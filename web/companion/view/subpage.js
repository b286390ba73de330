/** A page below Me, and the row that opens it. */

import { h } from "../../lib/ui/draw.js";
import words from "../../words/companion.js";

/**
 * @import { Child } from "../../lib/ui/draw.js"
 * @import { Visit } from "../model/visit.js"
 */

/** Returns to Me without adding a history entry. The router records in each entry which screen it was opened from. @param {Event} event */
function goUp(event) {
	if (history.state?.dialogs) return; // back.js is still leaving a dialog's entry, and then follows the link
	event.preventDefault();
	if (history.state?.from === "me") history.back();
	else location.replace("#me");
}

/** Reports whether the account is still loading. Its parts appear together afterwards, so that nothing moves. @param {Visit} visit */
export const isLoading = ({ app, store }) => !store.state.position && app.online;

/**
 * @param {Visit} visit
 * @param {{ name: string, title: string, draw: () => Child, update?: () => void }} page its address is #me/NAME
 */
export const subpage = (visit, page) => ({
	...page,
	draw: () => h("section", { className: "me subpage" },
		h("div", { className: "top" },
			h("a", { href: "#me", className: "up", ariaLabel: words.backToMe, onclick: goUp }),
			h("h1", { tabIndex: -1 }, page.title)),
		h("div", { hidden: isLoading(visit) }, page.draw())),
});

/**
 * @param {{ name: string, title: string }} page
 * @param {{ picture?: Child, detail?: string, warning?: string | false }} [options] a warning replaces the detail on the second line
 */
export const pageRow = ({ name, title }, { picture, detail, warning } = {}) => h("li", {},
	h("a", { href: `#me/${name}`, className: warning ? "attention" : undefined },
		picture,
		h("span", {}, h("strong", {}, title), h("small", {}, h("bdi", {}, warning || detail)))));
