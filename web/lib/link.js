/** A certificate in a link: behind the #, which browsers send to no server, packed by zlib and written in base64url. */

import { toBase64URL } from "./bytes.js";

/** @param {Uint8Array} bytes @param {CompressionStream | DecompressionStream} through */
const piped = (bytes, through) => new Blob([/** @type {BlobPart} */ (bytes)]).stream().pipeThrough(through);

/** Whether a link can be passed on: messages cut off longer ones. @param {string} address */
export const fitsMessage = address => address.length < 32_000;

/** @param {Uint8Array} certificate @returns {Promise<string>} what stands behind the # */
export async function pack(certificate) {
	return toBase64URL(new Uint8Array(await new Response(piped(certificate, new CompressionStream("deflate"))).arrayBuffer()));
}

/**
 * Reads what stands behind the #, packed or not, or fails.
 * @param {string} text @param {number} most bytes that may come out @returns {Promise<Uint8Array>}
 */
export async function unpack(text, most) {
	const bytes = Uint8Array.from(atob(text.replaceAll("-", "+").replaceAll("_", "/")), c => c.charCodeAt(0));
	if (bytes[0] !== 0x78) return bytes; // with which zlib begins, and no JSON does
	const parts = [];
	let size = 0;
	const reader = piped(bytes, new DecompressionStream("deflate")).getReader();
	for (let part; !(part = await reader.read()).done;) {
		size += part.value.length;
		if (size > most) {
			await reader.cancel();
			throw new Error("link: too much is packed in it");
		}
		parts.push(part.value);
	}
	return new Uint8Array(await new Blob(parts).arrayBuffer());
}
