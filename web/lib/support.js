/** Tests whether the browser can run the companion. This file and its imports avoid syntax that old browsers reject. */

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

/** Resolves if the site may store data. */
async function probeStorage() {
	sessionStorage.getItem("");
	await indexedDB.databases();
}

/** Returns what stops the companion from running here, or "" if nothing does. @returns {Promise<"insecure" | "browser" | "storage" | "">} */
export async function missingFeature() {
	if (!isSecureContext) return "insecure";
	if (!("HTMLDialogElement" in self && "CompressionStream" in self && "toReversed" in [] && navigator.locks && await generateKey().catch(() => false))) return "browser";
	return probeStorage().then(() => "", () => "storage");
}
