/** A list whose rows have a mark, a text and a link. */

import { h } from "../../../lib/ui/draw.js";

/**
 * @typedef {object} Line
 * @property {string} id
 * @property {string} text
 * @property {string} [hint]
 * @property {{ label: string, href: string }} [link]
 * @property {import("../../../lib/ui/draw.js").Child} [control] in place of a link
 * @property {"done" | "next" | "todo"} [state] of a step
 * @property {string} [stateLabel] the state for a screen reader
 */

/** @param {Line} line */
function row({ id, text, hint, link, control, state, stateLabel }) {
	const isNext = state === "next";
	const target = link?.href.startsWith("/") ? "_blank" : undefined;
	return h("li", { key: id, className: state && `step-${state}`, ariaCurrent: isNext ? "step" : undefined },
		h("div", {},
			state && h("i", { role: "img", ariaLabel: stateLabel }),
			h("p", {}, text, hint && h("small", {}, hint))),
		control,
		link?.label && h("a", { href: link.href, target, className: isNext ? "button act" : "button" }, link.label));
}

/** @param {"ol" | "ul"} tag @param {Line[]} items */
export const lines = (tag, items) => h(tag, { className: "lines" }, items.map(row));
