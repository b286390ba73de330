/**
 * What this browser keeps: keys, which can sign and which nobody can read, sessions, and what pins signed. Each value has a key of
 * several words, such as ["app", "5540ee3de4e09522"].
 *
 * @typedef {(string | number)[]} Place
 */

const name = "kept";

/** @type {Promise<IDBDatabase> | undefined} */
let opened;

/** Set while the page is in the back/forward cache; resolves when it returns. @type {Promise<unknown> | undefined} */
let frozen;

/** @param {IDBTransaction} transaction */
function abort(transaction) {
	try {
		transaction.abort();
	} catch { /* it has ended by itself */ }
}

// In WebKit, an open transaction of a page in the back/forward cache blocks every other page of the site. So leaving
// aborts the transactions in progress, and change repeats them if the page returns.
addEventListener("pagehide", () => {
	frozen = new Promise(resolve => addEventListener("pageshow", () => resolve(frozen = undefined), { once: true }));
});

/** @template T @param {IDBRequest<T>} request @returns {Promise<T>} */
const done = request => new Promise((resolve, reject) => {
	request.onsuccess = () => resolve(request.result);
	request.onerror = () => reject(request.error);
});

async function open() {
	const request = indexedDB.open("pinfold", 1);
	request.onupgradeneeded = () => request.result.createObjectStore(name);
	const db = await done(request);
	const forget = () => { opened = undefined; };
	db.onclose = forget; // as when the person clears what sites keep
	db.onversionchange = () => {
		db.close();
		forget();
	};
	return db;
}

/** What can be done within one change. */
export class Change {
	#store;
	/** @param {IDBObjectStore} store */
	constructor(store) {
		this.#store = store;
	}
	/** @param {Place} place @returns {Promise<any>} undefined = nothing is there */
	get(place) {
		return done(this.#store.get(place));
	}
	/** All whose place begins so, in their order. @param {Place} place @param {number} [after] only those whose next word is above @param {number} [most] */
	list(place, after, most) {
		return /** @type {Promise<any[]>} */ (done(this.#store.getAll(range(place, after), most)));
	}
	/** @param {Place} place @param {unknown} value */
	put(place, value) {
		this.#store.put(value, place);
	}
	/** What is there, and all whose place begins so. @param {Place} place */
	delete(place) {
		this.#store.delete(place);
		this.#store.delete(range(place));
	}
}

/** In the order of places a list stands behind all words. @param {Place} place @param {number} [after] */
const range = (place, after) => IDBKeyRange.bound(after === undefined ? place : [...place, after], [...place, []], true);

/**
 * Reads and writes at once: no other window comes between. It is on disk when this resolves, and if the work fails nothing changes.
 * The work may await nothing but what the change returns.
 * @template T
 * @param {(change: Change) => Promise<T> | T} work
 * @returns {Promise<T>}
 */
export async function change(work) {
	// If a page enters the back/forward cache while it creates the database, no other page can open it. Asking for the lock evicts that page.
	opened ??= navigator.locks.request("pinfold open", open);
	opened.catch(() => { opened = undefined; });
	const db = await opened;
	if (frozen) return frozen.then(() => change(work));
	const transaction = db.transaction(name, "readwrite", { durability: "strict" });
	const written = new Promise((resolve, reject) => {
		transaction.oncomplete = resolve;
		transaction.onabort = () => reject(transaction.error ?? new Error("the change was given up"));
	});
	written.catch(() => {}); // who awaits it hears of it
	let interrupted = false;
	const interrupt = () => { interrupted = true; abort(transaction); };
	addEventListener("pagehide", interrupt);
	try {
		const result = await work(new Change(transaction.objectStore(name)));
		await written;
		return result;
	} catch (error) {
		abort(transaction);
		if (interrupted) return change(work);
		throw error;
	} finally {
		removeEventListener("pagehide", interrupt);
	}
}

/** @param {Place} place @returns {Promise<any>} undefined = nothing is there */
export const get = place => change(c => c.get(place));
