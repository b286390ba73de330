/** A pin that is a device, over Bluetooth: docs/reference/phone-link.md. */

import words from "../words/companion.js";
import { Pauses, Refused, call, sleep } from "./api.js";
import { Link, LinkEnded, NOT_PRESSED, REPLACED, read, service } from "./bluetooth-link.js";
import { toHex, toText } from "./bytes.js";
import { MEDALS } from "./medals.js";
import { KnownPin, ofWindow } from "./pin.js";
import { digits, pinOf, readProof, verify } from "./statement.js";
import { change } from "./store.js";
import { ask } from "./ui/dialog.js";
import { h, redraw } from "./ui/draw.js";
import { message, varint } from "./wire.js";

/**
 * @typedef {import("./api.js").Message} Message
 * @typedef {import("./pin.js").Does} Does
 * @typedef {import("./bluetooth-link.js").Device} Device
 * @typedef {import("./bluetooth-link.js").Fields} Fields
 * @typedef {{ keepPicture: boolean, packWaiting: boolean, offerWaiting: boolean }} Flags as in SetFace
 */

/** How long a response may take if it needs a press of the button, in ms. */
const pressPatience = 75_000;
/** Requests, by their fields in ToPin. */
const HELLO = 2, SET_TIME = 3, FETCH = 4, ACKNOWLEDGE = 5, PROVE = 6, SET_FACE = 7, MAY_DROP = 10, RETIRE = 11, PUT_PICTURE = 12;

/** How many failed connections are reported as an error. The first attempt often fails on a real radio. */
const maxAttempts = 3;

const bluetooth = /** @type {any} */ (navigator).bluetooth;

/** Returns the Info in a response, if it has one. @param {Fields} response @returns {Fields | undefined} */
const infoOf = ({ 2: info }) => info && read(info);

const medalOf = (medal = "") => Math.max(MEDALS.indexOf(medal), 0);
const zigzag = (n = 0) => n < 0 ? -2 * n - 1 : 2 * n;
/** A name if the pin can draw it: else it takes the sport's id. */
const drawable = (name = "") => /^[ -~]{0,32}$/.test(name) ? name : "";

/** A gateway's time and zone in the words of the link. @param {Message} said */
const timeOf = ({ timeMs, zone }) => message(Number(timeMs), zigzag(zone?.offsetQuarters), zone?.nextSlot, zigzag(zone?.nextOffsetQuarters));

/** Its face. @param {Message} face @param {Flags} flags */
const faceOf = ({ friends, medal, background, backgrounds, nextBackground: next, nextMedal, today, stepGoal, backgroundName, thresholds }, flags) => message(
	friends, medalOf(medal), background, backgrounds, next?.background, next?.friendsMore, medalOf(nextMedal?.medal), nextMedal?.friendsMore,
	today?.steps, Date.parse(today?.day) / 86_400_000, stepGoal, drawable(backgroundName), drawable(next?.name), thresholds?.friendsPerBackground,
	Number(flags.keepPicture), Number(flags.packWaiting), Number(flags.offerWaiting));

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
		/** @param {string} displayed @param {boolean} [twice] */
		show(displayed, twice) {
			digits = displayed;
			if (dialog?.open) redraw();
			else void ask({ title: twice ? words.pressTwice : words.press, content, cancel: words.close });
		},
		hide: () => dialog?.close(),
	};
}

/**
 * A pin on the other end of Bluetooth. While the page is open its link comes back by itself.
 * Events: "link", when that has come or gone; "reset", when the pin has restarted or bonded during a link.
 * @implements {Does}
 */
export class BluetoothPin extends KnownPin {
	/** Whether this browser speaks to devices. */
	static offered = !!bluetooth;
	/** Whether there is a link. */
	near = false;
	/** As in the last Info, or undefined if this browser has not stored it. @type {number | undefined} */
	pictureFormat;
	#device = /** @type {Device} */ (undefined);
	/** The device, while another tab has claimed it. @type {Device} */
	#yielded;
	/** @type {Link | undefined} */
	#link;
	/** @type {Link["request"]} */
	#ask = (...request) => this.#link?.request(...request) ?? Promise.reject(new LinkEnded());
	/** What it is to show. @type {Message | "retired" | undefined} */
	#shows;
	/** @type {Flags} */
	#flags = { keepPicture: true, packWaiting: false, offerWaiting: false };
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
		pin.pictureFormat = kept.pictureFormat;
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
		await change(c => c.put(["pin", this.id], { publicKey: this.publicKey, device: device.id, pictureFormat: this.pictureFormat }));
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
		this.#claim(device, signal);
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

	/**
	 * Makes other tabs disconnect, because tabs share one connection and would corrupt each other's frames.
	 * @param {Device} device @param {AbortSignal} signal ends the claim
	 */
	#claim(device, signal) {
		this.#yielded = undefined;
		const tabs = new BroadcastChannel(`pinfold bluetooth ${device.id}`);
		signal.addEventListener("abort", () => tabs.close());
		tabs.postMessage("claimed");
		tabs.onmessage = () => {
			this.#leave.abort();
			this.#yielded = device;
			this.#device = undefined;
			device.gatt.disconnect();
			this.#turn(false);
		};
	}

	/** Takes the link back if another tab has claimed it. */
	reclaim() {
		if (this.#yielded) void this.#stay(this.#yielded);
	}

	/** @param {boolean} near */
	#turn(near) {
		this.near = near;
		this.dispatchEvent(new Event("link"));
	}

	/** Sees that it is this pin, and tells it what it may have forgotten. @param {Device} device @param {AbortSignal} signal */
	async #meet(device, signal) {
		const link = new Link(device, ({ 2: info }) => {
			if (!info || !this.near) return;
			this.dispatchEvent(new Event("news"));
			if (!read(info)[3]) void this.#update(false); // it has no clock: it has restarted, or has only now bonded with this phone
		});
		await link.open();
		const { 2: publicKey, 3: clockSet, 13: pictureFormat = 0 } = await link.request(HELLO, message(), infoOf), id = await pinOf(publicKey);
		signal.throwIfAborted();
		if (this.id && this.id !== id) throw new Refused({ reason: "WRONG_PIN" }); // someone else's, or wiped
		Object.assign(this, { name: id, id, publicKey });
		this.pictureFormat = Number(pictureFormat);
		if (this.pictureFormat) link.tryLargeWrites(this.#link);
		this.#link = link;
		await this.#update(clockSet);
		if (!device.gatt.connected) throw new LinkEnded();
	}

	/** Sends the time and the face. @param {unknown} clockSet whether the pin has a time */
	async #update(clockSet) {
		const games = await call("GetGames", {}, { signal: AbortSignal.timeout(3_000) }).catch(() => ({ timeMs: Date.now(), zone: { offsetQuarters: -new Date().getTimezoneOffset() / 15 }, own: true }));
		if (!("own" in games) || !clockSet) await this.#tell(SET_TIME, timeOf(games)); // or else the pin's may be the better one
		await this.#sendFace();
		if (this.near) this.dispatchEvent(new Event("reset"));
	}

	async #sendFace() {
		if (this.#shows === "retired") await this.#tell(RETIRE);
		else if (this.#shows) await this.#tell(SET_FACE, faceOf(this.#shows, this.#flags));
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
				if (press) show?.(own, !!read(press)[2]); // a press before does not count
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
		this.#shows = face ?? "retired";
		await this.#sendFace();
		if (face) await this.#tell(SET_TIME, timeOf(face)); // one comes every quarter of an hour at least
	}

	/** Sends the face again if its flags have changed. @param {Flags} flags */
	setFlags(flags) {
		if (JSON.stringify(flags) === JSON.stringify(this.#flags)) return;
		this.#flags = flags;
		void this.#sendFace();
	}

	/** Sends a PutPicture after all other requests. @param {import("./bluetooth-link.js").Body} body @param {AbortSignal} signal */
	async putPicture(body, signal) {
		if (!this.#link) throw new LinkEnded();
		const progress = await this.#link.requestWhenIdle(PUT_PICTURE, body, response => response[9], signal);
		const { 1: stored, 2: offset = 0, 3: waitMs = 0 } = read(progress);
		return { stored: !!stored, offset: Number(offset), waitMs: Number(waitMs) };
	}

	/** @override */
	async forget() {
		this.#over.abort();
		this.#device?.gatt.disconnect();
		await super.forget();
	}
}
