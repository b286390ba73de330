/** The browser's side of TestAPI. */

import { Refused, streams, watch } from "../lib/api.js";

/** Reads a stream whose timers expire on demand, and lists what happens. */
export async function stallStream() {
	const log = [], timers = new Map();
	let count = 0;
	Object.assign(window, { setTimeout: run => (timers.set(++count, run), count), clearTimeout: id => timers.delete(id) });
	streams.addEventListener("interrupted", () => log.push("interrupted"));
	streams.addEventListener("flowing", () => log.push("flowing"));
	const stream = watch("WatchFace");
	log.push(JSON.stringify((await stream.next()).value));
	const next = stream.next();
	while (timers.size === 0) await new Promise(requestAnimationFrame);
	for (const run of timers.values()) run();
	return next.catch(error => [...log, error.reason, String(error.passes)]);
}

export function readDetails(...details) {
	const { reason, metadata, retryAfterMs } = new Refused({ details: [{ type: "google.rpc.ErrorInfo", value: "CgU" }, ...details] });
	return JSON.stringify([reason, metadata.field, metadata.empty, retryAfterMs]);
}
