/** QR taps of one phone pin: its offers, the requests that it sent and those that it received. See docs/reference/qr-taps.md. */

import { fromBase64, toHex } from "../../lib/bytes.js";
import { issueNonce, newNonceKey, verifyNonce } from "../../lib/offer.js";
import { change, get } from "../../lib/store.js";
import { Scans, consentMs } from "./scans.js";
import { serialize } from "./serialize.js";

/**
 * @import { Offer } from "../../lib/offer.js"
 * @import { Change } from "../../lib/store.js"
 * @import { Scan } from "./scans.js"
 *
 * Another person's half that names this pin. Its peerNonce is the nonce of this pin's offer, or the gateway's for a badge.
 * @typedef {{ pin: string, nonce: string, peerNonce: string, wearer: string, name: string, organisation: string, formerFriend: boolean, badge?: boolean }} Received
 *
 * An offer that this pin has signed a half for. The name may come from the link, so it is untrusted. The wearer is unknown after an offline scan.
 * @typedef {Offer & { name: string, sentMs: number, wearer?: string }} Sent
 *
 * @typedef {object} State
 * @property {Uint8Array} secret authenticates this pin's nonces
 * @property {string[]} used this pin's nonces that a request has named
 * @property {string[]} answered ids of the requests that were accepted or ignored
 * @property {Received[]} received the requests that need a press, oldest first, so that a new one moves no button
 * @property {Sent[]} sent
 * @property {{ sinceMs: number, accepted: string[] }} [group] when group mode was turned on, and the wearers accepted since
 * @property {boolean} [named] whether the wearer has agreed to put their name in their link
 */

/** How long the screen shows one offer. */
export const rotateEveryMs = 30_000;
/** Outside group mode, a request is accepted automatically only if its offer is younger than this. */
const autoAcceptMs = 120_000;
const groupMs = 15 * 60_000;
/** The length limit of State.used and State.answered. */
const historyLength = 2000;

/** @param {Received} request */
export const requestID = ({ pin, nonce, peerNonce }) => pin + nonce + peerNonce;

/** @param {string[]} list @param {string[]} items */
const remember = (list, items) => Array.from(new Set([...list, ...items])).slice(-historyLength);

/** The requests that answer one of this pin's offers. @param {Received[]} requests */
const byCode = requests => requests.filter(request => !request.badge);

/** @returns {State} */
const newState = () => ({ secret: newNonceKey(), used: [], answered: [], received: [], sent: [] });

/** Records that requests are answered, and reports which were still open. @param {State} state @param {Received[]} requests */
function close(state, requests) {
	const ids = requests.map(requestID), answered = new Set(state.answered), closing = new Set(ids);
	state.answered = remember(state.answered, ids);
	state.used = remember(state.used, byCode(requests).map(request => request.peerNonce));
	state.received = state.received.filter(request => !closing.has(requestID(request)));
	return ids.map(id => !answered.has(id));
}

/** The state is stored in the browser and shared by its tabs. */
export class Taps {
	/** As this tab last read it. */
	state = newState();
	/** Reports whether the QR code is on screen. The view that shows it sets this. */
	isShowing = () => false;
	/** The nonces of the sent requests that this page has looked up. @type {Set<string>} */
	#previewed = new Set();
	#app;
	#pin;
	#store;
	#place;

	/** @param {import("../../lib/app.js").App} app with a session of the pin @param {import("../../lib/pin.js").SoftwarePin} pin @param {import("./store.js").Store} store */
	constructor(app, pin, store) {
		this.#app = app;
		this.#pin = pin;
		this.#store = store;
		this.#place = ["taps", pin.id];
		/** The requests that were sent by scanning a badge. */
		this.scans = new Scans(app, pin, store, this);
		app.addEventListener("ended", serialize(() => change(async c => { // names do not outlast the session
			if (await c.get(this.#place)) await this.#edit(c, state => Object.assign(state, { received: [], sent: [], group: undefined }));
		})));
	}

	/** The id of the phone pin. */
	get pin() {
		return this.#pin.id;
	}

	/** The sent requests that have not expired. */
	get sent() {
		return this.state.sent.filter(sent => Date.now() - sent.sentMs < consentMs);
	}

	/** Group mode, while it is on. */
	get group() {
		const { group } = this.state, leftMs = (group?.sinceMs ?? 0) + groupMs - Date.now();
		return group && leftMs > 0 && leftMs <= groupMs ? { ...group, leftMs } : undefined;
	}

	/** Reads the stored state. Call it before anything else. */
	async load() {
		await this.scans.load();
		this.state = await get(this.#place) ?? await change(c => this.#edit(c, state => state));
		this.#store.notify();
	}

	/** Creates an offer, without the network. @param {boolean} shared whether it is for a link instead of the screen @returns {Promise<Offer>} */
	async offer(shared) {
		return { pin: this.#pin.id, nonce: await issueNonce(this.state.secret, shared) };
	}

	/** Returns the name of an offer's issuer, and how they relate to this wearer. @param {string} pin @param {AbortSignal} [signal] */
	preview(pin, signal) {
		return this.#app.call("QRService/PreviewTap", { pin }, { signal });
	}

	/** Signs and queues the first half of a tap, once per offer. @param {Offer} offer @param {string} name of its issuer @param {string} [wearer] from the preview */
	async connect(offer, name, wearer) {
		const { nonce } = await this.offer(true); // if this half expires before it is accepted, the answer comes back as a request
		if (wearer) this.#previewed.add(offer.nonce);
		await this.#pin.signTap({ peer: offer.pin, nonce, peerNonce: offer.nonce }, c => this.#edit(c, state => {
			if (state.sent.some(sent => sent.nonce === offer.nonce && Date.now() - sent.sentMs < consentMs)) return false;
			state.sent = [{ ...offer, name, wearer, sentMs: Date.now() }, ...state.sent.filter(sent => sent.pin !== offer.pin)];
			return true;
		}));
		this.review();
	}

	/** Signs and queues the second half of each tap, once per request. @param {Received[]} requests */
	async accept(requests) {
		const halves = requests.map(request => ({ peer: request.pin, nonce: request.peerNonce, peerNonce: request.nonce }));
		await this.#pin.signTaps(halves, c => this.#edit(c, state => {
			if (state.group) state.group.accepted = remember(state.group.accepted, byCode(requests).map(request => request.wearer));
			return close(state, requests);
		}));
		await this.load();
	}

	/** Hides a request on this device. Its author is not told. @param {Received} request */
	ignore(request) {
		return this.#update(state => close(state, [request]));
	}

	/** Removes sent requests from the list, which ends their consent. The other people can still accept them. @param {...Sent} requests */
	dismiss(...requests) {
		return this.#update(state => { state.sent = state.sent.filter(sent => !requests.some(({ nonce }) => nonce === sent.nonce)); });
	}

	/** Blocks the other person of a request, which needs the network. @param {Received | Sent | Scan} request a scan must have a wearer */
	async block(request) {
		const wearer = request.wearer ?? (await this.preview(/** @type {Sent} */ (request).pin)).wearer;
		const { lastBlock } = await this.#app.call("GetPair", { wearer });
		await this.#app.call("Block", { wearer, after: lastBlock, counter: await this.#pin.counter() });
		await this.remove(request);
	}

	/** Removes a request of any kind from its list. @param {Received | Sent | Scan} request */
	remove(request) {
		return "signed" in request ? this.scans.dismiss(request) : "sentMs" in request ? this.dismiss(request) : this.ignore(request);
	}

	/** @param {boolean} on */
	async setGroup(on) {
		await this.#update(state => { state.group = on ? { sinceMs: Date.now(), accepted: [] } : undefined; });
		this.review();
	}

	/** Records whether the wearer's link may contain their name. @param {boolean | undefined} named undefined = not decided */
	setNamed(named) {
		return this.#update(state => { state.named = named; });
	}

	/** Updates both lists from the store, and accepts the requests that need no press. */
	review = serialize(async () => {
		if (!this.#app.wearer) return;
		await this.load();
		const { requests, account } = this.#store.state;
		const settled = new Set([...this.#store.friends, ...account?.blocked ?? []].map(({ wearer }) => wearer)), current = this.sent;
		const suspended = this.#store.restriction === "suspended"; // the gateway may have refused a sent half, so it must be possible to sign again
		const finished = this.state.sent.filter(sent => suspended || settled.has(sent.wearer ?? "") || !current.includes(sent));
		if (finished.length > 0) await this.dismiss(...finished);
		await this.scans.prune(settled, suspended);
		if (requests) await this.#receive(suspended ? [] : requests.requests);
		this.#previewSent();
	});

	/** @param {import("../../lib/messages.js").TapRequest[]} requests oldest first */
	async #receive(requests) {
		const used = new Set(this.state.used), answered = new Set(this.state.answered);
		const open = requests.map(({ pin, nonce, peerNonce, wearer, name, organisation, formerFriend, badge }) =>
			({ pin, nonce: toHex(fromBase64(nonce)), peerNonce: toHex(fromBase64(peerNonce)), wearer, name, organisation, formerFriend, ...badge && { badge } }))
			.filter(request => !answered.has(requestID(request)));
		const offers = await Promise.all(open.map(request => verifyNonce(this.state.secret, request.peerNonce)));
		const agreed = /** @type {Received[]} */ ([]), waiting = /** @type {Received[]} */ ([]);
		for (const [i, request] of open.entries()) {
			const offer = offers[i];
			if (!offer && !request.badge) continue;
			(this.#hasConsent(request, request.badge ? undefined : offer, !used.has(request.peerNonce)) ? agreed : waiting).push(request);
			used.add(request.peerNonce);
		}
		if (agreed.length > 0) await this.accept(agreed);
		if (document.hidden) return; // it has no stream, so the visible tab's list is newer
		if (!this.#app.wearer || JSON.stringify(waiting) === JSON.stringify(this.state.received)) return;
		await this.#update(state => {
			state.used = remember(state.used, byCode(waiting).map(request => request.peerNonce));
			state.received = waiting.filter(request => !state.answered.includes(requestID(request)));
		});
	}

	/**
	 * Reports whether the wearer has already agreed to a request.
	 * @param {Received} request @param {{ ageMs: number, shared: boolean } | undefined} offer that it answers, unless it is from a badge
	 * @param {boolean} first whether no earlier request used the offer
	 */
	#hasConsent({ pin, wearer, formerFriend }, offer, first) {
		if (formerFriend) return false;
		if (this.sent.some(sent => sent.pin === pin || sent.wearer === wearer) || this.scans.hasAsked(wearer)) return true;
		if (!offer || offer.shared || offer.ageMs < 0) return false; // a badge can be photographed unnoticed
		const { group } = this, { ageMs } = offer;
		if (group && ageMs <= Date.now() - group.sinceMs + 2 * rotateEveryMs) return true; // including the code that was on screen at the start
		return first && ageMs < autoAcceptMs && this.isShowing();
	}

	/** Finds out to whom each request was sent, once per page, and removes those that cannot be answered. */
	#previewSent = serialize(async () => {
		for (const sent of this.sent) {
			if (this.#previewed.has(sent.nonce) || !this.#app.online || !this.#app.wearer) continue;
			const { relation, wearer = sent.wearer, name = "", nameless } = await this.preview(sent.pin).catch(error => {
				if (error.passes) throw error;
				return { relation: error.reason, wearer: undefined, name: undefined, nameless: false };
			});
			if (["RELATION_FRIEND", "RELATION_BLOCKED", "RELATION_SELF", "UNKNOWN_PEER"].includes(relation)) await this.dismiss(sent);
			else await this.#update(state => Object.assign(state.sent.find(other => other.nonce === sent.nonce) ?? {}, { wearer, name: name || (nameless ? "" : sent.name) }));
			this.#previewed.add(sent.nonce);
			this.review();
		}
	});

	/** @param {(state: State) => unknown} edit */
	async #update(edit) {
		await change(c => this.#edit(c, edit));
		await this.load();
	}

	/** @template T @param {Change} c @param {(state: State) => T} edit */
	async #edit(c, edit) {
		const state = await c.get(this.#place) ?? newState();
		const result = edit(state);
		c.put(this.#place, state);
		return result;
	}
}
