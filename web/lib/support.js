/** Tests whether the browser can run the companion. This file and its imports avoid syntax that old browsers reject. */

import { isDisconnected, range, transact } from "./database.js";

/**
 * Generates an Ed25519 key pair whose private key cannot be exported. WebKit fails about 4 of 1,000 attempts, so it retries.
 * @returns {Promise<{ key: CryptoKey, publicKey: Uint8Array }>}
 */
export async function generateKey() {
	for (let attempt = 1;; attempt++) {
		try {
			const pair = /** @type {CryptoKeyPair} */ (await crypto.subtle.generateKey("Ed25519", false, ["sign", "verify"]));
			return { key: pair.privateKey, publicKey: new Uint8Array(await crypto.subtle.exportKey("raw", pair.publicKey)) };
		} catch (error) {
			if (attempt === 5) throw error;
		}
	}
}

/** Stores a key, reads it back and signs with the copy. It leaves nothing behind. @param {CryptoKey} key */
async function probeKey(key) {
	const [copy] = await transact("readwrite", store => {
		store.put({ key }, ["probe"]);
		const request = store.get(["probe"]);
		store.delete(["probe"]);
		return [request];
	}, "relaxed");
	await crypto.subtle.sign("Ed25519", copy.key, new Uint8Array(1));
}

/** Resolves if the site can store a key, or has done so before. @param {CryptoKey} key */
async function probeStorage(key) {
	sessionStorage.getItem("");
	await probeKey(key).catch(async error => {
		// If the database is unreachable, it may hold an account. The page then offers to retry, and cannot spend a code meanwhile.
		const mayHaveJoined = await transact("readonly", store => [store.count(range(["app"])), store.count(range(["area"]))])
			.then(counts => counts.some(Boolean), isDisconnected);
		if (!mayHaveJoined) throw error;
	});
}

/** Returns what stops the companion from running here, or "" if nothing does. @returns {Promise<"insecure" | "browser" | "storage" | "">} */
export async function missingFeature() {
	if (!isSecureContext) return "insecure";
	const pair = "HTMLDialogElement" in self && "CompressionStream" in self && "toReversed" in [] && navigator.locks && await generateKey().catch(() => undefined);
	if (!pair) return "browser";
	return probeStorage(pair.key).then(() => "", () => "storage");
}
