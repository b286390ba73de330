/** The header of index.html, which has the tabs. */

import { mount } from "../../lib/ui/draw.js";

/** Shows the tabs. @param {import("../../lib/ui/draw.js").View} [tabs] without them, the header is hidden */
export function setNavigation(tabs) {
	const header = /** @type {HTMLElement} */ (document.querySelector("header"));
	header.hidden = !tabs;
	if (tabs) mount(header.children[0], tabs);
}
