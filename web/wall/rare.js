/** Shows today's rare trading pins with their copies left, a few at a time. */

import { make } from "../lib/dom.js";
import partWords from "../words/parts.js";
import words from "../words/wall.js";
import { PinSlot } from "./pins.js";

/**
 * @typedef {{ edition: number, name: string, design: import("../lib/enamel.js").Design, place: boolean, limit: number, left: number }} RarePin
 * @typedef {{ edition: number, number: number, left: number }} Find
 * @typedef {{ anew: boolean, pins: RarePin[], finds: Find[] }} RareChange a WallRare, as JSON has it
 */

const perPage = 3, pageMs = 10_000;

/** Returns how an edition is drawn and named. @param {RarePin} rare */
export const describe = ({ edition, name, design }) => ({
	pin: { design, edition },
	name: name || /** @type {Record<string, string>} */ (partWords.motifs)[design.motif],
});

export class RareShelf {
	/** By edition. @type {Map<number, RarePin>} */
	pins = new Map();
	#section;
	#cards = Array.from({ length: perPage }, () => ({ card: make("li"), slot: new PinSlot(), title: make("bdi"), count: make("span") }));
	/** The index of the first pin on the page, and when the page turns. */
	#first = 0;
	#due = 0;

	/** @param {HTMLElement} section */
	constructor(section) {
		this.#section = section;
		for (const { card, slot, title, count } of this.#cards) card.append(slot.element, title, count);
		section.append(make("ul", {}, ...this.#cards.map(({ card }) => card)));
	}

	/** @param {RareChange} change */
	take({ anew, pins, finds }) {
		if (anew) this.pins = new Map(pins.map(pin => [pin.edition, pin]));
		for (const { edition, left } of finds) Object.assign(this.pins.get(edition) ?? {}, { left });
		this.#write();
	}

	/** Call it in each frame. @param {number} now */
	run(now) {
		if (now < this.#due) return;
		this.#due = now + pageMs;
		if (this.pins.size <= perPage) return;
		this.#first = (this.#first + perPage) % this.pins.size;
		this.#write();
	}

	#write() {
		const all = [...this.pins.values()];
		if (all.length <= perPage) this.#first = 0;
		this.#section.hidden = all.length === 0;
		this.#cards.forEach(({ card, slot, title, count }, i) => {
			card.hidden = i >= all.length;
			if (card.hidden) return;
			const rare = all[(this.#first + i) % all.length], { pin, name } = describe(rare);
			slot.show(pin);
			[title.textContent, count.textContent] = [name, rare.left > 0 ? words.left({ n: rare.left }) : words.gone];
			card.style.setProperty("--part", String(rare.left / rare.limit));
		});
	}
}
