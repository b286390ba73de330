/** Decides whether the board shows steps. */

/** The stores that have seen steps. @type {WeakSet<import("./store.js").Store>} */
const seen = new WeakSet();

/**
 * Reports whether the event has steps, which only hardware pins count. The result stays true while the steps service is unavailable.
 * @param {import("./store.js").Store} store
 */
export function hasSteps(store) {
	if (Number(store.get("OperatorService/GetState")?.steps?.steps) > 0) seen.add(store);
	return seen.has(store);
}
