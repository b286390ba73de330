/** The details of a Connect error, decoded from their protobuf bytes. The JSON in their "debug" member is optional, so it is not read. */

import { toText } from "./bytes.js";
import { fieldsOf } from "./wire.js";

/** @typedef {{ reason: string, metadata: Record<string, string>, retryAfterMs: number }} Details */

/** A message's fields by number. @param {any} [bytes] @returns {Record<number, any>} */
const read = (bytes = []) => Object.fromEntries(fieldsOf(bytes));

/** Decodes google.rpc.ErrorInfo and RetryInfo, and ignores other or corrupt details. @param {{ type: string, value: string }[]} list */
export function decodeDetails(list) {
	/** @type {Details} */
	const details = { reason: "", metadata: {}, retryAfterMs: 0 };
	const text = (/** @type {any} */ bytes) => bytes ? toText(bytes) : "";
	for (const { type, value } of list) {
		try {
			const bytes = Uint8Array.from(atob(value), c => c.charCodeAt(0)); // Connect omits the padding, which fromBase64 requires
			if (type === "google.rpc.ErrorInfo") {
				details.reason = text(read(bytes)[1]);
				for (const [number, entry] of fieldsOf(bytes)) {
					if (number === 3) details.metadata[text(read(entry)[1])] = text(read(entry)[2]);
				}
			} else if (type === "google.rpc.RetryInfo") {
				const { 1: seconds = 0, 2: nanos = 0 } = read(read(bytes)[1]);
				details.retryAfterMs = 1000 * Number(seconds) + Number(nanos) / 1e6;
			}
		} catch {
			continue; // the error's code and message still apply
		}
	}
	return details;
}
