/** Edits that the gateway has not confirmed: the card, notes and the background. They are stored first, and any tab can send them. */

import { Refused, sleep } from "../../lib/api.js";
import { change, get } from "../../lib/store.js";
import { serialize } from "./serialize.js";

/**
 * @import { Card, Handle, SetNoteRequest } from "../../lib/messages.js"
 *
 * @typedef {Partial<Omit<Card, "handles">> & { handles: (Omit<Handle, "kind" | "link"> & Partial<Handle>)[] }} Draft a card as the wearer entered it
 * @typedef {{ SetCard: { replaces: string, card: Draft }, "NoteService/SetNote": SetNoteRequest, ChooseBackground: { background: string } }} Requests
 * @typedef {{ reason: string, metadata: Record<string, string> }} Refusal
 * @typedef {{ [M in keyof Requests]: EditOf<M> }[keyof Requests]} Edit
 */

/**
 * @template {keyof Requests} M
 * @typedef {object} EditOf
 * @property {M} method
 * @property {Requests[M]} request
 * @property {string} [key] separates independent edits of one method
 * @property {Refusal} [refused] why the gateway refused it. The edit stays until the wearer corrects or discards it.
 * @property {Requests[M][]} [earlier] the unconfirmed cards that this one replaced. The gateway may have stored one of them.
 */

export const setNote = "NoteService/SetNote";
const callTimeoutMs = 15_000;
/** How long typing must pause before a note is sent. */
const typingPauseMs = 1000;

const idOf = (/** @type {Edit} */ { method, key = "" }) => method + key;
/** @param {Edit | undefined} a @param {Edit} b */
const same = (a, b) => JSON.stringify(a?.request) === JSON.stringify(b.request);

/** Event: "card", with the MyCard as its detail, when this tab has saved the card. */
export class Outbox extends EventTarget {
	/** Whether the last attempt to send failed. */
	#stalled = false;
	/** @type {Map<string, Edit>} */
	#stored = new Map();
	/** Edits that are not in the browser's storage yet. @type {Map<string, Edit>} */
	#unstored = new Map();
	#typing = 0;
	#app;
	#store;
	#signal;
	#place;

	/** @param {import("../../lib/app.js").App} app @param {{ id: string }} pin @param {import("./store.js").Store} store @param {AbortSignal} signal stops sending */
	constructor(app, pin, store, signal) {
		super();
		this.#app = app;
		this.#store = store;
		this.#signal = signal;
		this.#place = (/** @type {string[]} */ ...words) => ["memory", pin.id, ...words];
	}

	/** Reads the edits of all tabs. Note drafts, which release 5f59c00 stored separately, become edits. */
	async load() {
		const drafts = this.#place("seen", "NoteDrafts", "");
		if (await get(drafts)) await change(async c => {
			for (const [wearer, text] of Object.entries(await c.get(drafts) ?? {})) {
				c.put(this.#place("waits", setNote + wearer), { method: setNote, request: { wearer, text }, key: wearer });
			}
			c.delete(drafts);
		});
		await this.#read();
	}

	/** Returns an unconfirmed edit. @template {keyof Requests} M @param {M} method @param {string} [key] */
	get(method, key = "") {
		return /** @type {EditOf<M> | undefined} */ (this.#unstored.get(method + key) ?? this.#stored.get(method + key));
	}

	/** "waiting" means that the edit is safe on this device, but cannot be sent now. @param {keyof Requests} method @param {string} [key] */
	status(method, key = "") {
		const edit = this.get(method, key);
		if (!edit) return "saved";
		if (edit.refused || this.#unstored.has(method + key)) return "unsaved";
		return this.#stalled || !this.#app.online ? "waiting" : "saving";
	}

	/** Stores and sends an edit, which replaces any with the same method and key. @param {Edit} edit @param {boolean} [typing] send it after a pause */
	put(edit, typing = false) {
		const replaced = this.get("SetCard");
		if (edit.method === "SetCard" && replaced) edit.earlier = [...replaced.earlier ?? [], replaced.request];
		this.#unstored.set(idOf(edit), edit);
		this.#write(edit).catch(this.flush); // not queued behind a call, because the page may close
		clearTimeout(this.#typing);
		this.#typing = setTimeout(this.flush, typing ? typingPauseMs : 0);
		this.#store.notify();
	}

	/** Waits until the card is confirmed, refused or waiting, or for five seconds. Returns the refusal, if any. */
	async cardSettled() {
		const settled = new AbortController(), { signal } = settled;
		this.#store.addEventListener("change", () => {
			if (this.get("SetCard")?.refused || ["saved", "waiting"].includes(this.status("SetCard"))) settled.abort();
		}, { signal });
		await sleep(5_000, signal);
		settled.abort();
		return this.get("SetCard")?.refused;
	}

	/** Drops a card that the gateway refused. */
	async discardCard() {
		const edit = this.get("SetCard");
		if (edit) await this.#replace(edit, undefined);
	}

	/** Sends every edit, and retries until each is confirmed or refused. */
	flush = serialize(async () => {
		if (this.#signal.aborted || !this.#app.wearer) return;
		for (const edit of this.#unstored.values()) await this.#write(edit);
		await this.#read();
		/** @type {unknown} */
		let failure;
		for (const id of Array.from(this.#stored.keys())) {
			const edit = this.#stored.get(id);
			if (edit && !edit.refused) await this.#send(edit).catch(error => { failure = error; });
			if (failure && !this.#app.online) break;
		}
		this.#stalled = !!failure;
		this.#store.notify();
		if (failure) throw failure;
	});

	async #read() {
		const edits = /** @type {Edit[]} */ (await change(c => c.list(this.#place("waits"))));
		this.#stored = new Map(edits.map(edit => [idOf(edit), edit]));
		this.#store.notify();
	}

	/** @param {Edit} edit */
	async #write(edit) {
		const id = idOf(edit), isLatest = () => this.#unstored.get(id) === edit;
		await change(c => { if (this.#app.wearer && isLatest()) c.put(this.#place("waits", id), edit); });
		if (!isLatest()) return;
		this.#unstored.delete(id);
		this.#stored.set(id, edit);
		this.#store.notify();
	}

	/** @param {Edit} edit */
	async #send(edit) {
		/** @type {Edit | undefined} */
		let next = edit;
		try {
			await this.#call(edit);
			next = undefined;
		} catch (error) {
			if (!(error instanceof Refused) || error.passes || ["unauthenticated", "internal", "unknown", "canceled"].includes(error.code)) throw error;
			next = await this.#afterRefusal(edit, error);
		} finally {
			await this.#replace(edit, next);
		}
		if (next && !next.refused) this.flush();
	}

	/** Makes an edit's call, and applies the result to the store unless the stream was faster. @param {Edit} edit */
	async #call({ method, request }) {
		const store = this.#store, options = { signal: AbortSignal.timeout(callTimeoutMs) };
		if (method === "SetCard") {
			const card = await this.#app.call(method, request, options);
			if (Number(card.version) > Number(store.state.card?.version ?? 0)) store.set({ card });
			this.dispatchEvent(new CustomEvent("card", { detail: card }));
		} else if (method === setNote) {
			const before = store.friends.find(friend => friend.wearer === request.wearer);
			const { text } = await this.#app.call(method, request, options);
			if (before && before.privateNote !== text && store.friends.includes(before)) {
				store.setFriends(store.friends.map(friend => friend === before ? { ...friend, privateNote: text } : friend));
			}
		} else {
			const { awards } = store.state;
			await this.#app.call(method, request, options);
			if (awards && awards === store.state.awards) store.set({ awards: { ...awards, chosen: request.background, topicVersion: undefined } });
		}
	}

	/** Returns what remains of a refused edit. @param {Edit} edit @param {Refusal} refusal @returns {Promise<Edit | undefined>} */
	async #afterRefusal(edit, { reason, metadata }) {
		if (edit.method === "ChooseBackground" || reason === "NOT_FRIENDS") return undefined;
		if (edit.method === "SetCard" && reason === "STALE") {
			// The conflict may be with an own card whose response was lost. Repeating that call succeeds only if it is.
			for (const earlier of edit.earlier?.filter(({ replaces }) => Number(replaces) + 1 === Number(metadata.version)) ?? []) {
				try {
					await this.#call({ method: "SetCard", request: earlier });
					return { ...edit, request: { ...edit.request, replaces: metadata.version } };
				} catch (error) {
					if (!(error instanceof Refused) || error.passes) throw error;
				}
			}
		}
		return { ...edit, refused: { reason, metadata } };
	}

	/**
	 * Replaces or removes an edit after an attempt to send it, unless it has a successor.
	 * If another tab has already sent that successor, this tab was suspended and may have overwritten it, so it is sent again.
	 * Cards do not need this, because they have versions.
	 * @param {Edit} edit @param {Edit | undefined} next
	 */
	async #replace(edit, next) {
		const waiting = this.#place("waits", idOf(edit)), lastSent = this.#place("sent", idOf(edit));
		const requeued = await change(async c => {
			const [current, request] = await Promise.all([c.get(waiting), c.get(lastSent)]);
			if (!current && request && !same({ ...edit, request }, edit)) {
				c.put(waiting, { ...edit, request });
				return true;
			}
			if (next === edit || !same(current, edit)) return false;
			if (next) c.put(waiting, next);
			else c.delete(waiting);
			if (!next && edit.method !== "SetCard") c.put(lastSent, edit.request);
			return false;
		});
		if (requeued) this.flush();
		await this.#read();
	}
}
