/** The offer in a QR code, and the nonces that only their issuer can recognise. See docs/reference/qr-taps.md. */

import { equal, fromBase64, fromHex, join, number, toBase64URL, toHex } from "./bytes.js";
import { publicURL } from "./site.js";

/** @typedef {{ pin: string, nonce: string }} Offer both in hex */

const version = 1;

/** Encodes an offer as 34 base64url characters. @param {Offer} offer */
export const formatOffer = ({ pin, nonce }) => toBase64URL(join([version], fromHex(pin + nonce)));

/** The link that a QR code contains. @param {Offer} offer */
export const offerLink = offer => `${publicURL}/#tap=${formatOffer(offer)}`;

/**
 * Parses an offer, alone or in a link with text around it.
 * @param {string} text
 * @returns {Offer | undefined} undefined if the text is truncated, corrupt or of another version
 */
export function parseOffer(text) {
	const encoded = text.trim().match(/(?:^|#tap=)([\w-]{33}[AQgw])(?![\w-])/)?.[1];
	const bytes = encoded ? fromBase64(`${encoded.replaceAll("-", "+").replaceAll("_", "/")}==`) : undefined;
	return bytes?.[0] === version ? { pin: toHex(bytes.subarray(1, 9)), nonce: toHex(bytes.subarray(9)) } : undefined;
}

/** Generates the key that authenticates a pin's nonces. */
export const newNonceKey = () => crypto.getRandomValues(new Uint8Array(32));

/** @param {Uint8Array} secret @param {Uint8Array} head */
async function tag(secret, head) {
	const key = await crypto.subtle.importKey("raw", secret.slice(), { name: "HMAC", hash: "SHA-256" }, false, ["sign"]);
	return new Uint8Array(await crypto.subtle.sign("HMAC", key, head.slice()), 0, 8);
}

/**
 * Creates a nonce: the time in seconds (4 bytes), whether it is for a shared link (1), random bytes (3) and an HMAC of those (8).
 * @param {Uint8Array} secret @param {boolean} shared
 */
export async function issueNonce(secret, shared) {
	const head = join(number(4, Math.floor(Date.now() / 1000)), [Number(shared)], crypto.getRandomValues(new Uint8Array(3)));
	return toHex(join(head, await tag(secret, head)));
}

/**
 * Verifies a nonce.
 * @param {Uint8Array} secret @param {string} nonce
 * @returns {Promise<{ ageMs: number, shared: boolean } | undefined>} undefined if it was not issued with this key
 */
export async function verifyNonce(secret, nonce) {
	const bytes = fromHex(nonce), head = bytes.subarray(0, 8);
	if (!equal(bytes.subarray(8), await tag(secret, head))) return undefined;
	return { ageMs: Date.now() - 1000 * new DataView(head.buffer).getUint32(0), shared: head[4] !== 0 };
}
