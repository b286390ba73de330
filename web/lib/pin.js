/** A pin that the page holds itself, and what the page asks of any pin. */

import { call, persist } from "./api.js";
import { fromText, sha256, toBase64, toHex } from "./bytes.js";
import { randomCode } from "./code.js";
import { sign } from "./sign.js";
import { pinOf, writeHalf, writeProof } from "./statement.js";
import { areaInUse, change, get } from "./store.js";
import { generateKey } from "./support.js";

/**
 * @typedef {import("./statement.js").Signed} Signed
 * @typedef {{ peer: string, nonce: string, peerNonce: string }} Tap
 * @typedef {Signed & { number: number }} Held a statement that a pin holds; numbers grow
 *
 * A pin, be it in software or a device. Event: "news", when it holds something new.
 * @typedef {object} Does
 * @property {(challenge: Uint8Array, signal?: AbortSignal, show?: (digits: string, twice?: boolean) => void) => Promise<Signed>} prove signs a
 * challenge, once its button was pressed, for which it shows the challenge's digits, and has the app show them
 * @property {(most: number, after?: number) => Promise<Held[]>} fetch what the pin holds, in the order of numbers; after is the last one before
 * @property {(done: number[], later: number[]) => Promise<void>} acknowledge lets the pin forget what a gateway has answered for; what it
 * refused for now the pin may drop once it needs room
 * @property {() => Promise<number>} counter that of its last half, which what ends a friendship names; 0 = not known
 * @property {(face?: import("./api.js").Message) => Promise<void>} show gives the pin what it is to show, with rules and time; without a
 * face, that it was retired
 * @typedef {KnownPin & Does} Pin
 *
 * What the browser stores under a pin's name. A phone pin also has:
 * - key, counter, and held, the last number given to a statement;
 * - code until it is redeemed, and spentCode afterwards, to rejoin if a restore loses the pin;
 * - nextCode, which replaces a recovery code;
 * - firstRun, the kind of its code, until the person has seen the screen that follows redemption.
 * @typedef {{ name: string, id: string, publicKey: Uint8Array }} Known
 * @typedef {Known & { key: CryptoKey, counter: number, held: number, code?: string, spentCode?: string, nextCode?: string, firstRun?: string }} Kept
 */

/** The sessionStorage key for the name of this window's pin. Each event has its own. */
const windowsPin = async () => `pinfold pin${await areaInUse() || ""}`;
/** The link value of a half that was exchanged by QR code. */
const linkQR = 4;

/** What is kept of a pin. @param {string} name @returns {Promise<any>} */
async function known(name) {
	const kept = await get(["pin", name]);
	return kept && { ...kept, name, id: await pinOf(kept.publicKey) };
}

/** The same of the pin of this window: that of before it was loaded again, or else the one that was taken up last. */
export const ofWindow = async () => known(sessionStorage.getItem(await windowsPin()) ?? await get(["last pin"]) ?? "");

/** A pin that this browser knows. */
export class KnownPin extends EventTarget {
	/** @param {Known} known */
	constructor({ name, id, publicKey }) {
		super();
		this.name = name;
		/** 16 hexadecimal digits. */
		this.id = id;
		this.publicKey = publicKey;
	}

	/** Makes it the pin of this window, and of those that open later. */
	async takeUp() {
		sessionStorage.setItem(await windowsPin(), this.name);
		await change(c => c.put(["last pin"], this.name));
	}

	/** The phone pin that makes QR taps for a hardware pin in this browser. */
	async phonePin() {
		return SoftwarePin.named(await get(["phone pin", this.id]) ?? "");
	}

	/** @param {KnownPin} phone a phone pin of the same wearer */
	setPhonePin(phone) {
		return change(c => c.put(["phone pin", this.id], phone.name));
	}

	/** Removes all that the browser has of the pin, and its app. */
	async forget() {
		await change(async c => {
			c.delete(["pin", this.name]);
			for (const of of ["held", "carried", "app", "memory", "taps", "phone pin"]) c.delete([of, this.id]);
			if (await c.get(["last pin"]) === this.name) c.delete(["last pin"]);
		});
		if (sessionStorage.getItem(await windowsPin()) === this.name) sessionStorage.removeItem(await windowsPin());
	}
}

/** The storage name of a code's pin. @param {string} code */
const nameOf = async code => toHex(await sha256(fromText(code))).slice(0, 16);

/**
 * SoftwarePin signs as a pin does that is a device. Its key never leaves the browser.
 * @implements {Does}
 */
export class SoftwarePin extends KnownPin {
	#key;

	/** @param {Kept} kept */
	constructor(kept) {
		super(kept);
		this.#key = kept.key;
	}

	/**
	 * Returns the pin of a code, and creates it if this browser has none yet. App.enter redeems the code.
	 * @param {string} code @param {string} [kind] of the code, as InspectCode reports it
	 */
	static async of(code, kind) {
		const name = await nameOf(code), made = { ...await generateKey(), counter: 0, held: 0, code, nextCode: randomCode(), firstRun: kind };
		await change(async c => { if (!await c.get(["pin", name])) c.put(["pin", name], made); });
		return new SoftwarePin(await known(name));
	}

	/** Returns the stored pin with this name. @param {string} name */
	static async named(name) {
		const kept = await known(name);
		return kept?.key ? new SoftwarePin(kept) : undefined;
	}

	/** Returns the pin that this browser has already created for a code. @param {string} code */
	static async find(code) {
		return SoftwarePin.named(await nameOf(code));
	}

	/** The pin of this window, if it is one in software. */
	static async ofWindow() {
		const kept = await ofWindow();
		return kept?.key ? new SoftwarePin(kept) : undefined;
	}

	/** The stored record. @returns {Promise<Partial<Kept>>} */
	async record() {
		return await get(["pin", this.name]) ?? {};
	}

	/** Registers the pin with its join code but leaves it unpaired, so that an existing wearer can pair it. */
	async register() {
		const { code } = await this.record();
		if (!code) return;
		await persist(() => call("RegisterSoftwarePin", { publicKey: toBase64(this.publicKey), code }));
		await this.#change(kept => { kept.code = undefined; });
	}

	/** Records that the code is spent. */
	async redeemed() {
		if (!(await this.record()).code) return;
		await this.#change(kept => { [kept.spentCode, kept.code] = [kept.code, undefined]; });
		void navigator.storage?.persist?.(); // the key cannot be recreated
	}

	/** Records that the person has seen the screen that follows redemption. */
	finishFirstRun() {
		return this.#change(kept => { kept.firstRun = kept.nextCode = undefined; });
	}

	/** @type {Does["prove"]} */
	prove(challenge) {
		return sign(this.#key, writeProof({ pin: this.id, challenge: toHex(challenge), time: Date.now() }));
	}

	/** @type {Does["fetch"]} */
	fetch(most, after = 0) {
		return change(c => c.list(["held", this.id], after, most));
	}

	/** @type {Does["acknowledge"]} */
	acknowledge(done) {
		return change(c => done.forEach(n => c.delete(["held", this.id, n])));
	}

	/** @type {Does["counter"]} */
	async counter() {
		return (await get(["pin", this.name]))?.counter ?? 0;
	}

	/** The page is its display. @type {Does["show"]} */
	async show() {}

	/** @template T @param {(kept: Kept, c: import("./store.js").Change) => T | Promise<T>} work @returns {Promise<T>} */
	#change(work) {
		return change(async c => {
			const kept = await c.get(["pin", this.name]);
			if (!kept) throw new Error("the pin was forgotten");
			const result = await work(kept, c);
			c.put(["pin", this.name], kept);
			return result;
		});
	}

	/**
	 * Signs a half of each QR tap and queues them for delivery.
	 * @param {Tap[]} taps
	 * @param {(c: import("./store.js").Change) => Promise<boolean[]> | boolean[]} record runs in the change that queues the halves,
	 * possibly more than once, and returns false for each half to discard
	 */
	async signTaps(taps, record) {
		// The counters are on disk before anything is signed with them, so that none is used twice.
		const first = await this.#change(kept => kept.counter += taps.length) - taps.length + 1;
		const halves = await Promise.all(taps.map((tap, i) => sign(this.#key, writeHalf({ ...tap, pin: this.id, counter: first + i, time: Date.now(), link: linkQR }))));
		await this.#change(async (kept, c) => {
			const wanted = await record(c);
			for (const half of halves.filter((_, i) => wanted[i])) c.put(["held", this.id, ++kept.held], { number: kept.held, ...half });
		});
		this.dispatchEvent(new Event("news"));
	}

	/** signTaps for one tap. @param {Tap} tap @param {(c: import("./store.js").Change) => Promise<boolean> | boolean} record */
	signTap(tap, record) {
		return this.signTaps([tap], async c => [await record(c)]);
	}
}
