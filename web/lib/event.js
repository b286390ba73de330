/** Gives each event that is served at this address its own storage area. */

import { Refused, call } from "./api.js";
import { pinOf } from "./statement.js";
import { areaInUse, change, get } from "./store.js";

/**
 * Two events can have the same Games id, so the log's creation time tells them apart. It is 0 if the gateway does not report it.
 * @typedef {{ games: string, createdMs: number }} Identity
 *
 * The event of each area. Area 0 has none until a gateway has confirmed it.
 * @typedef {(Identity | null)[]} Events
 *
 * @typedef {import("./messages.js").Friend} Friend
 * @typedef {import("./store.js").Change} Change
 */

/** How long GetGames may take, in ms. */
const timeout = 5_000;

/** @param {Identity} a @param {Identity} b */
const same = (a, b) => a.games === b.games && (a.createdMs === b.createdMs || !a.createdMs || !b.createdMs);

/** Whether the sessions in an area, if any, can be from this event. A token cannot be older than its log. @param {Change} c @param {Identity} event */
async function mayBelongTo(c, { games, createdMs }) {
	/** @type {import("./app.js").Session[]} */
	const sessions = (await c.list(["app"])).flatMap(app => app?.session ?? []);
	return !sessions.length || sessions.some(session => {
		const issuedMs = session.endsMs - 3 * (session.endsMs - session.dueMs); // renewal is due with a third of the time left
		return session.games === games && (!createdMs || Math.round(issuedMs) >= createdMs);
	});
}

/** Finds or creates an event's area, and selects it for the pages that load from now on. @param {Identity} served */
const selectArea = served => change(async c => {
	/** @type {[Events | undefined, number | undefined]} */
	const [events = [null], current = 0] = await Promise.all([c.get(["events"]), c.get(["current area"])]);
	const matches = (/** @type {Identity | null} */ event) => event && same(event, served);
	let area = matches(events[current]) ? current : events.findIndex(matches);
	if (area < 0) area = !events[0] && await mayBelongTo(c, served) ? 0 : events.length;
	if (!events[area]?.createdMs) c.put(["events"], events.toSpliced(area, 1, served));
	if (area !== current) c.put(["current area"], area);
	return area;
}, 0);

/**
 * Resolves if the gateway serves the event whose storage this page uses. If it serves another one, this switches the storage,
 * reloads the page and never resolves.
 * @returns {Promise<void>}
 * @throws {Refused} a transient error, if the event cannot be determined now
 */
export async function confirmEvent() {
	try {
		/** @type {import("./api.js").Message} */
		const { games, createdMs = 0 } = await call("GetGames", {}, { signal: AbortSignal.timeout(timeout) });
		if (await areaInUse() === await selectArea({ games, createdMs: Number(createdMs) })) return;
	} catch (error) {
		throw new Refused({ code: "unavailable", message: `identify the event: ${error}` });
	}
	location.reload();
	await new Promise(() => {});
}

/** Like confirmEvent, but does nothing while offline. */
export const checkEvent = () => confirmEvent().catch(() => {});

/** An area's event name and saved friends, with the notes that were never sent. @param {Change} c */
async function savedFriends(c) {
	let name = "";
	/** @type {Map<string, Friend>} */
	const friends = new Map();
	for (const { publicKey } of await c.list(["pin"])) {
		const pin = await pinOf(publicKey);
		const games = await c.get(["memory", pin, "seen", "GetGames", ""]);
		name = games?.name || name || (await c.get(["app", pin]))?.session?.games || "";
		for (const friend of (await c.get(["memory", pin, "seen", "ListFriends", ""]))?.friends ?? []) {
			const unsent = await c.get(["memory", pin, "waits", `NoteService/SetNote${friend.wearer}`]);
			if (unsent || !friends.has(friend.wearer)) friends.set(friend.wearer, unsent ? { ...friend, privateNote: unsent.request.text } : friend);
		}
	}
	return { name, friends: [...friends.values()] };
}

/** The other events from which this browser has saved friends, oldest first. @returns {Promise<{ name: string, friends: Friend[] }[]>} */
export async function earlierEvents() {
	/** @type {Events} */
	const events = await get(["events"]) ?? [];
	const own = await areaInUse(), others = [...events.keys()].filter(area => area !== own);
	return (await Promise.all(others.map(area => change(savedFriends, area)))).filter(({ friends }) => friends.length);
}
