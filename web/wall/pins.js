/** Chooses the enamel pins that the wall shows. */

import { make } from "../lib/dom.js";
import { enamelPin } from "../lib/enamel.js";

/** @import { Pin } from "../lib/enamel.js" */
/** @import { Person } from "./graph.js" */

export const MEDALS = /** @type {const} */ (["bronze", "silver", "gold"]);

/** -1 without a medal. @param {Person} person */
export const medalRank = ({ medal }) => MEDALS.findIndex(one => one === medal);

/** A pin with a star, for someone who does not show their own. The seed chooses its colours. @param {number} seed @returns {Pin} */
export const starPin = seed => ({ team: { id: `star ${seed % 24}`, name: "" } });

/** A person's worn trading pin, their own pin with its ribbon, or a plain pin with their background. @param {Person} person @returns {Pin} */
export function pinOf({ number, design, background, medal, wornDesign, wornEdition }) {
	if (design && wornDesign) return { design: wornDesign, edition: wornEdition };
	if (design) return { design: { ...design, ribbon: medal } };
	if (background || medal) return { design: { shape: "circle", metal: "silver", palette: "sapphire", pattern: "plain", motif: "trophy", background, ribbon: medal } };
	return starPin(number);
}

/** A place for a pin, which is painted again only if it differs. */
export class PinSlot {
	element = make("i", { className: "pin" });
	/** @type {string | undefined} */
	#key;

	/** @param {Pin | undefined} pin */
	show(pin) {
		const key = JSON.stringify(pin);
		if (key !== this.#key) this.element.replaceChildren(...pin ? [enamelPin(pin)] : []);
		this.#key = key;
	}
}
