/** Pages through the event's collectibles and team pins. */

import { brand, collectibleName } from "../lib/brand.js";
import { make } from "../lib/dom.js";
import { enamelPin } from "../lib/enamel.js";

/** How long a page stays, and the time between two pins when it turns, in ms. */
const pageMs = 12_000, stepMs = 90;
/** A cell's least width in rem, and its height as a multiple of its width. */
const cellRem = 7.5, cellShape = 1.05;

const items = () => [
	...brand.collectibles.map(({ id }) => ({ name: collectibleName(id), pin: { wearer: id, design: { background: id } } })),
	...(brand.teams ?? []).map(team => ({ name: team.name, pin: { team } })),
];

export class Album {
	#list;
	#items = items();
	/** The index of the item and the cell that come next. */
	#item = 0;
	#cell = 0;
	#due = Infinity;

	/** @param {HTMLElement} list */
	constructor(list) {
		this.#list = list;
		new ResizeObserver(() => this.#arrange()).observe(list);
		addEventListener("brand", () => {
			this.#items = items();
			this.#arrange();
		});
	}

	/** Fills the list with empty cells: as many as fit, or fewer and larger ones if they can show every item. */
	#arrange() {
		const { clientWidth: width, clientHeight: height, style } = this.#list, count = this.#items.length;
		const rowsOf = (/** @type {number} */ columns) => Math.max(1, Math.floor(height / (cellShape * width / columns)));
		let columns = Math.max(1, Math.round(width / cellRem / parseFloat(getComputedStyle(this.#list).fontSize)));
		while (columns > 1 && (columns - 1) * rowsOf(columns - 1) >= count) columns--;
		const cells = width > 0 ? Math.min(count, columns * rowsOf(columns)) : 0;
		style.setProperty("--columns", String(columns));
		this.#list.replaceChildren(...Array.from({ length: cells }, () => make("li")));
		[this.#item, this.#cell, this.#due] = [0, 0, cells > 0 ? 0 : Infinity];
	}

	/** Call it in each frame. It replaces at most one pin, because painting a whole page would drop frames. @param {number} now */
	run(now) {
		if (now < this.#due) return;
		const cells = this.#list.children, { name, pin } = this.#items[this.#item];
		cells[this.#cell].replaceChildren(enamelPin(pin), make("bdi", {}, name));
		this.#item = (this.#item + 1) % this.#items.length;
		this.#cell = (this.#cell + 1) % cells.length;
		this.#due = now + (this.#cell > 0 ? stepMs : cells.length < this.#items.length ? pageMs : Infinity);
	}
}
