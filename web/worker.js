/**
 * Keeps the pages, so that they open without a connection, and at once. Only what the gateway lists here is kept: programs, styles and
 * pictures. No call of the API passes through it.
 */

/** Each file and its version, as the gateway writes them in here: where one is newer this file is another one, and is taken by itself. */
const files = /** @type {Record<string, string>} */ ({});
const worker = /** @type {any} */ (self);
const places = Object.entries(files).map(([path, version]) => `${path}?${version}`);

/**
 * The event's look and its images are served from whichever worker stored them. A new worker cannot be relied on to take over:
 * despite skipWaiting, Chromium may leave it waiting for minutes if the page is making requests at that moment.
 */
const look = "/web/brand.json", lookImage = /^\/web\/brand\/([\w-]+)\./; // an image is named after its version

/** Scripts whose names contain their hash. The latest outdated ones stay cached, because a page that is still open may import them later. */
const assets = "/web/assets/", outdatedAssets = 24;

/** After three installations that got wrong files, the next one waits, twice as long each time. The cache holds the count for all tabs. */
const failuresKey = "/worker.js?failures", freeFailures = 3, backoffMs = { first: 60_000, last: 3_600_000 };

/** A language's text. Only the languages that lib/offline.js has listed are cached. */
const languageFile = /^\/web\/assets\/words-(\w+)-/;

class WrongFile extends Error {}

/**
 * Downloads a file in exactly this version, which rules out a proxy's error page. The first attempt reuses what the page has loaded.
 * During a rolling upgrade, later attempts may reach a gateway that has the version. Older gateways name it only in the ETag.
 * @param {string} path @param {string} version
 */
async function download(path, version) {
	for (let attempt = 0; attempt < 6; attempt++) {
		const response = await fetch(path, { cache: attempt ? "reload" : "force-cache", priority: "low" });
		const named = response.headers.get("Pinfold-Version") ?? response.headers.get("ETag");
		if (response.ok && !response.redirected && named?.includes(version)) return response;
		await response.body?.cancel();
	}
	throw new WrongFile(`${path}: version ${version} is unavailable`);
}

/** Downloads the files that the cache lacks. @param {string[]} paths */
async function store(paths) {
	const kept = await caches.open("pages");
	await Promise.all(paths.map(async path => {
		if (!await kept.match(`${path}?${files[path]}`)) await kept.put(`${path}?${files[path]}`, await download(path, files[path]));
	}));
}

/** Caches the listed languages. Pages of earlier releases list none, so then it caches them all. */
async function storeLanguages() {
	const listed = (await (await caches.open("languages")).keys()).map(({ url }) => url.split("/").pop());
	await store(Object.keys(files).filter(path => languageFile.test(path) && (!listed.length || listed.includes(path.match(languageFile)?.[1]))));
}

/** Fetches a file that is not cached. If a language is unavailable, another one at least opens the page. @param {Request} request @param {string} path */
async function fetchMissing(request, path) {
	if (!languageFile.test(path) || !files[path]) return fetch(request);
	const response = await fetch(request).catch(() => Response.error());
	if (response.ok) return response;
	const others = await Promise.all(places.filter(place => languageFile.test(place)).map(place => caches.match(place)));
	return others.find(Boolean) ?? response;
}

/** Caches the missing files. If one fails, the previous worker stays in use and the next installation continues from here. */
async function install() {
	const kept = await caches.open("pages");
	const build = places.join(), failures = await (await kept.match(failuresKey))?.json(), count = failures?.build === build ? failures.count : 0;
	if (count >= freeFailures && Math.abs(Date.now() - failures.atMs) < Math.min(backoffMs.first * 2 ** (count - freeFailures), backoffMs.last)) {
		throw new Error(`installation postponed after ${count} failures`);
	}
	await store(Object.keys(files).filter(path => !languageFile.test(path))).then(storeLanguages).catch(async error => {
		if (error instanceof WrongFile) await kept.put(failuresKey, Response.json({ build, count: count + 1, atMs: Date.now() }));
		throw error;
	});
	for (const { url } of await kept.keys(look, { ignoreSearch: true })) if (!url.endsWith(files[look])) await kept.delete(url);
	await worker.skipWaiting();
}

async function clean() {
	if (worker.registration.installing || worker.registration.waiting) return; // a newer worker needs its files, and cleans up later
	const kept = await caches.open("pages");
	const outdated = (await kept.keys()).map(({ url }) => url.slice(location.origin.length)).filter(place => !places.includes(place));
	const spared = outdated.filter(place => place.startsWith(assets)).slice(-outdatedAssets);
	for (const place of outdated) if (!spared.includes(place)) await kept.delete(place);
}

worker.addEventListener("install", (/** @type {any} */ event) => event.waitUntil(install()));
worker.addEventListener("activate", (/** @type {any} */ event) => event.waitUntil(Promise.all([worker.clients.claim(), clean()])));
worker.addEventListener("message", (/** @type {any} */ event) => event.waitUntil(storeLanguages().catch(() => {}))); // the next visit tries again
worker.addEventListener("fetch", (/** @type {any} */ event) => {
	const { origin, pathname, search, searchParams } = new URL(event.request.url);
	if (origin !== location.origin || search === "?current") return; // lib/brand.js asks for the current look
	if (searchParams.has("movedFrom")) { // lib/moved.js follows a redirect, unless the phone has gone offline
		event.respondWith(fetch(event.request).catch(() => caches.match(`${pathname}?${files[pathname]}`)));
		return;
	}
	const version = files[pathname] ?? pathname.match(lookImage)?.[1], ignoreSearch = pathname === look || pathname.startsWith(assets);
	if (version || ignoreSearch) event.respondWith(caches.match(`${pathname}?${version}`, { ignoreSearch }).catch(() => undefined).then(kept => kept ?? fetchMissing(event.request, pathname)));
});
