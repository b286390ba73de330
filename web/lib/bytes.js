/** Bytes, and the texts that stand for them. */

const utf8 = new TextEncoder();

/** The bytes of a text in UTF-8. @param {string} text */
export const fromText = text => utf8.encode(text);

/** A text that is UTF-8 throughout, or an error. @param {Uint8Array} bytes */
export const toText = bytes => new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(bytes);

/** @param {Uint8Array} bytes */
export const toHex = bytes => Array.from(bytes, b => b.toString(16).padStart(2, "0")).join("");

/** @param {string} hex */
export const fromHex = hex => Uint8Array.from(hex.match(/../g) ?? [], byte => parseInt(byte, 16));

/** As a field of bytes stands in JSON. @param {Uint8Array} bytes */
export function toBase64(bytes) {
	let text = "";
	for (const b of bytes) text += String.fromCharCode(b);
	return btoa(text);
}

/** As in what an app signs. @param {Uint8Array} bytes */
export const toBase64URL = bytes => toBase64(bytes).replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");

/** Takes the one text of these bytes only: with padding and without white space. @param {string} text */
export function fromBase64(text) {
	const bytes = Uint8Array.from(atob(text), c => c.charCodeAt(0));
	if (toBase64(bytes) !== text) throw new Error("base64: not as it would be written");
	return bytes;
}

/** One behind the other. @param {...(Uint8Array | number[])} parts */
export function join(...parts) {
	const all = new Uint8Array(parts.reduce((sum, part) => sum + part.length, 0));
	let at = 0;
	for (const part of parts) {
		all.set(part, at);
		at += part.length;
	}
	return all;
}

/** @param {Uint8Array} a @param {Uint8Array} b */
export const equal = (a, b) => a.length === b.length && a.every((byte, i) => byte === b[i]);

/** A whole number, big-endian in so many bytes, at most 8. @param {number} size @param {number | bigint} n */
export function number(size, n) {
	const view = new DataView(new ArrayBuffer(8));
	view.setBigInt64(0, BigInt(n));
	return new Uint8Array(view.buffer).slice(8 - size);
}

/** @param {Uint8Array} bytes */
export const sha256 = async bytes => new Uint8Array(await crypto.subtle.digest("SHA-256", /** @type {BufferSource} */ (bytes)));
