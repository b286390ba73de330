/** Reads the guests that a link to the Mail page selects. */

/** @typedef {Partial<import("../../../lib/messages.js").GuestSelection>} Selection */

/** @param {string} text JSON @returns {Selection | undefined} undefined if it is invalid */
export function parseSelection(text) {
	try {
		const selection = JSON.parse(text || "{}");
		return selection?.constructor === Object ? selection : undefined;
	} catch {
		return undefined;
	}
}
