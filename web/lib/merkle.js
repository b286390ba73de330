/** The tree over the log (RFC 6962), and the signed notes that say how large it is and what its root is: docs/guides/audit.md. */

import { equal, fromBase64, fromText, join, number, sha256, toHex } from "./bytes.js";
import { FAMILIES } from "./proto.js";
import { verify } from "./statement.js";

/** The Games, and with witnesses also the epoch and the log's ID. */
const origin = /^pinfold\/([a-z0-9-]{1,32})(?:\/([1-9]\d{0,9})\/[0-9a-f]{16})?$/;

/** As package note of Go reads it: bits that padding leaves over are passed over. @param {string} text */
function looseBase64(text) {
	if (text.length % 4 || !/^[\w+/]+={0,2}$/.test(text) || text.includes("_")) throw new Error("note: no base64");
	return Uint8Array.from(atob(text), c => c.charCodeAt(0));
}

/**
 * Reads the public keys of a text, with white space between, as a gateway keeps its own in keys/checkpoint.pub. An error says that one is none.
 * @param {string} text
 * @returns {Promise<Map<string, Uint8Array>>} keys by their names and hashes
 */
export async function readKeys(text) {
	const keys = new Map();
	for (const line of text.split(/\s+/).filter(Boolean)) {
		const [, name, hash, base64] = /^([^+]+)\+([0-9a-f]{8})\+(.+)$/i.exec(line) ?? [];
		if (!name || !origin.test(name)) throw new Error("key: want name+hash+key");
		const key = looseBase64(base64);
		const sum = toHex(await sha256(join(fromText(`${name}\n`), key))).slice(0, 8);
		if (sum !== hash.toLowerCase() || key.length !== 33 || key[0] !== 1) throw new Error("key: the hash is another, or it is not Ed25519");
		keys.set(`${name}+${sum}`, key.subarray(1));
	}
	return keys;
}

/** Splits a signed note into its text and its unverified signatures. A signature's id is the key's name and hash. @param {string} note */
export function readNote(note) {
	const split = note.lastIndexOf("\n\n");
	const lines = note.slice(split + 2).split("\n");
	if (split < 0 || lines.length < 2 || lines.length > 101 || lines.pop() !== "" || /[\0-\x09\x0b-\x1f]/.test(note)) throw new Error("note: not signed");
	const signatures = lines.map(line => {
		const [, name, base64] = /^— ([^\p{White_Space}+]+) (.+)$/u.exec(line) ?? [];
		if (!name) throw new Error("note: no signature");
		const signature = looseBase64(base64);
		if (signature.length < 5) throw new Error("note: no signature");
		return { name, id: `${name}+${toHex(signature.subarray(0, 4))}`, signature: signature.subarray(4) };
	});
	return { text: note.slice(0, split + 1), signatures };
}

/** Returns the text of a note, which one of the keys has signed and none in vain, and who did. @param {string} note @param {Map<string, Uint8Array>} keys */
async function openNote(note, keys) {
	const { text, signatures } = readNote(note);
	const seen = new Set(), names = [];
	for (const { name, id, signature } of signatures) {
		const key = keys.get(id);
		if (!key || seen.has(id)) continue;
		seen.add(id);
		if (!await verify(key, fromText(text), signature)) throw new Error("note: the text or the signature was changed");
		names.push(name);
	}
	return { text, names };
}

/**
 * Opens a checkpoint of the Games, which one of the keys has signed, or fails.
 * @param {string} note @param {string} games @param {Map<string, Uint8Array>} keys
 * @returns {Promise<{ size: bigint, root: Uint8Array, epoch: number }>} how many facts the tree has, its root, and the epoch from 1
 */
export async function openCheckpoint(note, games, keys) {
	const { text, names } = await openNote(note, keys);
	const [name, size, base64, ...more] = text.slice(0, -1).split("\n");
	const root = fromBase64(base64 ?? "");
	const epochs = more.filter(line => line.startsWith("epoch "));
	const [, named, epoch] = origin.exec(name) ?? [];
	const signed = names.includes(name) || names.includes(`pinfold/${games}`);
	const good = named === games && signed && (!epoch || Number(epoch) < 2 ** 32 && !epochs.length) &&
		/^(0|[1-9]\d*)$/.test(size) && BigInt(size) <= 1n << 61n &&
		root.length === 32 && !more.includes("") && epochs.length < 2 &&
		epochs.every(line => /^epoch [1-9]\d{0,9}$/.test(line) && Number(line.slice(6)) > 1 && Number(line.slice(6)) < 2 ** 32);
	if (!good) throw new Error("checkpoint: none of these Games");
	return { size: BigInt(size), root, epoch: Number(epoch ?? epochs[0]?.slice(6) ?? 1) };
}

/** The hash of a fact as a leaf. @param {{ stored: bigint, family: string, payload: Uint8Array }} fact */
export const leafOf = fact => sha256(join([0], number(8, fact.stored), [FAMILIES.indexOf(fact.family)], fact.payload));

/** @param {Uint8Array} left @param {Uint8Array} right */
const above = (left, right) => sha256(join([1], left, right));

/** The largest power of two below n, as its exponent. @param {bigint} n 2 or more */
const below = n => BigInt((n - 1n).toString(2).length - 1);

/** The place of the n-th hash of a level in the order in which a growing tree makes them. @param {bigint} level @param {bigint} n */
function placeOf(level, n) {
	let place = level;
	for (n = (n + 1n << level) - 1n; n > 0n; n >>= 1n) place += n;
	return place;
}

/** The places of the hashes that make up the leaves from lo to hi. @param {bigint} lo @param {bigint} hi */
function placesOf(lo, hi) {
	const places = [];
	while (lo < hi) {
		const level = below(hi - lo + 1n);
		places.push(placeOf(level, lo >> level));
		lo += 1n << level;
	}
	return places;
}

/**
 * The way from the root to a leaf: at each node which leaves it covers, and the places of the hashes on the other side.
 * @param {bigint} size of the tree @param {bigint} leaf from 0
 */
function way(size, leaf) {
	const nodes = [];
	for (let lo = 0n, hi = size; hi - lo > 1n;) {
		const middle = lo + (1n << below(hi - lo)), left = leaf < middle;
		nodes.push({ covers: `${lo}-${hi}`, left, other: left ? placesOf(middle, hi) : placesOf(lo, middle) });
		if (left) hi = middle;
		else lo = middle;
	}
	return nodes;
}

/** The places of all hashes that show these facts to be in a tree of that size, ascending. @param {bigint} size @param {bigint[]} seqs */
export function placesFor(size, seqs) {
	const places = new Set(seqs.flatMap(seq => way(size, seq - 1n).flatMap(node => node.other)));
	return [...places].sort((a, b) => a < b ? -1 : 1);
}

/**
 * Returns what tells whether a leaf stands at a sequence of the tree. A node that was found to lie under the root is not hashed up again.
 * @param {bigint} size @param {Uint8Array} root @param {Map<bigint, Uint8Array>} hashes by their places
 */
export function treeOf(size, root, hashes) {
	/** @type {Map<string, Uint8Array>} */
	const found = new Map([[`0-${size}`, root]]);
	return async (/** @type {bigint} */ seq, /** @type {Uint8Array} */ leaf) => {
		/** @type {[string, Uint8Array][]} */
		const passed = [];
		let hash = leaf;
		for (const { covers, left, other } of way(size, seq - 1n).reverse()) {
			const parts = other.map(place => /** @type {Uint8Array} */ (hashes.get(place)));
			let side = /** @type {Uint8Array} */ (parts.pop());
			while (parts.length) side = await above(/** @type {Uint8Array} */ (parts.pop()), side);
			hash = left ? await above(hash, side) : await above(side, hash);
			const known = found.get(covers);
			if (known) {
				for (const [range, value] of equal(known, hash) ? passed : []) found.set(range, value);
				return equal(known, hash);
			}
			passed.push([covers, hash]);
		}
		return equal(root, hash);
	};
}
