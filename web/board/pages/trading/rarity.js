/** Creates the pins of a series, and makes them rare or common. */

import { inPacks, sameName } from "./editions.js";

/** @import { Design, Edition, Series } from "../../../lib/messages.js" */

/** As in the first default series. Under pacing, the gateway replaces the frame of a rare pin. */
const standard = {
	common: { weight: 10, design: { shape: "circle", metal: "silver", pattern: "halo" } },
	rare: { weight: 2, design: { shape: "flower", metal: "gold", pattern: "rays" } },
};

/** Returns the weight and the frame of a series' other pins of the same rarity. @param {Series} series @param {Edition} pin */
const modelFor = (series, pin) => series.editions.find(other => other !== pin && inPacks(other) && !other.limit === !pin.limit)
	?? standard[pin.limit ? "rare" : "common"];

/** Puts a pin into packs, with the same chance as similar pins. @param {Series} series @param {Edition} pin */
export function putInPacks(series, pin) {
	pin.weight ||= modelFor(series, pin).weight;
}

/** Gives a pin that has become rare or common the chance and the frame of such pins. @param {Series} series @param {Edition} pin */
export function matchRarity(series, pin) {
	const { weight, design } = modelFor(series, pin);
	pin.weight &&= weight;
	pin.design = /** @type {Design} */ ({ ...design, palette: pin.design?.palette, motif: pin.design?.motif });
}

/** Adds a pin. The gateway completes its design. @param {Series} series @param {Pick<Edition, "name" | "limit" | "typedLimit" | "design">} wanted */
export function appendPin(series, wanted) {
	const pin = /** @type {Edition} */ ({ ...wanted, id: 0, weight: standard.common.weight });
	matchRarity(series, pin);
	series.editions.push(pin);
}

/** Returns the rare pin that has replaced a common one. @param {Series} series @param {Edition} pin */
export const successorOf = (series, { name, design }) => series.editions.findLast(other =>
	other.limit && sameName(other.name, name) && other.design?.motif === design?.motif && other.design?.palette === design?.palette);

/**
 * Withdraws a common pin and adds a rare one, because existing copies would otherwise become rare and fix all limits. It is idempotent.
 * @param {Series} series @param {Edition} pin @param {number} limit
 */
export function replaceWithRare(series, pin, limit) {
	const successor = successorOf(series, pin);
	if (successor) Object.assign(successor, { limit, typedLimit: true });
	else appendPin(series, { name: pin.name, limit, typedLimit: true, design: pin.design });
	pin.weight = 0;
}
