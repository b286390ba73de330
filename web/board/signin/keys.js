/**
 * The keys of this browser's enrolments, by their ids. A key is stored before its link is used, so a lost response loses nothing.
 * Keys of other events that were served at this address stay, and the gateway does not know them.
 */

import { range, transact } from "../../lib/database.js";
import { jwkOf } from "../../lib/sign.js";
import { generateKey } from "../../lib/support.js";

/** @typedef {{ id: string, games: string, key: CryptoKey, jwk: ReturnType<typeof jwkOf> }} StaffKey */

/** @returns {Promise<StaffKey[]>} none if the browser blocks its storage */
export const storedKeys = () => transact("readonly", store => [store.getAll(range(["staff"]))]).then(([keys]) => keys, () => []);

/** Returns the key for a link. Tabs that open the same link get the same key. @param {string} id @param {string} games @returns {Promise<StaffKey>} */
export async function keyFor(id, games) {
	const { key, publicKey } = await generateKey(), read = (/** @type {IDBObjectStore} */ store) => [store.get(["staff", id])];
	// add() fails if there is a key already.
	const [stored] = await transact("readwrite", store => (store.add({ id, games, key, jwk: jwkOf(publicKey) }, ["staff", id]), read(store)))
		.catch(() => transact("readonly", read));
	await crypto.subtle.sign("Ed25519", stored.key, new Uint8Array(1)); // a browser that cannot store keys must not spend the link
	return stored;
}

/** @param {string} id */
export const forgetKey = id => transact("readwrite", store => (store.delete(["staff", id]), []));
