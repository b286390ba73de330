/** Stores the event's look in its area. The service worker's copy is replaced when another event uses the address. */

import { brand, brandRefreshed } from "../../lib/brand.js";
import { change } from "../../lib/store.js";
import { albumOf } from "./album.js";

/** @import { Brand, Team } from "../../lib/brand.js" */

const timeoutMs = 30_000;

/** @param {Brand} look @param {Team[]} [teams] @param {(number | string)[]} [editions] */
const picturesOf = (look, teams = look.teams ?? [], editions = Object.keys(look.editions ?? {})) =>
	[look.logo ?? [], ...[...look.collectibles, ...teams].map(({ picture }) => picture ?? []), ...editions.map(id => look.editions?.[id] ?? [])].flat();

/** Stores a look and downloads its missing pictures. @param {Brand} look @param {Team[]} [teams] whose pictures are wanted; by default all @param {number[]} [editions] likewise */
export async function saveLook(look, teams, editions) {
	const stored = await change(async c => {
		const urls = await c.names(["pictures"]), current = new Set(picturesOf(look));
		if (JSON.stringify(await c.get(["look"])) !== JSON.stringify(look)) c.put(["look"], look);
		for (const url of urls) if (!current.has(url)) c.delete(["pictures", url]);
		return urls;
	});
	for (const url of new Set(picturesOf(look, teams, editions))) {
		if (stored.includes(url)) continue;
		const response = await fetch(url, { priority: "low", signal: AbortSignal.timeout(timeoutMs) }), type = response.headers.get("Content-Type");
		if (!response.ok || !type?.startsWith("image/")) continue;
		const bytes = await response.arrayBuffer(); // Safari cannot always store a Blob
		await change(c => c.put(["pictures", url], { url, type, bytes }));
	}
}

/** Keeps the stored look current during a visit, with the pictures of the collected teams, and of owned and worn trading pins. @param {import("./visit.js").Visit} visit */
export function keepLook({ store, trading, signal }) {
	/** @type {{ look?: Brand, friends?: unknown, own?: string, entries?: unknown, collected?: string }} */
	let saved = {};
	async function update() {
		// Only the stream refreshes the look during a visit, so a refreshed look is this event's.
		if (!await brandRefreshed || saved.look === brand && saved.friends === store.state.friends && saved.own === store.state.account?.team
			&& saved.entries === trading.entries) return;
		const editions = [...trading.owned.map(({ id }) => id), ...new Set(store.friends.flatMap(({ worn }) => worn?.edition ?? []))];
		const teams = albumOf(store).collected, before = saved;
		saved = { look: brand, friends: store.state.friends, own: store.state.account?.team, entries: trading.entries, collected: [teams.map(({ id }) => id), editions].join() };
		if (before.look !== brand || before.collected !== saved.collected) await saveLook(brand, teams, editions).catch(() => { saved = {}; });
	}
	store.addEventListener("change", update, { signal });
	void update();
}

/** Returns the stored look with local URLs for its pictures, and whether it has them all. @returns {Promise<{ look?: Brand, complete: boolean }>} */
export async function loadLook() {
	/** @type {[Brand | undefined, { url: string, type: string, bytes: ArrayBuffer }[]]} */
	const [look, pictures] = await change(c => Promise.all([c.get(["look"]), c.list(["pictures"])]));
	if (!look) return { complete: false };
	const urls = new Map(pictures.map(({ url, type, bytes }) => [url, URL.createObjectURL(new Blob([bytes], { type }))]));
	/** @template {{ picture?: string }} T @param {T} item */
	const local = item => ({ ...item, picture: urls.get(item.picture ?? "") });
	const editions = Object.fromEntries(Object.entries(look.editions ?? {}).map(([id, url]) => [id, urls.get(url) ?? ""]));
	return {
		look: { ...look, logo: urls.get(look.logo ?? ""), collectibles: look.collectibles.map(local), teams: look.teams?.map(local), editions },
		complete: picturesOf(look).every(url => urls.has(url)),
	};
}
