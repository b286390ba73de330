/** QR taps of one phone pin: its offers, the requests that it sent and those that it received. See docs/reference/qr-taps.md. */

import { persist } from "./api.js";
import { fromBase64, toHex } from "./bytes.js";
import { issueNonce, newNonceKey, verifyNonce } from "./offer.js";
import { change, get } from "./store.js";

/**
 * @typedef {import("./offer.js").Offer} Offer
 * @typedef {import("./store.js").Change} Change
 *
 * Another person's half that names this pin. Its peerNonce is the nonce of this pin's offer.
 * @typedef {{ pin: string, nonce: string, peerNonce: string, wearer: string, name: string, organisation: string, formerFriend: boolean }} Received
 *
 * An offer that this pin has signed a half for. The name is empty if it is private or the phone was offline.
 * @typedef {Offer & { name: string, sentMs: number }} Sent
 *
 * @typedef {object} State
 * @property {Uint8Array} secret authenticates this pin's nonces
 * @property {string[]} used this pin's nonces that a request has named
 * @property {string[]} answered ids of the requests that were accepted or ignored
 * @property {Received[]} received oldest first, so that a new one moves no button
 * @property {Sent[]} sent
 */

/** A request is accepted automatically only if its offer is younger than this. */
const autoAcceptMs = 120_000;
/** How long a sent request stays listed if nobody answers it. */
const sentListedMs = 48 * 3_600_000;
/** How often lists that are not empty are fetched again. */
const recheckMs = 30_000;
/** The length limit of State.used and State.answered. */
const historyLength = 2000;

/** @param {Received} request */
export const requestID = ({ pin, nonce, peerNonce }) => pin + nonce + peerNonce;

/** @param {string[]} list @param {string[]} items */
const remember = (list, items) => Array.from(new Set([...list, ...items])).slice(-historyLength);

/**
 * The state is stored in the browser and shared by its tabs.
 *
 * Events: "change" when a list may have changed; "scanned" when a request names an offer for the first time;
 * "request", with the request as its detail, when a new one needs an answer.
 */
export class Taps extends EventTarget {
	#app;
	#pin;
	#place;
	#minSeq = "0";
	#loading = new AbortController();
	/** Reports whether the QR code is on screen. The view that shows it sets this. */
	isShowing = () => false;

	/** @param {import("./app.js").App} app with a session of the pin @param {import("./pin.js").SoftwarePin} pin */
	constructor(app, pin) {
		super();
		this.#app = app;
		this.#pin = pin;
		this.#place = ["taps", pin.id];
		app.addEventListener("ended", () => void change(async c => { // names do not outlast the session
			if (await c.get(this.#place)) await this.#edit(c, state => Object.assign(state, { received: [], sent: [] }));
		}));
	}

	/** The id of the phone pin. */
	get pin() {
		return this.#pin.id;
	}

	/** @returns {Promise<State>} */
	async state() {
		return await get(this.#place) ?? change(c => this.#edit(c, state => state));
	}

	/** Creates an offer, without the network. @param {boolean} shared whether it is for a link instead of the screen @returns {Promise<Offer>} */
	async offer(shared) {
		return { pin: this.#pin.id, nonce: await issueNonce((await this.state()).secret, shared) };
	}

	/** Returns the name of an offer's issuer, and how they relate to this wearer. @param {string} pin @param {AbortSignal} [signal] */
	preview(pin, signal) {
		return this.#app.call("QRService/PreviewTap", { pin }, { signal });
	}

	/** Signs and queues the first half of a tap, once per offer. @param {Offer} offer @param {string} name of its issuer, if known */
	async connect(offer, name) {
		const { nonce } = await this.offer(true); // if this half expires before it is accepted, the answer comes back as a request
		await this.#sign({ peer: offer.pin, nonce, peerNonce: offer.nonce }, state => {
			if (state.sent.some(sent => sent.nonce === offer.nonce)) return false;
			state.sent = [{ ...offer, name, sentMs: Date.now() }, ...state.sent.filter(sent => sent.pin !== offer.pin)];
			return true;
		});
	}

	/** Signs and queues the second half of a tap, once per request. @param {Received} request */
	accept(request) {
		return this.#sign({ peer: request.pin, nonce: request.peerNonce, peerNonce: request.nonce }, state => this.#close(state, request));
	}

	/** Hides a request on this device. Its author is not told. @param {Received} request */
	ignore(request) {
		return this.#update(state => this.#close(state, request));
	}

	/** Removes a sent request from the list. The other person can still accept it. @param {Sent} sent */
	dismiss(sent) {
		return this.#update(state => { state.sent = state.sent.filter(other => other.nonce !== sent.nonce); });
	}

	/** Blocks the other person of a request, which needs the network. @param {Received | Sent} request */
	async block(request) {
		const { wearer } = "wearer" in request ? request : await this.preview(request.pin);
		const { lastBlock } = await this.#app.call("GetPair", { wearer });
		await this.#app.call("Block", { wearer, after: lastBlock, counter: await this.#pin.counter() });
		await ("wearer" in request ? this.ignore(request) : this.dismiss(request));
	}

	/**
	 * Keeps both lists current until the signal aborts. Returns a function to call with every face on the stream of this pin's app.
	 * @param {AbortSignal} signal @param {(error: unknown) => void} report
	 */
	follow(signal, report) {
		let seq = 0n, friends = -1;
		/** @type {Promise<unknown> | undefined} */
		let loading;
		const load = (/** @type {string | undefined} */ minSeq) => { loading = Promise.all([this.loadReceived(minSeq), this.#checkSent()]).catch(report); };
		// A new friendship can only remove requests, so an empty list needs no call.
		const befriended = async (/** @type {string} */ minSeq) => {
			const awaited = loading;
			this.#minSeq = minSeq;
			await awaited;
			const { received } = await this.state();
			if (signal.aborted || loading !== awaited) return; // a later load reflects the friendship
			if (received.length > 0) load(minSeq);
			else await this.#checkSent();
		};
		this.#app.addEventListener("watching", () => { [seq, friends] = [0n, -1]; }, { signal });
		const recheck = setInterval(async () => { // withdrawn and expired requests change no face
			const { received, sent } = await this.state();
			if (!document.hidden && received.length + sent.length > 0) load(undefined);
		}, recheckMs);
		signal.addEventListener("abort", () => {
			clearInterval(recheck);
			this.#loading.abort();
		});
		return (/** @type {import("./api.js").Message} */ face) => {
			const latest = BigInt(face.tapRequestSeq ?? 0);
			const minSeq = String(latest > BigInt(face.seq) ? latest : face.seq);
			if (latest > seq || friends < 0 || face.friends < friends) load(minSeq);
			else if (face.friends > friends) befriended(minSeq).catch(report);
			[seq, friends] = [latest, face.friends];
		};
	}

	/**
	 * Fetches the received requests, retrying while offline, and accepts those that need no confirmation. A later call replaces it.
	 * @param {string} [minSeq] a log sequence that the list must reflect; omit it to keep the previous one
	 */
	async loadReceived(minSeq = this.#minSeq) {
		this.#minSeq = minSeq;
		this.#loading.abort();
		const { signal } = this.#loading = new AbortController();
		try {
			const requests = await persist(() => this.#fetch(minSeq, signal), { signal });
			await navigator.locks.request(`pinfold taps ${this.#pin.id}`, () => signal.aborted || this.#receive(requests));
		} catch (error) {
			if (!signal.aborted) throw error;
		}
	}

	/** Removes the sent requests that became friendships or are too old, and fills in names. Offline it changes nothing. */
	async #checkSent() {
		for (const sent of (await this.state()).sent) {
			const preview = await this.preview(sent.pin).catch(error => ({ name: sent.name, relation: error.reason === "UNKNOWN_PEER" ? "gone" : "" }));
			const done = ["RELATION_FRIEND", "RELATION_BLOCKED", "RELATION_SELF", "gone"].includes(preview.relation);
			if (done || Date.now() - sent.sentMs > sentListedMs) await this.dismiss(sent);
			else if (preview.name !== sent.name) await this.#update(state => Object.assign(state.sent.find(other => other.nonce === sent.nonce) ?? {}, { name: preview.name }));
		}
	}

	/** @param {string} minSeq @param {AbortSignal} signal @returns {Promise<Received[]>} newest first */
	async #fetch(minSeq, signal) {
		const requests = [];
		let pageToken = "";
		do {
			const page = await this.#app.call("QRService/ListTapRequests", { minSeq, pageToken, pageSize: 500 }, { signal });
			for (const { pin, nonce, peerNonce, wearer, name, organisation, formerFriend } of page.requests) {
				requests.push({ pin, nonce: toHex(fromBase64(nonce)), peerNonce: toHex(fromBase64(peerNonce)), wearer, name, organisation, formerFriend });
			}
			pageToken = page.nextPageToken;
		} while (pageToken);
		return requests;
	}

	/** @param {Received[]} requests newest first */
	async #receive(requests) {
		const before = await this.state(), used = new Set(before.used);
		/** @type {Received[]} */
		const waiting = [];
		for (const request of requests.toReversed()) {
			const issued = await verifyNonce(before.secret, request.peerNonce);
			if (!issued || before.answered.includes(requestID(request))) continue;
			const first = !used.has(request.peerNonce), fresh = issued.ageMs >= 0 && issued.ageMs < autoAcceptMs;
			used.add(request.peerNonce);
			if (first && fresh && !issued.shared && !request.formerFriend && this.isShowing()) await this.accept(request);
			else waiting.push(request);
		}
		if (used.size > before.used.length) this.dispatchEvent(new Event("scanned"));
		if (JSON.stringify(waiting) === JSON.stringify(before.received)) return void this.dispatchEvent(new Event("change")); // another tab may have stored it
		await this.#update(state => {
			state.used = remember(state.used, waiting.map(request => request.peerNonce));
			state.received = waiting.filter(request => !state.answered.includes(requestID(request)));
		});
		const added = waiting.find(request => !before.received.some(known => requestID(known) === requestID(request)));
		if (added) this.dispatchEvent(new CustomEvent("request", { detail: added }));
	}

	/** Records that a request is answered, and reports whether it was still open. @param {State} state @param {Received} request */
	#close(state, request) {
		const id = requestID(request), open = !state.answered.includes(id);
		state.answered = remember(state.answered, [id]);
		state.used = remember(state.used, [request.peerNonce]);
		state.received = state.received.filter(other => requestID(other) !== id);
		return open;
	}

	/** @param {{ peer: string, nonce: string, peerNonce: string }} tap @param {(state: State) => boolean} record as in SoftwarePin.signTap */
	async #sign(tap, record) {
		await this.#pin.signTap(tap, c => this.#edit(c, record));
		this.dispatchEvent(new Event("change"));
	}

	/** @param {(state: State) => unknown} edit */
	async #update(edit) {
		await change(c => this.#edit(c, edit));
		this.dispatchEvent(new Event("change"));
	}

	/** @template T @param {Change} c @param {(state: State) => T} edit */
	async #edit(c, edit) {
		const state = await c.get(this.#place) ?? { secret: newNonceKey(), used: [], answered: [], received: [], sent: [] };
		const result = edit(state);
		c.put(this.#place, state);
		return result;
	}
}
