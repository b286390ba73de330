// Dumps and recreates the pages' database, their localStorage and the board's drafts in sessionStorage. It uses none of their modules.

const toBase64 = bytes => btoa(String.fromCharCode(...bytes)), fromBase64 = text => Uint8Array.from(atob(text), c => c.charCodeAt(0));

const result = request => new Promise((resolve, reject) => {
	request.onsuccess = () => resolve(request.result);
	request.onerror = () => reject(request.error);
});

/** The page creates non-extractable keys, which cannot be dumped. load makes them non-extractable again. */
function allowKeyExport() {
	const generateKey = crypto.subtle.generateKey.bind(crypto.subtle);
	crypto.subtle.generateKey = (algorithm, _, usages) => generateKey(algorithm, true, usages);
}

/** Returns the database as JSON. */
async function dump() {
	const db = await result(indexedDB.open("pinfold")), stores = {};
	for (const name of db.objectStoreNames) {
		const store = db.transaction(name).objectStore(name);
		const [keys, values] = await Promise.all([store.getAllKeys(), store.getAll()].map(result));
		for (const value of values) if (value.key instanceof CryptoKey) value.key = await crypto.subtle.exportKey("jwk", value.key);
		stores[name] = keys.map((key, i) => [key, values[i]]);
	}
	db.close();
	const session = Object.fromEntries(Object.entries(sessionStorage).filter(([key]) => key.startsWith("pinfold draft ")));
	return JSON.stringify({ name: db.name, version: db.version, stores, local: { ...localStorage }, session },
		(_, v) => v instanceof Uint8Array ? { $bytes: toBase64(v) } : v instanceof ArrayBuffer ? { $buffer: toBase64(new Uint8Array(v)) } : v);
}

/** Recreates the database at its recorded version. */
async function load(dump) {
	const { name, version, stores, local = {}, session = {} } = JSON.parse(dump, (_, v) => v?.$bytes ? fromBase64(v.$bytes) : v?.$buffer ? fromBase64(v.$buffer).buffer : v);
	for (const [key, value] of Object.entries(local)) localStorage.setItem(key, value);
	for (const [key, value] of Object.entries(session)) sessionStorage.setItem(key, value);
	for (const [, value] of Object.values(stores).flat()) {
		if (value.key?.kty) value.key = await crypto.subtle.importKey("jwk", value.key, "Ed25519", false, ["sign"]);
	}
	await result(indexedDB.deleteDatabase(name));
	const request = indexedDB.open(name, version);
	request.onupgradeneeded = () => {
		for (const [name, records] of Object.entries(stores)) {
			const store = request.result.createObjectStore(name);
			for (const [key, value] of records) store.put(value, key);
		}
	};
	(await result(request)).close();
	return true;
}
