/** A live preview of an attendee's phone. */

import { make } from "../lib/dom.js";

/**
 * @typedef {object} Draft What differs from the saved set-up. Anything that is left out comes from lib/brand.js and the rules in force.
 * @property {string} [name]
 * @property {string} [dates] the days of the event, in words
 * @property {{ bronze: number, silver: number, gold: number }} [medals]
 * @property {{ id: string, name: string }[]} [collectibles]
 * @property {number} [friendsPerCollectible]
 * @property {number} [starterCollectibles]
 */

/** @param {import("./router.js").Board} _board */
export function phonePreview(_board) {
	return { element: make("aside", { className: "phone" }), show(/** @type {Draft} */ _draft) {} };
}
