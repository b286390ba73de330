/** The IndexedDB connection. support.js imports this file, so it avoids syntax that old browsers reject. */

const storeName = "kept";
/** The delays before a failed transaction is retried on a new connection, in ms. */
const retryDelays = [0, 50, 250];

/** @type {Promise<IDBDatabase> | undefined} */
let connection;

/** Set while the page is in the back/forward cache; resolves when it returns. @type {Promise<unknown> | undefined} */
let cached;
addEventListener("pagehide", () => {
	cached = new Promise(resolve => addEventListener("pageshow", () => resolve(cached = undefined), { once: true }));
});

function open() {
	/** @type {Promise<IDBDatabase>} */
	const opening = new Promise((resolve, reject) => {
		const request = indexedDB.open("pinfold", 1); // never raise the version: a frozen tab blocks an upgrade
		request.onupgradeneeded = () => request.result.createObjectStore(storeName);
		request.onerror = () => reject(request.error);
		request.onsuccess = () => {
			request.result.onversionchange = () => request.result.close();
			resolve(request.result);
		};
	});
	// If a page enters the back/forward cache while it creates the database, no other page can open it. Requesting the lock
	// evicts that page. Nothing waits for the lock.
	navigator.locks.request("pinfold open", () => opening).catch(() => {});
	return opening;
}

/** Whether a new connection may help. iOS closes connections in the background without a close event. @param {unknown} error */
export const isDisconnected = error => error instanceof DOMException && ["InvalidStateError", "UnknownError", "AbortError"].includes(error.name);

/** @typedef {(store: IDBObjectStore) => IDBRequest[]} Requests issues all requests of a transaction, and returns those whose results it needs */

/** @param {IDBTransaction} transaction @param {Requests} issue @returns {Promise<any[]>} */
function commit(transaction, issue) {
	return new Promise((resolve, reject) => {
		try {
			// Chromium may complete a transaction before it has loaded a large result.
			const results = issue(transaction.objectStore(storeName)).map(request => new Promise(loaded => {
				request.onsuccess = () => loaded(request.result);
				request.onerror = () => reject(request.error);
			}));
			transaction.oncomplete = () => Promise.all(results).then(resolve);
			transaction.onerror = event => reject(/** @type {IDBRequest} */ (event.target).error); // more specific than the transaction's
			transaction.onabort = () => reject(transaction.error || new DOMException("the transaction was aborted", "AbortError"));
			transaction.commit();
		} catch (error) {
			reject(error);
			transaction.abort();
		}
	});
}

/**
 * Issues and commits a transaction in one task, so that the browser can finish it even if this tab is frozen afterwards.
 * @param {IDBTransactionMode} mode @param {Requests} issue @param {IDBTransactionDurability} [durability]
 */
export async function transact(mode, issue, durability = "strict") {
	for (let attempt = 0;; attempt++) {
		const used = connection = connection || open();
		let db;
		try {
			db = await used;
			if (cached) await cached;
			return await commit(db.transaction(storeName, mode, { durability }), issue);
		} catch (error) {
			if (db && !isDisconnected(error)) throw error;
			if (connection === used) connection = undefined;
			if (db) db.close();
			if (!isDisconnected(error) || attempt === retryDelays.length) throw error;
			await new Promise(resolve => setTimeout(resolve, retryDelays[attempt]));
		}
	}
}

/** The keys that extend a prefix. An array sorts after every string and number. @param {(string | number)[]} prefix @param {number} [after] */
export const range = (prefix, after) => IDBKeyRange.bound(after === undefined ? prefix : [...prefix, after], [...prefix, []], true);
