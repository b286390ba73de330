/** A list whose rows have a mark, a text and a link. Rows are updated in place, so that a changing count does not move the focus. */

import { arrange, fill, make } from "../../../lib/dom.js";

/**
 * @typedef {object} Line
 * @property {string} id
 * @property {string} text
 * @property {string} [hint]
 * @property {[label: string, href: string]} [link]
 * @property {"done" | "next" | "todo"} [state] of a step
 * @property {string} [stateLabel] the state for a screen reader
 */

function row() {
	const text = make("div"), link = make("a"), element = make("li", {}, text, link);
	return {
		element,
		/** @param {Line} line */
		show(line) {
			const { state, stateLabel, hint, link: [label, href] = ["", ""] } = line;
			[element.className, element.ariaCurrent] = [state ? `step-${state}` : "", state === "next" ? "step" : null];
			fill(text, line, () => [
				...state ? [make("i", { role: "img", ariaLabel: stateLabel })] : [],
				make("p", {}, line.text, hint && make("small", {}, hint)),
			]);
			fill(link, label, () => [new Text(label)]);
			Object.assign(link, { href, hidden: !label, className: state === "next" ? "button act" : "button", target: href.startsWith("/") ? "_blank" : "" });
		},
	};
}

/** @param {"ol" | "ul"} tag */
export function lines(tag) {
	const element = make(tag, { className: "lines" });
	/** @type {Map<string, ReturnType<typeof row>>} */
	const rows = new Map();
	return {
		element,
		/** @param {Line[]} wanted */
		show: wanted => arrange(element, wanted.map(line => {
			const one = rows.get(line.id) ?? row();
			rows.set(line.id, one);
			one.show(line);
			return [line.id, () => one.element];
		})),
	};
}
