/** Registers the service worker, worker.js, which lets the pages open offline. Browsers allow one only over HTTPS or on localhost. */

import { scriptURL } from "./trusted.js";
import { lang } from "./words.js";

const firstScreenTimeoutMs = 5_000, downloadTimeoutMs = 20_000, retryMs = { first: 30_000, last: 30 * 60_000 };

/** Resolves when the page offers a main button or a field, so that other downloads cannot delay that. @returns {Promise<void>} */
export const firstScreen = () => new Promise(resolve => {
	const done = () => { observer.disconnect(); resolve(); };
	const check = () => { if (document.querySelector("main .act, main input, nav a")) done(); };
	const observer = new MutationObserver(check);
	observer.observe(document.body, { childList: true, subtree: true });
	setTimeout(done, firstScreenTimeoutMs);
	check();
});

/** Adds a language to those that worker.js caches. @param {string} tag */
async function listLanguage(tag) {
	try {
		await (await caches.open("languages")).put(`/${tag}`, new Response());
	} catch {} // without a cache, the pages work only online
}

/** Downloads a language's text, so that a reload can use it. It rejects if the text is unavailable. @param {string} tag */
export async function downloadLanguage(tag) {
	const path = /** @type {any} */ (globalThis).pinfoldLanguageFiles[tag], response = await fetch(path, { signal: AbortSignal.timeout(downloadTimeoutMs) });
	await response.blob();
	// Offline, the worker responds with another language.
	if (!response.ok || !response.url.endsWith(path)) throw new Error(`download ${path}: unavailable`);
	await listLanguage(tag);
}

/**
 * Caches the pages for offline use. After an upgrade, an open page reloads when it is next hidden.
 * @param {() => boolean} [idle] whether a reload would lose nothing
 */
export async function settle(idle = () => false) {
	const workers = navigator.serviceWorker;
	if (!workers) return;
	let controlled = !!workers.controller, newer = false;
	workers.addEventListener("controllerchange", () => {
		newer = controlled; // the first worker is not an upgrade
		controlled = true;
	});
	await Promise.all([firstScreen(), listLanguage(lang)]);
	const register = () => workers.register(scriptURL("/worker.js")).catch(() => undefined);
	document.addEventListener("visibilitychange", () => {
		if (!document.hidden) register().then(registration => registration?.update()).catch(() => {}); // offline
		else if (newer && idle()) location.reload();
	});
	// The browser drops a registration whose first installation fails. Repeating a successful one makes no request.
	addEventListener("online", register);
	let delayMs = retryMs.first, timer = setTimeout(function retry() {
		void register();
		delayMs = Math.min(2 * delayMs, retryMs.last);
		timer = setTimeout(retry, delayMs);
	}, delayMs);
	void workers.ready.then(({ active }) => {
		clearTimeout(timer);
		active?.postMessage("cache languages");
	});
	await register();
}
