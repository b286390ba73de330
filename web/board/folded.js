/** Sections that show only their title until they are needed. */

import { component, h, withProps } from "../lib/ui/draw.js";

/** @import { Child, Description, Props } from "../lib/ui/draw.js" */

/** Opens a details element when it becomes needed. It never closes it, because the organiser may be using it. */
export const openWhenNeeded = component((/** @type {{ details: Description, needed: boolean }} */ _) => {
	let wasNeeded = false;

	/** @param {HTMLElement} section @param {boolean} needed */
	function follow(section, needed) {
		if (needed && !wasNeeded) /** @type {HTMLDetailsElement} */ (section).open = true;
		wasNeeded = needed;
	}

	return ({ details, needed }) => withProps(details, { ondraw: section => follow(section, needed) });
});

/** A new key closes the card. @param {{ title: string, content: Child, needed?: boolean } & Props<HTMLDetailsElement>} options */
export function foldedCard({ title, content, needed = false, key, ...props }) {
	const details = h("details", { ...props, className: "card folded" },
		h("summary", {}, h("h2", {}, title)),
		h("div", { className: "stack" }, content));
	return openWhenNeeded({ key, needed, details });
}
