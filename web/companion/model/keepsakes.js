/** Lists, restores and deletes the copies of accounts that this browser stores, across the areas of all events. */

import { eventState } from "../../lib/event.js";
import { pinOf } from "../../lib/statement.js";
import { change } from "../../lib/store.js";

/**
 * @import { Friend } from "../../lib/messages.js"
 * @import { Change } from "../../lib/store.js"
 *
 * @typedef {{ name: string, id: string, publicKey: Uint8Array, wearer?: string, games?: string }} StoredPin
 * @typedef {{ area: number, pin: StoredPin, wearer: string, event: string, friends: Friend[], seq: number, finished: boolean }} Keepsake
 */

/** @param {Change} c @returns {Promise<StoredPin[]>} */
export async function storedPins(c) {
	return Promise.all((await c.names(["pin"])).map(async name => {
		const { publicKey } = await c.get(["pin", name]), id = await pinOf(publicKey), { wearer, games } = (await c.get(["app", id]))?.session ?? {};
		return { name, id, publicKey, wearer, games };
	}));
}

/** Returns the newest copy of each account in an area. @param {number} area */
export const keepsakesIn = area => change(async c => {
	/** @type {Map<string, Keepsake>} */
	const newest = new Map();
	const look = await c.get(["look"]);
	for (const pin of await storedPins(c)) {
		const [list, games, position] = await Promise.all(["ListFriends", "GetGames", "position"].map(part => c.get(["memory", pin.id, "seen", part, ""])));
		const { wearer } = pin, seq = Number(position?.seq ?? 0);
		if (!wearer || !list || seq < (newest.get(wearer)?.seq ?? 0)) continue;
		newest.set(wearer, { area, pin, wearer, event: look?.name || games?.name || pin.games || "", friends: list.friends, seq, finished: !!games?.finished });
	}
	return [...newest.values()];
}, area);

/** Returns the keepsakes outside the current event's area, newest first. */
export async function allKeepsakes() {
	const { area, areas } = await eventState(), others = [...Array(areas).keys()].filter(other => other !== area);
	return (await Promise.all(others.reverse().map(keepsakesIn))).flat();
}

/** @param {Keepsake} keepsake */
const hasDetails = ({ friends }) => friends.some(friend => friend.card?.name || friend.privateNote);

/** Whether a wearer's copy in an area was made after the finish, and so has no names or notes. @param {number} area @param {string} wearer */
export const isEmptied = async (area, wearer) => (await keepsakesIn(area)).some(copy => copy.wearer === wearer && copy.finished && !hasDetails(copy));

/** Returns the current event's keepsake. A session that began after the finish has no names, so its copy comes last. @param {number[]} archives */
export async function ownKeepsake(archives) {
	const all = (await Promise.all(archives.map(keepsakesIn))).flat().sort((a, b) => b.seq - a.seq);
	return all.find(hasDetails) ?? all.at(0);
}

/** Deletes an account's data and keys from an area, and the event's look with the last account. @param {{ area: number, wearer: string }} keepsake */
export const deleteKeepsake = ({ area, wearer }) => change(async c => {
	const pins = await storedPins(c), last = pins.every(pin => !pin.wearer || pin.wearer === wearer);
	for (const { name, id } of pins.filter(pin => last || pin.wearer === wearer)) {
		for (const place of ["pin", "poster"]) c.delete([place, name]);
		for (const place of ["held", "carried", "app", "memory", "taps", "phone pin"]) c.delete([place, id]);
	}
	c.delete(["celebrated", wearer]);
	if (last) for (const place of ["last pin", "offer", "earlier offers", "signs", "look", "pictures"]) c.delete([place]);
}, area);

/** @param {string} wearer */
export async function deleteKeepsakesOf(wearer) {
	for (const keepsake of await allKeepsakes()) if (keepsake.wearer === wearer) await deleteKeepsake(keepsake);
}

/** Copies a keepsake's pins to the current event's area, so that they can sign in again. @param {Keepsake} keepsake @param {number} current */
export async function restorePins({ area, pin }, current) {
	const { phone, records } = await change(async c => {
		const phone = await c.get(["phone pin", pin.id]);
		return { phone, records: await Promise.all([pin.name, phone ?? ""].map(async name => [name, await c.get(["pin", name])])) };
	}, area);
	await change(async c => {
		for (const [name, record] of records) if (record && !await c.get(["pin", name])) c.put(["pin", name], record); // an existing counter is higher
		if (phone) c.put(["phone pin", pin.id], phone);
		c.put(["last pin"], pin.name);
	}, current);
}
