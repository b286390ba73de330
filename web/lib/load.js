/** Loads a page's bundled scripts and one language. It is inlined in the HTML, and runs in old browsers too. */

import { repairLink } from "./rewritten.js";
import { lang } from "./words.js";

/** Filled in by site.go. The first script is the entry point. @type {{ scripts: string[], words: Record<string, string> }} */
const { scripts, words } = /** @type {any} */ (globalThis).pinfoldURLs;
const urls = [words[lang], ...scripts];
/** For offline.js, which is in another bundle. */
Object.assign(globalThis, { pinfoldLanguageFiles: words });
const attempts = 6, reloadedFlag = "reloaded for scripts";

for (const href of urls) document.head.append(Object.assign(document.createElement("link"), { rel: "modulepreload", href }));

function repairAddress() {
	const repaired = repairLink(location.href);
	if (repaired !== location.href) history.replaceState(null, "", repaired);
}
repairAddress();
addEventListener("hashchange", repairAddress); // it runs before the page's own listeners

/** Tries to get a script into the HTTP cache. During a rolling upgrade, only some gateways have it. @param {string} url */
async function refetch(url) {
	for (let attempt = 0; attempt < attempts; attempt++) {
		const response = await fetch(url, { cache: attempt ? "reload" : "default" });
		await response.blob();
		if (response.ok && response.headers.get("Content-Type")?.includes("javascript")) return;
	}
}

/** Runs the page. Browsers remember a failed import, so after a failure this reloads once. It rejects if that did not help. */
export async function loadPage() {
	try {
		await import(urls[0]);
		await import(scripts[0]);
	} catch (error) {
		if (error instanceof SyntaxError || sessionStorage.getItem(reloadedFlag + urls)) throw error;
		for (const url of urls) await refetch(url);
		sessionStorage.setItem(reloadedFlag + urls, "yes");
		location.reload();
	}
}
