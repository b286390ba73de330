/** Background work that must finish although the network or the browser's storage fails for a while. */

import { Pauses, sleep } from "../../lib/api.js";

/**
 * Returns a function that requests a run of work. Runs never overlap, and all requests during a run share the next one.
 * A failed run is retried with backoff, or at once on a new request.
 * @param {() => Promise<unknown>} work must be idempotent
 * @returns {() => void}
 */
export function serialize(work) {
	let running = false, requested = new AbortController();

	async function run() {
		running = true;
		for (const pauses = new Pauses(); requested.signal.aborted;) {
			requested = new AbortController();
			try {
				await work();
			} catch (error) {
				console.debug("retrying after", error);
				await sleep(pauses.next(error), requested.signal);
				requested.abort();
			}
		}
		running = false;
	}

	return () => {
		requested.abort();
		if (!running) void run();
	};
}
