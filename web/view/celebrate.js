/** Announces new backgrounds and medals. */

/**
 * Returns a function that the page calls with every face from the gateway.
 * @param {import("../companion.js").Visit} visit
 * @returns {(face: import("../companion.js").Face) => Promise<void>}
 */
export function celebrations(visit) {
	return async () => {};
}
