/** Sends a file to a client-streaming method. Browsers cannot stream a request over HTTP/1.1, so all messages travel in one body. */

import { fromConnect, messages, post, refusal } from "../lib/api.js";
import { fromText, join, number, toBase64 } from "../lib/bytes.js";

/** @typedef {import("../lib/api.js").Message} Message */

/** The bytes of a file in one message. As base64, they stay below the limit of 128 KiB. */
const partSize = 63 << 10;

/** @param {Message} message */
function frame(message) {
	const body = fromText(JSON.stringify(message));
	return /** @type {BlobPart} */ (join([0], number(4, body.length), body));
}

/**
 * The first message is the request, and each further one has a part of the file in its field "data".
 * @param {string} method @param {Message} request @param {Blob} file @param {import("../lib/api.js").Options} options
 * @returns {Promise<Message>}
 */
export async function upload(method, request, file, options) {
	const bytes = new Uint8Array(await file.arrayBuffer()), frames = [frame(request)];
	for (let at = 0; at < bytes.length; at += partSize) frames.push(frame({ data: toBase64(bytes.subarray(at, at + partSize)) }));
	try {
		const answer = await post(method, { "Content-Type": "application/connect+json" }, new Blob(frames), options);
		const reader = /** @type {ReadableStream<Uint8Array>} */ (answer.body).getReader();
		for await (const [flags, message] of messages(() => reader.read())) {
			if (flags & 2) throw fromConnect(message.error, message.error?.message ?? "the response is empty");
			return message;
		}
		throw fromConnect(undefined, "the response was interrupted");
	} catch (error) {
		throw refusal(error, options.signal);
	}
}
