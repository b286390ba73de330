/** Loads views.js, which is a separate download so that an invitation opens quickly on a slow network. */

import { call, persist, sleep } from "../lib/api.js";
import { h } from "../lib/ui/draw.js";
import words from "../words/companion.js";
import { retryStatus } from "./view/connection.js";
import { announce, screen } from "./view/screen.js";

/** The sessionStorage key that limits automatic reloads to one. */
const reloadedFlag = "pinfold reloaded for views";
/** How long a reload waits for the service worker's downloads. */
const workerTimeoutMs = 10_000;

/** Resolves to the views, or to undefined if the download failed. */
export const fetchViews = () => import("./views.js").catch(error => console.warn(error));

/**
 * Returns the views. Browsers remember a failed import, so after a failure this reloads the page once the gateway responds.
 * The service worker has then cached all files of one version, which matters during a rolling upgrade.
 * @returns {Promise<typeof import("./views.js")>}
 */
export async function loadViews() {
	const views = await fetchViews();
	if (views) {
		sessionStorage.removeItem(reloadedFlag);
		return views;
	}
	if (sessionStorage.getItem(reloadedFlag)) await announce(words.problemTitle, words.unavailable, words.retry);
	const status = retryStatus();
	screen(() => [h("h1", {}, words.signingIn), status.draw()]);
	await persist(() => call("GetGames"), { failed: status.failed }).catch(() => {});
	await Promise.race([navigator.serviceWorker?.ready, sleep(workerTimeoutMs)]);
	sessionStorage.setItem(reloadedFlag, "yes");
	location.reload();
	return new Promise(() => {});
}
