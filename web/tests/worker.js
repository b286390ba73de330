/** The browser's side of testInstallBackoff. */

import { scriptURL } from "../lib/trusted.js";

/** Registers the service worker, and returns its final state. */
export async function installWorker() {
	const { installing } = await navigator.serviceWorker.register(scriptURL("/worker.js"));
	return new Promise(done => installing.onstatechange = () => /activated|redundant/.test(installing.state) && done(installing.state));
}

/** Moves the worker's failed installations an hour into the past. */
export async function ageFailures() {
	const cache = await caches.open("pages"), key = "/worker.js?failures", failures = await (await cache.match(key)).json();
	await cache.put(key, Response.json({ ...failures, atMs: failures.atMs - 3_600_000 }));
}
