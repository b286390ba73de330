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

/** Gets what is not there in its version. While a cluster is being upgraded another gateway may answer with another one: then later. */
async function install() {
	const kept = await caches.open("pages");
	await Promise.all(places.map(async place => {
		if (await kept.match(place)) return;
		const [path, version] = place.split("?"), answer = await fetch(path, { cache: "no-cache" });
		if (!answer.headers.get("ETag")?.includes(version)) throw new Error(`${path}: another version than ${version}`);
		await kept.put(place, answer);
	}));
	for (const { url } of await kept.keys(look, { ignoreSearch: true })) if (!url.endsWith(files[look])) await kept.delete(url);
	await worker.skipWaiting();
}

async function clean() {
	if (worker.registration.installing || worker.registration.waiting) return; // a newer worker needs its files, and cleans up later
	const kept = await caches.open("pages");
	for (const { url } of await kept.keys()) if (!places.includes(url.slice(location.origin.length))) await kept.delete(url);
}

worker.addEventListener("install", (/** @type {any} */ event) => event.waitUntil(install()));
worker.addEventListener("activate", (/** @type {any} */ event) => event.waitUntil(clean()));
worker.addEventListener("fetch", (/** @type {any} */ event) => {
	const { origin, pathname, search } = new URL(event.request.url);
	if (origin !== location.origin || search === "?current") return; // lib/brand.js asks for the current look
	const version = files[pathname] ?? pathname.match(lookImage)?.[1], ignoreSearch = pathname === look;
	if (version) event.respondWith(caches.match(`${pathname}?${version}`, { ignoreSearch }).then(kept => kept ?? fetch(event.request)));
});
