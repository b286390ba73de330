/** A scanned code or badge while the Connect screen shows it, and the gateway's description of its owner. */

import { persist, sleep } from "../../lib/api.js";
import { parseBadge } from "../../lib/badge.js";
import { nameInLink, parseOffer } from "../../lib/offer.js";
import { redraw } from "../../lib/ui/draw.js";
import { Resource } from "../../lib/ui/resource.js";
import { releaseOffer } from "./address.js";
import { claimBadge } from "./badges.js";
import { scannedID } from "./scans.js";

/**
 * @import { PreviewTapResponse, ResolveBadgeResponse } from "../../lib/messages.js"
 * @import { Taps } from "./taps.js"
 * @import { Visit } from "./visit.js"
 * @typedef {Partial<ResolveBadgeResponse & PreviewTapResponse>} Preview
 * @typedef {{ preview?: Preview, refusal?: string }} Outcome
 */

/** How long Connect waits for the other person's phone to accept. */
const answerWaitMs = 700;
/** How long the screen waits for the gateway, before it offers Connect for a badge that may be blank, or shows the name in a link. */
const resolveWaitMs = 2_000;

/** @param {unknown} error */
const reasonOf = error => /** @type {{ reason?: string }} */ (error).reason ?? "";

export class Lookup {
	#visit;
	/** @type {Resource<Outcome>} */
	#outcome;
	/** The refusal to show while a call is slow or is being retried. @type {string | undefined} */
	#delay;
	#following = new Resource(() => releaseOffer(this.link));

	/** Asks the gateway who was scanned. Connect also works without a response. @param {Visit} visit @param {string} link @param {AbortSignal} signal */
	constructor(visit, link, signal) {
		const { taps } = visit;
		this.#visit = visit;
		this.link = link;
		this.offer = parseOffer(link);
		this.badge = parseBadge(link);
		/** The scannedID, or "" if the link is corrupt. */
		this.id = this.offer || this.badge ? scannedID(this.offer ?? { badge: this.badge }) : "";
		this.#outcome = new Resource(async () => taps && this.id ? this.#load(taps, signal) : {});
		void this.#outcome.refresh();
		void this.#following.refresh();
	}

	/** The gateway's description of the person. @returns {Preview} */
	get preview() {
		return this.#outcome.value?.preview ?? {};
	}

	/** Why there is no description: the reason of an error, "" without a connection, or undefined during the call. */
	get refusal() {
		return this.#outcome.value ? this.#outcome.value.refusal : this.#delay;
	}

	/** The other offers that were scanned before joining. */
	get following() {
		return this.#following.value ?? [];
	}

	/** The gateway decides which name is shown. Without its response, or if it knows no public name, the link's is. */
	get name() {
		return this.preview.name || (this.preview.nameless ? "" : nameInLink(this.link));
	}

	/** The friend who was scanned. Without the gateway's response, it is known only from an earlier meeting. */
	get friend() {
		const { store, taps } = this.#visit;
		const { relation } = this.preview;
		const wearer = relation ? relation === "RELATION_FRIEND" && this.preview.wearer : !this.refusal && taps?.owners[this.id];
		return store.friends.find(friend => friend.wearer === wearer);
	}

	/** Sends the request, and waits briefly for the friend to arrive. @param {Preview} preview as the screen showed it */
	async connect(preview) {
		const { app, store, taps } = this.#visit;
		const done = new AbortController();
		store.set({ met: { wearers: [], atMs: 0, ...store.state.met, scanned: { id: this.id, atMs: Date.now() } } });
		store.addEventListener("change", () => {
			if (!store.state.met?.scanned) done.abort();
		}, { signal: done.signal });
		if (this.offer) await taps?.connect(this.offer, nameInLink(this.link), preview);
		if (this.badge) await taps?.scans.connect(this.badge, preview.state && /** @type {ResolveBadgeResponse} */ (preview));
		if (app.online) await sleep(answerWaitMs, done.signal);
		done.abort();
	}

	/** Makes the blank badge the wearer's own. */
	async claim() {
		await this.#outcome.save(() => this.#claim(), outcome => outcome);
	}

	/** @returns {Promise<Outcome>} */
	async #claim() {
		try {
			await claimBadge(this.#visit, this.badge ?? "");
			return { preview: { relation: "RELATION_SELF" } };
		} catch (error) {
			if (!["BADGE_TAKEN", "TOO_MANY_BADGES", "UNKNOWN_BADGE"].includes(reasonOf(error))) throw error;
			return { refusal: reasonOf(error) };
		}
	}

	/** @param {Taps} taps @param {AbortSignal} signal @returns {Promise<Outcome>} */
	async #load(taps, signal) {
		const { offer, badge } = this;
		const failed = (/** @type {unknown} */ error) => this.#showDelay(reasonOf(error));
		const slow = setTimeout(() => this.#showDelay(this.#delay ?? ""), resolveWaitMs);
		try {
			const preview = badge
				? await persist(() => taps.scans.resolve(badge, signal), { signal, failed })
				: await taps.preview(offer?.pin ?? "", signal);
			if (preview.relation === "RELATION_FRIEND" && preview.wearer) taps.remember({ [this.id]: preview.wearer }).catch(console.warn);
			return { preview };
		} catch (error) {
			return { refusal: reasonOf(error) };
		} finally {
			clearTimeout(slow);
		}
	}

	/** @param {string} reason */
	#showDelay(reason) {
		this.#delay = reason;
		redraw();
	}
}
