/** Merges two organisers' edits of one form. A value that is an array is a list, whose items are objects with an id and a name. */

import { plainWords } from "../lib/search.js";

/**
 * @typedef {Record<string, any>} Values
 * @typedef {Values & { id: string, name: string }} Item its id is "" until it is saved
 * @typedef {object} Collision a value that both have changed differently
 * @property {string} field
 * @property {string} [item] the name of a list's item. It is missing if the order of the list collides
 * @property {unknown} theirs undefined if they have removed the item
 */

export const same = (/** @type {unknown} */ a, /** @type {unknown} */ b) => JSON.stringify(a) === JSON.stringify(b);

/** @template T @param {T} base @param {T} mine @param {T} theirs @param {() => void} collide */
function pick(base, mine, theirs, collide) {
	if (same(mine, base)) return theirs;
	if (!same(theirs, base) && !same(theirs, mine)) collide();
	return mine;
}

/**
 * Indexes a list by identity. An unsaved item takes the id of a newly saved item with its name.
 * @param {Item[]} list @param {Map<string, string>} newIDs by name
 */
function index(list, newIDs) {
	/** @type {Map<string, Item>} */
	const items = new Map();
	for (const item of list) {
		let key = item.id || newIDs.get(nameKey(item)) || ` ${nameKey(item)}`;
		while (items.has(key)) key += " "; // no id has a space
		items.set(key, item);
	}
	return items;
}

const nameKey = (/** @type {Item} */ item) => plainWords(item.name).join("") || item.name;

/** Adds the keys that only `other` has, each before its successor there. @param {string[]} lead @param {string[]} other */
function interleave(lead, other) {
	const all = [...lead];
	let at = all.length;
	for (const key of other.toReversed()) {
		if (all.includes(key)) at = all.indexOf(key);
		else all.splice(at, 0, key);
	}
	return all;
}

/** @param {Item[]} baseList @param {Item[]} myList @param {Item[]} theirList @param {(theirs: unknown, item?: string) => void} collide */
function mergeList(baseList, myList, theirList, collide) {
	const known = new Set(baseList.map(({ id }) => id));
	const newIDs = new Map(theirList.filter(({ id }) => id && !known.has(id)).map(item => [nameKey(item), item.id]));
	const [base, mine, theirs] = [baseList, myList, theirList].map(list => index(list, newIDs));

	/** @param {string} key @returns {Item | undefined} */
	function mergeItem(key) {
		const was = base.get(key), my = mine.get(key), their = theirs.get(key), { name } = /** @type {Item} */ (was ?? my ?? their);
		if (!my || !their) return pick(was, my, their, () => collide(their, name));
		const parts = Object.keys(their).map(part => [part, pick(was?.[part] ?? "", my[part], their[part], () => collide(their[part], name))]);
		return Object.fromEntries(parts);
	}

	const [baseOrder, myOrder, theirOrder] = [base, mine, theirs].map(items => Array.from(items.keys()));
	const shared = (/** @type {string[]} */ keys) => keys.filter(key => base.has(key) && mine.has(key) && theirs.has(key));
	const order = pick(shared(baseOrder), shared(myOrder), shared(theirOrder), () => collide(theirList));
	return (same(order, shared(theirOrder)) ? interleave(theirOrder, myOrder) : interleave(myOrder, theirOrder)).flatMap(key => mergeItem(key) ?? []);
}

/**
 * Applies my edits of `base` to their values. In a collision, my value wins.
 * @param {Values} base @param {Values} mine @param {Values} theirs
 */
export function merge(base, mine, theirs) {
	/** @type {Collision[]} */
	const collisions = [];
	/** @type {Values} */
	const values = {};
	for (const field of Object.keys(mine)) {
		const all = /** @type {[any, any, any]} */ ([base[field], mine[field], theirs[field]]);
		/** @param {unknown} their @param {string} [item] */
		const collide = (their, item) => void collisions.push({ field, item, theirs: their });
		const bothEdited = !same(all[0], all[1]) && !same(all[0], all[2]);
		values[field] = bothEdited && all.every(Array.isArray) ? mergeList(...all, collide) : pick(...all, () => collide(theirs[field]));
	}
	return { values, collisions };
}
