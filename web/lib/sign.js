/** Signatures: those of a pin that the page holds, and what apps sign. */

import { fromText, toBase64URL } from "./bytes.js";

const encode = (/** @type {unknown} */ value) => toBase64URL(fromText(JSON.stringify(value)));

/** @param {CryptoKey} key @param {Uint8Array} bytes */
const signatureOf = async (key, bytes) =>
	new Uint8Array(await crypto.subtle.sign("Ed25519", key, /** @type {BufferSource} */ (bytes)));

/** Signs a statement of a pin. @param {CryptoKey} key @param {Uint8Array} statement @returns {Promise<import("./statement.js").Signed>} */
export const sign = async (key, statement) => ({ statement, signature: await signatureOf(key, statement) });

/** The public key of an app, as a JWK. @param {Uint8Array} publicKey */
export const jwkOf = publicKey => ({ crv: "Ed25519", kty: "OKP", x: toBase64URL(publicKey) });

/**
 * A compact JWS, as an app signs it: docs/reference/authentication.md. Names stand in the order of the alphabet, as in the test vectors.
 * @param {CryptoKey} key @param {ReturnType<typeof jwkOf>} jwk @param {"pinfold-open" | "pinfold-renew" | "pinfold-consent" | "pinfold-staff"} typ
 * @param {object} claims
 */
export async function signJWS(key, jwk, typ, claims) {
	const signed = `${encode({ alg: "EdDSA", jwk, typ })}.${encode(claims)}`;
	return `${signed}.${toBase64URL(await signatureOf(key, fromText(signed)))}`;
}
