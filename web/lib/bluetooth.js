/** A pin that is a device, over Bluetooth: docs/reference/phone-link.md. */

import words from "../words/companion.js";
import { Pauses, Refused, call, sleep } from "./api.js";
import { equal, join, number, toHex, toText } from "./bytes.js";
import { MEDALS } from "./medals.js";
import { KnownPin, ofWindow } from "./pin.js";
import { digits, pinOf, readProof, verify } from "./statement.js";
import { change } from "./store.js";
import { ask } from "./ui/dialog.js";
import { h, redraw } from "./ui/draw.js";
import { fieldsOf, message, varint } from "./wire.js";

/**
 * @typedef {import("./api.js").Message} Message
 * @typedef {import("./pin.js").Does} Does
 * @typedef {any} Device a BluetoothDevice, of which TypeScript does not know
 * @typedef {{ [number: number]: any }} Fields of a message of the pin
 */

/** The service that carries the link, what a phone writes to, and by what the pin answers. */
const [service, toPin, fromPin] = ["07", "08", "09"].map(n => `3f17d2${n}-8643-46df-a487-62d9de3951a3`);
/** So many bytes are written at once. Every link takes them, and no browser says how many more this one would. */
const piece = 20;
/** How long a part of an answer may take, and one that a person presses the button for, in ms. */
const patience = 5_000, pressPatience = 75_000;
/** Requests, by their fields in ToPin. */
const HELLO = 2, SET_TIME = 3, FETCH = 4, ACKNOWLEDGE = 5, PROVE = 6, SET_FACE = 7, MAY_DROP = 10, RETIRE = 11;
/** Faults: the button was not pressed for this phone, and another phone has asked for it. */
const NOT_PRESSED = 2n, REPLACED = 3n;

/** How many failed connections are reported as an error. The first attempt often fails on a real radio. */
const maxAttempts = 3;

const bluetooth = /** @type {any} */ (navigator).bluetooth;

/** @param {Uint8Array} bytes @returns {Fields} */
const read = bytes => Object.fromEntries(fieldsOf(bytes));

/** Returns the Info in a response, if it has one. @param {Fields} response @returns {Fields | undefined} */
const infoOf = ({ 2: info }) => info && read(info);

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
const frame = bytes => join([0x7E], [...bytes, ...crcOf(bytes)].flatMap(b => b === 0x7E || b === 0x7D ? [0x7D, b ^ 0x20] : b), [0x7E]);

/** The message of what stood between two flags; an empty one if it was spoiled. @param {number[]} held */
function unframe(held) {
	const bytes = Uint8Array.from(held.flatMap((b, i) => b === 0x7D ? [] : held[i - 1] === 0x7D ? b ^ 0x20 : b)), said = bytes.subarray(0, -4);
	return equal(bytes.subarray(-4), crcOf(said)) ? said : said.subarray(0, 0);
}

/**
 * Opens the link, and returns what makes a request on it, and resolves with the first thing that take makes of a part of the answer. The
 * cause of its error is the fault that the pin names; without one the link has ended.
 * @param {Device} device @param {(said: Fields) => void} unasked hears what the pin says by itself
 */
async function open(device, unasked) {
	const found = await (await device.gatt.connect()).getPrimaryService(service);
	const to = await found.getCharacteristic(toPin), from = await found.getCharacteristic(fromPin);
	/** @type {Map<number, (said: Fields) => void>} */
	const asked = new Map([[0, unasked]]);
	let [last] = crypto.getRandomValues(new Uint32Array(1)); // the pin may still answer a phone that was there before
	let writing = Promise.resolve();
	/** @type {number[]} */
	let held = [];
	from.addEventListener("characteristicvaluechanged", () => {
		for (const byte of new Uint8Array(from.value.buffer, from.value.byteOffset, from.value.byteLength)) {
			if (byte !== 0x7E) {
				if (held.length < 2 * 516) held.push(byte); // a message and its CRC, all escaped
			} else if (held.length) {
				const said = read(unframe(held));
				held = [];
				asked.get(Number(said[1] ?? 0))?.(said);
			}
		}
	});
	await from.startNotifications();
	/** @template T @param {number} what @param {Uint8Array} request @param {(said: Fields) => T | undefined} take @returns {Promise<T>} */
	return (what, request, take, within = patience) => {
		const number = last = last % 0xFFFF_FFFF + 1, bytes = frame(message(number, ...Array(what - 2), request));
		const { promise, resolve, reject } = /** @type {PromiseWithResolvers<T>} */ (Promise.withResolvers());
		const end = () => {
			reject(new Error("the link to the pin has ended"));
			device.gatt.disconnect();
		};
		let late = setTimeout(end, within);
		device.addEventListener("gattserverdisconnected", end);
		asked.set(number, said => {
			clearTimeout(late);
			late = setTimeout(end, within);
			const taken = take(said);
			if (said[8]) reject(new Error("the pin does not do that", { cause: read(said[8])[1] }));
			else if (taken !== undefined) resolve(taken);
		});
		writing = writing.then(async () => {
			for (let i = 0; i < bytes.length; i += piece) await to.writeValueWithResponse(bytes.slice(i, i + piece));
		}).catch(end);
		return promise.finally(() => {
			clearTimeout(late);
			device.removeEventListener("gattserverdisconnected", end);
			asked.delete(number);
		});
	};
}

const medalOf = (medal = "") => Math.max(MEDALS.indexOf(medal), 0);
const zigzag = (n = 0) => n < 0 ? -2 * n - 1 : 2 * n;
/** A name if the pin can draw it: else it takes the sport's id. */
const drawable = (name = "") => /^[ -~]{0,32}$/.test(name) ? name : "";

/** A gateway's time and zone in the words of the link. @param {Message} said */
const timeOf = ({ timeMs, zone }) => message(Number(timeMs), zigzag(zone?.offsetQuarters), zone?.nextSlot, zigzag(zone?.nextOffsetQuarters));

/** Its face. @param {Message} face */
const faceOf = ({ friends, medal, background, backgrounds, nextBackground: next, nextMedal, today, stepGoal, backgroundName, thresholds }) => message(
	friends, medalOf(medal), background, backgrounds, next?.background, next?.friendsMore, medalOf(nextMedal?.medal), nextMedal?.friendsMore,
	today?.steps, Date.parse(today?.day) / 86_400_000, stepGoal, drawable(backgroundName), drawable(next?.name), thresholds?.friendsPerBackground);

/** A dialog that asks for a press on the pin, with the digits that the pin displays. */
function pressPrompt() {
	let digits = "";
	/** @type {HTMLDialogElement | null} */
	let dialog = null;

	/** @param {HTMLElement} heading */
	function onmount(heading) {
		dialog = heading.closest("dialog");
	}

	const content = () => h("h2", { onmount }, `${digits.slice(0, 3)} ${digits.slice(3)}`);
	return {
		/** @param {string} displayed */
		show(displayed) {
			digits = displayed;
			if (dialog?.open) redraw();
			else void ask({ title: words.press, content, cancel: words.close });
		},
		hide: () => dialog?.close(),
	};
}

/**
 * A pin on the other end of Bluetooth. While the page is open its link comes back by itself.
 * Event: "link", when that has come or gone.
 * @implements {Does}
 */
export class BluetoothPin extends KnownPin {
	/** Whether this browser speaks to devices. */
	static offered = !!bluetooth;
	/** Whether there is a link. */
	near = false;
	#device = /** @type {Device} */ (undefined);
	/** @type {Awaited<ReturnType<typeof open>>} */
	#ask = () => Promise.reject(new Error("there was no link to the pin yet"));
	/** What it is to show. @type {[what: number, request?: Uint8Array] | undefined} */
	#shows;
	#over = new AbortController();
	/** Stops the connection attempts to the current device. */
	#leave = new AbortController();
	/** Cancels the attempt to bond again, if there is one. @type {AbortController | undefined} */
	#bonding;

	/** The pin that the person chooses, as find does. */
	static async choose() {
		const pin = new BluetoothPin({ name: "", id: "", publicKey: new Uint8Array() });
		await pin.find();
		return pin;
	}

	/** The pin of this window, if it is a device. Not every browser says again where that is. */
	static async ofWindow() {
		const kept = await ofWindow();
		if (!kept?.device) return undefined;
		const pin = new BluetoothPin(kept), devices = await bluetooth?.getDevices?.().catch(() => []) ?? [];
		const device = devices.find((/** @type {Device} */ known) => known.id === kept.device);
		if (device) void pin.#stay(device);
		return pin;
	}

	/** Whether the link comes back automatically. Otherwise the person must choose the device again, with find. */
	get reconnects() {
		return !!this.#device;
	}

	/**
	 * Opens the browser's chooser, and connects to the chosen device.
	 * @throws {DOMException} NotFoundError if the person cancels
	 * @throws {Refused} NO_LINK or WRONG_PIN
	 */
	async find() {
		const device = await bluetooth.requestDevice({ filters: [{ services: [service] }] }).catch(async (/** @type {unknown} */ error) => {
			throw await bluetooth.getAvailability() ? error : new Refused({ reason: "NO_LINK" }); // a missing adapter looks like a cancellation
		});
		await new Promise((resolve, reject) => void this.#stay(device, error => error ? reject(error) : resolve(undefined)));
		await change(c => c.put(["pin", this.id], { publicKey: this.publicKey, device: device.id }));
	}

	/**
	 * Keeps the link until the pin is forgotten or the person chooses again. It gives up on a wrong pin, and on a new one that never responds.
	 * @param {Device} device @param {(error?: Error) => void} [report] receives each connection's result, except for the first few failures
	 */
	async #stay(device, report) {
		this.#leave.abort();
		this.#device?.gatt.disconnect();
		[this.#device, this.#leave] = [device, new AbortController()];
		const signal = AbortSignal.any([this.#over.signal, this.#leave.signal]);
		for (let pauses = new Pauses(), attempts = 1; !signal.aborted; attempts++, await sleep(pauses.next(), signal)) {
			try {
				await this.#meet(device, signal);
				pauses.reset();
				this.#turn(true);
				this.dispatchEvent(new Event("news"));
				report?.();
				await new Promise(resolve => device.addEventListener("gattserverdisconnected", resolve, { once: true }));
			} catch (error) {
				if (signal.aborted) break;
				device.gatt.disconnect();
				const wrong = error instanceof Refused;
				if (wrong || attempts === maxAttempts) report?.(wrong ? error : new Refused({ reason: "NO_LINK" }));
				if (wrong || attempts === maxAttempts && !this.id) {
					this.#leave.abort();
					this.#device = undefined;
				}
			}
			this.#turn(false);
		}
		report?.(new DOMException("another device was chosen", "NotFoundError"));
	}

	/** @param {boolean} near */
	#turn(near) {
		this.near = near;
		this.dispatchEvent(new Event("link"));
	}

	/** Sees that it is this pin, and tells it what it may have forgotten. @param {Device} device @param {AbortSignal} signal */
	async #meet(device, signal) {
		const request = await open(device, ({ 2: info }) => {
			if (!info || !this.near) return;
			this.dispatchEvent(new Event("news"));
			if (!read(info)[3]) void this.#update(false); // it has no clock: it has restarted, or has only now bonded with this phone
		});
		const { 2: publicKey, 3: clockSet } = await request(HELLO, message(), infoOf), id = await pinOf(publicKey);
		signal.throwIfAborted();
		if (this.id && this.id !== id) throw new Refused({ reason: "WRONG_PIN" }); // someone else's, or wiped
		Object.assign(this, { name: id, id, publicKey });
		this.#ask = request;
		await this.#update(clockSet);
		if (!device.gatt.connected) throw new Error("the link to the pin has ended");
	}

	/** Sends the time and the face. @param {unknown} clockSet whether the pin has a time */
	async #update(clockSet) {
		const games = await call("GetGames", {}, { signal: AbortSignal.timeout(3_000) }).catch(() => ({ timeMs: Date.now(), zone: { offsetQuarters: -new Date().getTimezoneOffset() / 15 }, own: true }));
		if (!("own" in games) || !clockSet) await this.#tell(SET_TIME, timeOf(games)); // or else the pin's may be the better one
		if (this.#shows) await this.#tell(...this.#shows);
	}

	/** Returns what the pin says of itself; nothing if it does not take that, or the link ends, after which it hears all again. @param {number} what @param {Uint8Array} [request] @returns {Promise<Fields>} */
	#tell(what, request = message()) {
		return this.#ask(what, request, infoOf).catch(() => ({}));
	}

	/** @type {Does["prove"]} */
	prove(challenge, signal, show) {
		this.#bonding?.abort(); // this press bonds too
		return this.#prove(challenge, signal, show);
	}

	/** Asks for a press in a dialog until the pin approves this phone again. The session stays: docs/reference/phone-link.md, "Bonding". */
	async #bond() {
		if (this.#bonding) return;
		this.#bonding = new AbortController();
		const signal = AbortSignal.any([this.#bonding.signal, this.#over.signal]);
		const prompt = pressPrompt();
		const hideIfLost = () => this.near || prompt.hide();
		this.addEventListener("link", hideIfLost); // without a link, the pin may show another phone's prompt
		try {
			await this.#prove(crypto.getRandomValues(new Uint8Array(32)), signal, prompt.show).finally(prompt.hide);
			const { 2: responded, 3: clockSet } = await this.#tell(HELLO);
			if (responded) await this.#update(clockSet); // otherwise the next connection does it
		} catch (detail) {
			if (!signal.aborted) dispatchEvent(new CustomEvent("problem", { detail }));
			await sleep(pressPatience, signal); // the other phone's prompt expires first
		}
		this.removeEventListener("link", hideIfLost);
		this.#bonding = undefined;
	}

	/** @type {Does["prove"]} */
	async #prove(challenge, signal, show) {
		const own = await digits(challenge);
		for (const pauses = new Pauses();; await sleep(pauses.next(), signal)) {
			signal?.throwIfAborted();
			const said = await this.#ask(PROVE, message(challenge), ({ 4: proof, 5: press }) => {
				if (press && toText(read(press)[1]) !== own) return REPLACED;
				if (press) show?.(own); // a press before does not count
				return proof && read(proof);
			}, pressPatience).catch(error => error.cause);
			if (said === REPLACED) throw new Refused({ reason: "OTHER_PHONE" });
			const { 1: statement, 2: signature } = said ?? {};
			if (signature && readProof(statement).challenge === toHex(challenge) && await verify(this.publicKey, statement, signature)) return { statement, signature };
		}
	}

	/** @type {Does["fetch"]} */
	fetch(most, after) {
		const held = /** @type {import("./pin.js").Held[]} */ ([]);
		return this.#ask(FETCH, message(most, after), ({ 3: part }) => {
			const { 1: number, 2: statement, 3: signature, 4: more } = read(part ?? message());
			if (part) held.push({ number: Number(number), statement, signature });
			return more ? undefined : held;
		}).catch(error => {
			if (error.cause === NOT_PRESSED) void this.#bond();
			throw error;
		});
	}

	/** @type {Does["acknowledge"]} */
	async acknowledge(done, later) {
		const records = (/** @type {number[]} */ numbers) => message(Uint8Array.from(numbers.flatMap(n => varint(n))));
		if (done.length) await this.#tell(ACKNOWLEDGE, records(done));
		if (later.length) await this.#tell(MAY_DROP, records(later));
	}

	/** @type {Does["counter"]} */
	async counter() {
		return Number((await this.#tell(HELLO))[9] ?? 0);
	}

	/** @type {Does["show"]} */
	async show(face) {
		this.#shows = face ? [SET_FACE, faceOf(face)] : [RETIRE];
		await this.#tell(...this.#shows);
		if (face) await this.#tell(SET_TIME, timeOf(face)); // one comes every quarter of an hour at least
	}

	/** @override */
	async forget() {
		this.#over.abort();
		this.#device?.gatt.disconnect();
		await super.forget();
	}
}
