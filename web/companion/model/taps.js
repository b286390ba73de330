/** QR taps of one phone pin: its offers, the requests that it sent and those that it received. See docs/reference/qr-taps.md. */

import { Refused } from "../../lib/api.js";
import { fromBase64, fromHex, toBase64, toHex } from "../../lib/bytes.js";
import { issueNonce, newNonceKey, verifyNonce } from "../../lib/offer.js";
import { change } from "../../lib/store.js";
import { Scans, callTimeoutMs, isOpen, scannedID } from "./scans.js";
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
 * It is stored until the request ends and the gateway lists it. The other fields are those of a Scan.
 * @typedef {Offer & Pick<Scan, "sentMs" | "firstMs" | "wearer" | "organisation" | "former" | "failed"> & { name: string, linkName?: string }} Sent
 *
 * @typedef {Partial<import("../../lib/messages.js").PreviewTapResponse>} Preview
 *
 * @typedef {object} State
 * @property {Uint8Array} secret authenticates this pin's nonces
 * @property {string[]} used this pin's nonces that a request has named
 * @property {string[]} answered ids of the requests that were accepted or ignored
 * @property {Received[]} received the requests that need a press, oldest first, so that a new one moves no button
 * @property {Sent[]} sent
 * @property {{ sinceMs: number, accepted: string[] }} [group] when group mode was turned on, and the wearers accepted since
 * @property {boolean} [named] whether the wearer has agreed to put their name in their link
 * @property {"pending" | "saved"} [namedSync] whether named is a change that the card lacks, or the card's value. See naming.js.
 * @property {{ named: boolean, version: number }} [namedIn] the card's value and version when named was last equal to it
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

/** @param {(Received | Sent | Scan)[]} requests */
const ownersOf = requests => Object.fromEntries(requests.flatMap(request => request.wearer ? [[scannedID(request), request.wearer]] : []));

/** What a preview changes in a sent request. A withdrawn name is not kept. @param {string} linkName @param {Preview} preview */
const described = (linkName, { wearer, name, organisation, nameless }) =>
	({ wearer, organisation, linkName: nameless ? "" : linkName, name: name || (nameless ? "" : linkName) });

/** @param {Preview} preview */
const isFormer = ({ relation }) => relation === "RELATION_FORMER_FRIEND";

/** @returns {State} */
export const newState = () => ({ secret: newNonceKey(), used: [], answered: [], received: [], sent: [] });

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
	/** The wearer behind each scannedID that this device has resolved, as this tab last read it. @type {Record<string, string>} */
	owners = {};
	/** Reports whether the QR code is on screen. The view that shows it sets this. */
	isShowing = () => false;
	/** The nonces of the sent requests that this page has looked up. @type {Set<string>} */
	#previewed = new Set();
	#app;
	#pin;
	#store;
	#outbox;
	#place;
	#ownersPlace;

	/**
	 * @param {import("../../lib/app.js").App} app with a session of the pin @param {import("../../lib/pin.js").SoftwarePin} pin
	 * @param {import("./store.js").Store} store @param {import("./outbox.js").Outbox} [outbox] has the notes about scanned people
	 */
	constructor(app, pin, store, outbox) {
		this.#app = app;
		this.#pin = pin;
		this.#store = store;
		this.#outbox = outbox;
		this.#place = ["taps", pin.id];
		this.#ownersPlace = ["memory", pin.id, "owners"];
		/** The requests that were sent by scanning a badge. */
		this.scans = new Scans(app, pin, store, this);
		app.addEventListener("ended", serialize(() => change(async c => { // names do not outlast the session
			if ((await c.get(["app", pin.id]))?.session) return; // another tab has signed in again
			if (await c.get(this.#place)) await this.#edit(c, state => Object.assign(state, { received: [], sent: [], group: undefined }));
		})));
	}

	/** The id of the phone pin. */
	get pin() {
		return this.#pin.id;
	}

	/** The sent requests that have not expired. */
	get sent() {
		return this.state.sent.filter(isOpen);
	}

	/** Group mode, while it is on. */
	get group() {
		const { group } = this.state, leftMs = (group?.sinceMs ?? 0) + groupMs - Date.now();
		return group && leftMs > 0 && leftMs <= groupMs ? { ...group, leftMs } : undefined;
	}

	/** Reads the stored state. Call it before anything else. */
	async load() {
		await this.scans.load();
		const [state, owners = {}] = await change(c => Promise.all([c.get(this.#place), c.get(this.#ownersPlace)]));
		this.owners = owners;
		this.state = state ?? await change(c => this.#edit(c, state => state));
		this.#store.notify();
	}

	/** Records whose codes and badges these are. Notes then follow, and a friend is recognised offline. @param {Record<string, string>} owners */
	async remember(owners) {
		if (Object.entries(owners).every(([id, wearer]) => this.owners[id] === wearer)) return;
		this.owners = await change(async c => {
			const [stored, app] = await Promise.all([c.get(this.#ownersPlace), c.get(["app", this.#pin.id])]), all = { ...stored, ...owners };
			if (app?.session) c.put(this.#ownersPlace, all); // another tab may have signed out
			return all;
		});
	}

	/** Creates an offer, without the network. @param {boolean} shared whether it is for a link instead of the screen @returns {Promise<Offer>} */
	async offer(shared) {
		return { pin: this.#pin.id, nonce: await issueNonce(this.state.secret, shared) };
	}

	/** Reports whether a request has named an offer. It also checks the stream's list, because storing a request can take long. @param {Offer} offer */
	isUsed({ nonce }) {
		const encoded = toBase64(fromHex(nonce));
		return this.state.used.includes(nonce) || !!this.#store.state.requests?.requests.some(request => request.peerNonce === encoded);
	}

	/** Returns the name of an offer's issuer, and how they relate to this wearer. @param {string} pin @param {AbortSignal} [signal] */
	preview(pin, signal) {
		return this.#app.call("QRService/PreviewTap", { pin }, { signal });
	}

	/**
	 * Signs and queues the first half of a tap. It signs for the same offer again only after that request has expired.
	 * @param {Offer} offer @param {string} linkName the name in its link @param {Preview} [preview]
	 */
	async connect(offer, linkName, preview) {
		const { nonce } = await this.offer(true); // if this half expires before it is accepted, the answer comes back as a request
		if (preview?.wearer) this.#previewed.add(offer.nonce);
		else this.#previewed.delete(offer.nonce);
		await this.#pin.signTap({ peer: offer.pin, nonce, peerNonce: offer.nonce }, c => this.#edit(c, state => {
			const earlier = state.sent.find(sent => sent.pin === offer.pin), firstMs = earlier?.firstMs ?? earlier?.sentMs;
			if (earlier?.nonce === offer.nonce && isOpen(earlier)) return false;
			const person = preview?.wearer ? described(linkName, preview) : { linkName, name: linkName || (earlier?.name ?? "") };
			const former = preview?.wearer ? isFormer(preview) : undefined;
			state.sent = [{ ...earlier, ...offer, ...person, sentMs: Date.now(), firstMs, former, failed: undefined }, ...state.sent.filter(sent => sent !== earlier)];
			return true;
		}));
		await this.load();
		this.review();
	}

	/** Signs and queues the second half of each tap, once per request. @param {Received[]} requests */
	async accept(requests) {
		const halves = requests.map(request => ({ peer: request.pin, nonce: request.peerNonce, peerNonce: request.nonce }));
		await this.#pin.signTaps(halves, c => this.#edit(c, state => {
			if (state.group) state.group.accepted = remember(state.group.accepted, byCode(requests).map(request => request.wearer));
			return close(state, requests);
		}));
		await this.remember(ownersOf(requests));
		await this.load();
	}

	/** Hides a request on this device. Its author is not told. @param {Received} request */
	ignore(request) {
		return this.#update(state => close(state, [request]));
	}

	/**
	 * Removes sent requests from the list, which ends their consent. The other people can still accept them.
	 * A request that has been sent again since then stays.
	 * @param {...Sent} requests
	 */
	dismiss(...requests) {
		return this.#update(state => { state.sent = state.sent.filter(sent => !requests.some(({ nonce, sentMs }) => nonce === sent.nonce && sentMs === sent.sentMs)); });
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

	/** Deletes a name that its owner has withdrawn. @param {Sent | Scan} request */
	forgetName(request) {
		if ("signed" in request) return this.scans.forgetName(request);
		return this.#update(state => Object.assign(state.sent.find(sent => sent.nonce === request.nonce) ?? {}, { name: "", linkName: "", organisation: "" }));
	}

	/** @param {boolean} on */
	async setGroup(on) {
		await this.#update(state => { state.group = on ? { sinceMs: Date.now(), accepted: [] } : undefined; });
		this.review();
	}

	/** Records whether the wearer's link may contain their name. The other devices follow. @param {boolean} named */
	setNamed(named) {
		return this.#update(state => Object.assign(state, { named, namedSync: "pending" }));
	}

	/** Replaces that choice, unless it has changed meanwhile. @param {import("./naming.js").Choice} before @param {import("./naming.js").Choice} next */
	replaceNamed(before, { named, namedSync, namedIn }) {
		return this.#update(state => state.named === before.named && state.namedSync === before.namedSync && Object.assign(state, { named, namedSync, namedIn }));
	}

	/** Updates both lists from the store, and accepts the requests that need no press. */
	review = serialize(async () => {
		if (!this.#app.wearer) return;
		await this.load();
		const { requests, account } = this.#store.state;
		const settled = new Set([...this.#store.friends, ...account?.blocked ?? []].map(({ wearer }) => wearer));
		const suspended = this.#store.restriction === "suspended"; // the gateway may have refused a sent half, so it must be possible to sign again
		const finished = this.state.sent.filter(sent => settled.has(sent.wearer ?? this.owners[scannedID(sent)]));
		const expires = (/** @type {Sent} */ sent) => !sent.failed && (suspended || !isOpen(sent));
		await this.remember(ownersOf([...this.state.sent, ...this.scans.listed]));
		if (finished.length > 0) await this.dismiss(...finished);
		// Expiry is stored, so that setting the clock back renews no consent.
		if (this.state.sent.some(expires)) await this.#update(state => { for (const sent of state.sent.filter(expires)) sent.failed = "expired"; });
		await this.scans.prune(settled, suspended);
		if (requests) await this.#receive(suspended ? [] : requests.requests);
		this.#previewSent();
		await this.#outbox?.moveNotes(this.owners);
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

	/** Looks up the person of each open request once per page. */
	#previewSent = serialize(async () => {
		for (const sent of this.sent.filter(sent => !this.#previewed.has(sent.nonce))) {
			if (this.#app.online && this.#app.wearer) await this.#lookUp(sent);
		}
	});

	/** Updates a sent request from its preview, and removes it if it cannot be answered. @param {Sent} sent */
	async #lookUp(sent) {
		/** @type {Preview & { refusal?: string }} */
		const preview = await this.preview(sent.pin, AbortSignal.timeout(callTimeoutMs)).catch(error => {
			if (!(error instanceof Refused) || error.passes) throw error;
			return { refusal: error.reason };
		});
		if (preview.wearer) await this.remember({ [scannedID(sent)]: preview.wearer });
		if (preview.relation === "RELATION_BLOCKED" || preview.relation === "RELATION_SELF") await this.dismiss(sent);
		else await this.#update(state => {
			const current = state.sent.find(other => other.nonce === sent.nonce);
			if (!current) return;
			if (current.former === false && isFormer(preview)) state.sent = state.sent.filter(other => other !== current); // the friendship has come and gone
			if (preview.wearer && !isFormer(preview)) current.former = false;
			if (preview.wearer) Object.assign(current, described(current.linkName ?? current.name, preview));
			else if (preview.refusal === "UNKNOWN_PEER") Object.assign(current, { failed: "unknown", name: "", linkName: "", organisation: "" });
		});
		this.#previewed.add(sent.nonce);
		this.review();
	}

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
