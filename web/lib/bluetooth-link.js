/** One Bluetooth connection to a hardware pin: frames, the write queue and timeouts. See docs/reference/phone-link.md. */

import { equal, join, number } from "./bytes.js";
import { fieldsOf, message } from "./wire.js";

/**
 * @typedef {any} Device a BluetoothDevice, for which TypeScript has no type
 * @typedef {{ [number: number]: any }} Fields a message from the pin, by field number
 * @typedef {Uint8Array | ((largeWrites: boolean) => Uint8Array)} Body a function is called just before the request is written
 */

/** The service that carries the link, what a phone writes to, and by what the pin answers. */
export const [service, toPin, fromPin] = ["07", "08", "09"].map(n => `3f17d2${n}-8643-46df-a487-62d9de3951a3`);
/** Faults: the button was not pressed for this phone, and another phone has asked for it. */
export const NOT_PRESSED = 2n, REPLACED = 3n;
/** Every link accepts small writes, and a pin with pictures must accept large ones. Browsers do not report the MTU. */
const writeSizes = { small: 20, large: 244 };
/** Large writes are given up after failing on this many consecutive links. One failure may be a pin that went out of range. */
const maxLargeLosses = 2;
/** How long one write, or one part of a response, may take. */
const defaultTimeoutMs = 5_000;

/** @param {Uint8Array} bytes @returns {Fields} */
export const read = bytes => Object.fromEntries(fieldsOf(bytes));

/** The CRC-32 of IEEE 802.3, as it stands in a frame. @param {Uint8Array} bytes */
function crcOf(bytes) {
	let crc = -1;
	for (const byte of bytes) {
		crc ^= byte;
		for (let i = 0; i < 8; i++) crc = crc >>> 1 ^ (crc & 1 && 0xEDB88320);
	}
	return number(4, ~crc);
}

/** @param {Uint8Array} bytes */
export const frame = bytes => join([0x7E], [...bytes, ...crcOf(bytes)].flatMap(b => b === 0x7E || b === 0x7D ? [0x7D, b ^ 0x20] : b), [0x7E]);

/** The message of what stood between two flags; an empty one if it was spoiled. @param {number[]} held */
export function unframe(held) {
	const bytes = Uint8Array.from(held.flatMap((b, i) => b === 0x7D ? [] : held[i - 1] === 0x7D ? b ^ 0x20 : b)), said = bytes.subarray(0, -4);
	return equal(bytes.subarray(-4), crcOf(said)) ? said : said.subarray(0, 0);
}

export class LinkEnded extends Error {
	constructor() {
		super("the link to the pin has ended");
	}
}

export class Link {
	#device;
	/** The characteristic to write to. @type {any} */
	#to;
	#ended = new AbortController();
	/** The receiver of each request's responses, by request number. @type {Map<number, (response: Fields) => void>} */
	#receivers = new Map();
	/** The requests that are queued or await a response. @type {Set<Promise<unknown>>} */
	#pending = new Set();
	#queue = Promise.resolve();
	/** It starts at random, because the pin may still be responding to an earlier connection. */
	#lastNumber = crypto.getRandomValues(new Uint32Array(1))[0];
	/** The bytes since the last flag. @type {number[]} */
	#received = [];
	#largeWrites = false;
	#largeLosses = 0;

	/** @param {Device} device @param {(message: Fields) => void} unsolicited */
	constructor(device, unsolicited) {
		this.#device = device;
		this.#receivers.set(0, unsolicited);
	}

	async open() {
		const { signal } = this.#ended;
		const server = await this.#device.gatt.connect();
		this.#device.addEventListener("gattserverdisconnected", () => this.#end(), { signal });
		const found = await server.getPrimaryService(service);
		this.#to = await found.getCharacteristic(toPin);
		const from = await found.getCharacteristic(fromPin);
		from.addEventListener("characteristicvaluechanged", () => this.#receive(from.value), { signal });
		await from.startNotifications();
	}

	/** Some phones truncate a large write or disconnect, instead of reporting an error. @param {Link} [previous] the last link to this pin */
	tryLargeWrites(previous) {
		this.#largeLosses = previous ? previous.#largeLosses : 0;
		this.#largeWrites = this.#largeLosses < maxLargeLosses;
	}

	/**
	 * Makes a request. Its timeout starts once it is written, and ends the link.
	 * @template T
	 * @param {number} field of the request in ToPin
	 * @param {Body} body
	 * @param {(response: Fields) => T | undefined} take gets each part of the response, until it returns the result
	 * @returns {Promise<T>}
	 * @throws {LinkEnded | Error} the cause of an Error is the pin's fault
	 */
	async request(field, body, take, timeoutMs = defaultTimeoutMs) {
		const { signal } = this.#ended;
		signal.throwIfAborted();
		const number = this.#lastNumber = this.#lastNumber % 0xFFFF_FFFF + 1;
		const { promise, resolve, reject } = /** @type {PromiseWithResolvers<T>} */ (Promise.withResolvers());
		const fail = () => reject(signal.reason);
		let timer = 0;
		let largestWrite = 0;

		const restartTimer = () => {
			clearTimeout(timer);
			if (this.#pending.has(promise)) timer = setTimeout(() => this.#end(), timeoutMs);
		};
		const encode = () => {
			const bytes = frame(message(number, ...Array(field - 2), typeof body === "function" ? body(this.#largeWrites) : body));
			largestWrite = Math.min(bytes.length, this.#writeSize);
			return bytes;
		};

		signal.addEventListener("abort", fail);
		this.#pending.add(promise);
		this.#receivers.set(number, response => {
			restartTimer();
			if (largestWrite === writeSizes.large) this.#largeLosses = 0;
			largestWrite = 0;
			const result = take(response);
			if (response[8]) reject(new Error(`the pin refused request ${field}`, { cause: read(response[8])[1] }));
			else if (result !== undefined) resolve(result);
		});
		this.#queue = this.#queue.then(() => this.#writeFrame(encode)).then(restartTimer, () => this.#end());
		try {
			return await promise;
		} finally {
			if (largestWrite > writeSizes.small) this.#stopLargeWrites(); // there was no response
			clearTimeout(timer);
			signal.removeEventListener("abort", fail);
			this.#receivers.delete(number);
			this.#pending.delete(promise);
		}
	}

	/**
	 * Makes a request once every other request has finished.
	 * @template T
	 * @param {number} field @param {Body} body @param {(response: Fields) => T | undefined} take
	 * @param {AbortSignal} signal cancels the request while it waits
	 */
	async requestWhenIdle(field, body, take, signal) {
		while (this.#pending.size > 0) {
			await Promise.allSettled(this.#pending);
			await new Promise(resolve => setTimeout(resolve)); // their callers' next requests also go first
		}
		signal.throwIfAborted();
		return this.request(field, body, take);
	}

	#stopLargeWrites() {
		if (this.#largeWrites) this.#largeLosses++;
		this.#largeWrites = false;
	}

	get #writeSize() {
		return this.#largeWrites ? writeSizes.large : writeSizes.small;
	}

	/** If a large write fails, it starts again with small ones. The pin discards the incomplete frame. @param {() => Uint8Array} encode @returns {Promise<void>} */
	async #writeFrame(encode) {
		const size = this.#writeSize;
		const bytes = encode();
		try {
			for (let at = 0; at < bytes.length; at += size) await this.#write(bytes.slice(at, at + size));
		} catch (error) {
			if (Math.min(size, bytes.length) <= writeSizes.small) throw error;
			this.#stopLargeWrites();
			await this.#writeFrame(encode);
		}
	}

	/** @param {Uint8Array} bytes */
	async #write(bytes) {
		this.#ended.signal.throwIfAborted();
		const timer = setTimeout(() => this.#end(), defaultTimeoutMs);
		await this.#to.writeValueWithResponse(bytes).finally(() => clearTimeout(timer));
	}

	/** @param {DataView} value */
	#receive({ buffer, byteOffset, byteLength }) {
		for (const byte of new Uint8Array(buffer, byteOffset, byteLength)) {
			if (byte !== 0x7E) {
				if (this.#received.length < 2 * 516) this.#received.push(byte); // a message and its CRC, all escaped
			} else if (this.#received.length > 0) {
				const response = read(unframe(this.#received.splice(0)));
				this.#receivers.get(Number(response[1] ?? 0))?.(response);
			}
		}
	}

	#end() {
		if (this.#ended.signal.aborted) return; // the device may have a new link by now
		this.#ended.abort(new LinkEnded());
		this.#device.gatt.disconnect();
	}
}
