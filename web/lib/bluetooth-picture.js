/** Transfers a picture to a hardware pin: see PutPicture in pin.proto. */

import { sleep } from "./api.js";
import { message } from "./wire.js";

/**
 * @typedef {{ id: Uint8Array, bytes: Uint8Array }} Picture
 * @typedef {{ part: number, waitMs: number }} Progress part is how much of the picture the pin has, from 0 to 1
 */

/** A large chunk's frame fits in two large writes. A small one takes seven small writes, so other requests never wait long. */
const chunkSizes = { large: 440, small: 96 };
/** A transfer fails if the pin ignores or loses data this many times. */
const maxSetbacks = 5;

/**
 * Sends the part of a picture that the pin lacks, and resolves when the pin has stored it.
 * @param {import("./bluetooth.js").BluetoothPin} pin
 * @param {Picture} picture
 * @param {{ signal: AbortSignal, report: (progress: Progress) => void }} options
 */
export async function sendPicture(pin, { id, bytes }, { signal, report }) {
	/** The position that the pin needs next, or undefined to ask for it. @type {number | undefined} */
	let next;

	/** @param {boolean} largeWrites */
	function request(largeWrites) {
		if (next === undefined) return message(id, bytes.length);
		const size = largeWrites ? chunkSizes.large : chunkSizes.small;
		return message(id, bytes.length, next, bytes.subarray(next, next + size));
	}

	for (let setbacks = 0, previous = 0; setbacks < maxSetbacks;) {
		const { stored, offset, waitMs } = await pin.putPicture(request, signal);
		signal.throwIfAborted();
		if (stored) return;
		if (offset > bytes.length) throw new Error(`send picture: the pin asked for byte ${offset} of ${bytes.length}`);
		if (offset < previous || offset === next && !waitMs) setbacks++;
		previous = offset;
		next = waitMs ? undefined : offset;
		report({ part: offset / bytes.length, waitMs });
		if (waitMs) await sleep(waitMs, signal);
	}
	throw new Error("send picture: the pin does not keep the data");
}
