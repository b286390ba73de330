/** A list whose rows stay in place while their content changes, so that a form in a row keeps its focus. */

import { arrange } from "../../../lib/dom.js";

/**
 * @template T
 * @param {HTMLElement} list @param {(item: T) => number} idOf @param {(item: T) => { element: HTMLElement, render: (item: T) => void }} create
 * @returns {(items: T[]) => void} shows these items
 */
export function liveList(list, idOf, create) {
	/** @type {Map<number, ReturnType<typeof create>>} */
	const rows = new Map();
	return items => arrange(list, items.map(item => {
		const row = rows.get(idOf(item)) ?? create(item);
		rows.set(idOf(item), row);
		row.render(item);
		return [String(idOf(item)), () => row.element];
	}));
}
