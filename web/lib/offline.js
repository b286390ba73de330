/** Lets the pages open without a connection: worker.js. Browsers have that where a page came by TLS, or from this machine. */

import { scriptURL } from "./trusted.js";

/**
 * Has the browser keep the pages. One that stays open is loaded anew once the gateway has a newer one, and nobody looks.
 * @param {() => boolean} [idle] whether nothing would be lost
 */
export async function settle(idle = () => false) {
	const workers = navigator.serviceWorker;
	const registration = await workers?.register(scriptURL("/worker.js")).catch(() => undefined);
	if (!registration) return;
	let newer = false;
	workers.addEventListener("controllerchange", () => { newer = true; });
	document.addEventListener("visibilitychange", () => {
		if (!document.hidden) registration.update().catch(() => {}); // without a connection
		else if (newer && idle()) location.reload();
	});
}
