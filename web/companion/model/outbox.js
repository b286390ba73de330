/** Edits that the gateway has not confirmed: the card, notes, dismissed scans, the design and the background. They are stored first, and any tab can send them. */

import { Refused, sleep } from "../../lib/api.js";
import { change, get } from "../../lib/store.js";
import { mergeNotes } from "./notes.js";
import { scannedID } from "./scans.js";
import { serialize } from "./serialize.js";
import { isLater } from "./store.js";

/**
 * @import { Card, Design, DismissScanRequest, Handle, SetNoteRequest } from "../../lib/messages.js"
 *
 * @typedef {Partial<Omit<Card, "handles">> & { handles: (Omit<Handle, "kind" | "link"> & Partial<Handle>)[] }} Draft a card as the wearer entered it
 * @typedef {{
 *   SetCard: { replaces: string, card: Draft }, "NoteService/SetNote": Omit<SetNoteRequest, "scan">,
 *   "ScanService/DismissScan": Partial<DismissScanRequest>,
 *   "CollectionService/SetDesign": { design: Partial<Design> }, ChooseBackground: { background: string },
 * }} Requests
 * @typedef {{ reason: string, metadata: Record<string, string> }} Refusal
 * @typedef {{ [M in keyof Requests]: EditOf<M> }[keyof Requests]} Edit
 */

/**
 * @template {keyof Requests} M
 * @typedef {object} EditOf
 * @property {M} method
 * @property {Requests[M]} request
 * @property {string} [key] separates independent edits of one method
 * @property {number} [madeMs] when the wearer made it
 * @property {number} [resends] raising it stops a call in flight from confirming the edit
 * @property {boolean} [wasConfirmed] it is only sent again, in case an older call has overwritten it
 * @property {Refusal} [refused] why the gateway refused it. The edit stays until the wearer corrects or discards it.
 * @property {Requests[M][]} [earlier] the unconfirmed cards that this one replaced. The gateway may have stored one of them.
 * @property {string} [base] the editedPart of the card that this one was edited from
 * @property {string[]} [bases] the notes that this one was edited from. The gateway is expected to have the first.
 * @property {string} [series] is shared by consecutive edits of a note, until the field has seen one confirmed
 * @property {number} [mergedMs] when another note was merged into this one
 */

export const setNote = "NoteService/SetNote", setDesign = "CollectionService/SetDesign", dismissScan = "ScanService/DismissScan";
const callTimeoutMs = 15_000;
/** How long typing must pause before a note is sent. */
const typingPauseMs = 1000;
/** An edit this young has no successor in another tab, so it is stored without reading first. */
const freshMs = 100;
/** How many of the first and of the last unconfirmed drafts of a note are remembered. */
const draftsKept = 4;

const idOf = (/** @type {Edit} */ { method, key = "" }) => method + key;
/** @param {unknown} a @param {unknown} b */
const same = (a, b) => JSON.stringify(a) === JSON.stringify(b);
/** Whether the gateway refused the edit itself. @param {unknown} error @returns {error is Refused} */
export const isFinal = error => error instanceof Refused && !error.passes && !["unauthenticated", "internal", "unknown", "canceled"].includes(error.code);

/** During a rolling upgrade, an older gateway refuses the newer fields of a note. @param {Refused} error */
const needsNewerGateway = ({ message, metadata }) => !metadata.field && /unknown field "(replaces|scan)"/.test(message);

/** What the editor shows of a card. It leaves nameWithCode to naming.js. @param {Partial<Draft>} [card] */
export const editedPart = card => JSON.stringify({ ...card, nameWithCode: undefined });

/** Whether a dismissal covers every press of a scan. @param {Partial<DismissScanRequest> | undefined} dismissal @param {import("../../lib/messages.js").Scan} scan */
const covers = (dismissal, scan) => !!dismissal && scan.pressedMs.every(ms => dismissal.pressedMs?.includes(ms));
/** Whether an older gateway refused a card because of that field. @param {unknown} error */
export const lacksNameWithCode = error => error instanceof Refused && !error.metadata.field && error.message.includes('unknown field "nameWithCode"');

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
	#session;

	/** @param {import("../../lib/app.js").App} app @param {{ id: string }} pin @param {import("./store.js").Store} store @param {AbortSignal} signal stops sending */
	constructor(app, pin, store, signal) {
		super();
		this.#app = app;
		this.#store = store;
		this.#signal = signal;
		this.#session = ["app", pin.id];
		this.#place = (/** @type {string[]} */ ...words) => ["memory", pin.id, ...words];
		let before = store.state;
		store.addEventListener("change", () => {
			const was = before, now = before = store.state;
			if (was.friends === now.friends && was.scans === now.scans) return;
			if (this.notes.some(({ key = "" }) => !same(this.#destination(key, was), this.#destination(key, now)))) this.flush();
		}, { signal });
	}

	/** The gateway's scans that are neither removed nor about to be. */
	get scans() {
		return this.#scansIn(this.#store.state);
	}

	/** @param {import("./store.js").State} state */
	#scansIn({ scans }) {
		return scans?.scans.filter(scan => scan.state !== "SCAN_STATE_REMOVED" && !covers(this.get(dismissScan, scannedID(scan))?.request, scan)) ?? [];
	}

	/** Returns the friendship or the scan that a note belongs to, if the gateway has one. @param {string} key @param {import("./store.js").State} state */
	#destination(key, state = this.#store.state) {
		const friend = state.friends?.friends.find(friend => friend.wearer === key);
		if (friend) return { friendship: friend.friendship };
		const scan = this.#scansIn(state).find(scan => (scan.wearer || scannedID(scan)) === key);
		return scan && { scan: scan.pin || scan.badge };
	}

	/** The unconfirmed notes. A note's key is a wearer, or a scannedID while the wearer is unknown. */
	get notes() {
		return Array.from(new Map([...this.#stored, ...this.#unstored]).values()).filter(edit => edit.method === setNote).filter(edit => !edit.wasConfirmed);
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
		if (this.notes.some(edit => !edit.bases)) await this.#addBases();
	}

	/** Earlier releases stored no bases. Such a note was edited from the one in the stored list of friends. */
	async #addBases() {
		await change(async c => {
			/** @type {[Edit[], import("./store.js").State["friends"]]} */
			const [edits, list] = await Promise.all([c.list(this.#place("waits")), c.get(this.#place("seen", "ListFriends", ""))]);
			for (const edit of edits.filter(edit => edit.method === setNote && !edit.bases)) {
				const base = list?.friends.find(friend => friend.wearer === edit.key)?.privateNote ?? "";
				c.put(this.#place("waits", idOf(edit)), { ...edit, bases: [base], series: crypto.randomUUID() });
			}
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
		if (edit.method === "SetCard") {
			const { card: mine } = this.#store.state, { replaces } = edit.request;
			edit.base = mine?.version === replaces ? editedPart(mine.card) : replaced?.request.replaces === replaces ? replaced.base : undefined;
		}
		edit.madeMs = Date.now();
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

	/** Drops an edit that the gateway refused. @param {"SetCard" | typeof setDesign} method */
	async discard(method) {
		const edit = /** @type {Edit | undefined} */ (this.get(method));
		if (edit) await this.#replace(edit, undefined);
	}

	/** Empties an unsent note, without changing the one that the gateway has. @param {string} key */
	discardNote(key) {
		const edit = this.get(setNote, key);
		if (edit?.request.text || edit?.bases?.[0]) this.put({ method: setNote, key, request: { ...edit.request, text: "" }, bases: [""], series: crypto.randomUUID() });
	}

	/** Moves each note about a scanned code or badge to its owner. @param {Record<string, string>} owners wearers by scannedID */
	async moveNotes(owners) {
		for (const { key = "" } of this.notes.filter(edit => (edit.request.text || edit.bases?.[0]) && owners[edit.key ?? ""])) {
			await this.#read();
			const wearer = owners[key], { request: { text = "" } = {}, bases = [""] } = this.get(setNote, key) ?? {}, other = this.get(setNote, wearer);
			if (!text && !bases[0]) continue;
			// The wearer may be typing on under the new key, and the gateway may already have the text under the old one.
			const continued = other?.request.text?.startsWith(text) && other.request.text;
			/** @type {Edit} */
			const moved = {
				method: setNote, key: wearer, request: { wearer, text: continued || mergeNotes(other?.request.text ?? "", text, [text]) },
				bases: [...other?.bases ?? bases, text], series: other?.series ?? crypto.randomUUID(), mergedMs: Date.now(),
			};
			this.put(moved);
			await this.#write(moved);
			this.discardNote(key);
		}
	}

	/** Sends every edit, and retries until each is confirmed or refused. */
	flush = serialize(async () => {
		if (this.#signal.aborted || !this.#app.wearer) return;
		for (const edit of this.#unstored.values()) await this.#write(edit);
		if (document.hidden) await this.#store.load();
		await this.#read();
		/** @type {unknown} */
		let failure;
		// These go last, because an older gateway does not know their services and would hold up the other edits.
		const isNewer = (/** @type {string} */ id) => Number(id === setDesign || id.startsWith(dismissScan));
		for (const id of Array.from(this.#stored.keys()).sort((a, b) => isNewer(a) - isNewer(b))) {
			const edit = this.#stored.get(id);
			if (edit && !edit.refused && !this.#isHeld(edit)) await this.#send(edit).catch(error => { failure = error; });
			if (failure && !this.#app.online) break;
		}
		this.#stalled = !!failure;
		this.#store.notify();
		if (failure) throw failure;
	});

	/** A note waits until the gateway lists its person as a friend or a scan. It accepts only a deletion before that. @param {Edit} edit */
	#isHeld(edit) {
		if (edit.method !== setNote || !edit.request.text && edit.bases?.[0] && edit.request.wearer) return false;
		return !this.#destination(edit.key ?? "");
	}

	async #read() {
		const list = async () => new Map(/** @type {Edit[]} */ (await change(c => c.list(this.#place("waits")))).map(edit => [idOf(edit), edit]));
		let edits = await list();
		if (Array.from(this.#stored.keys()).some(id => !edits.has(id))) { // another tab sent it, and stored the result
			[, edits] = await Promise.all([this.#store.load(), list()]);
		}
		this.#stored = edits;
		this.#store.notify();
	}

	/** Returns the waiting and the last confirmed edit. @param {import("../../lib/store.js").Change} c @param {string} id @returns {Promise<(Partial<Edit> | undefined)[]>} */
	#lookUp(c, id) {
		return Promise.all([c.get(this.#place("waits", id)), c.get(this.#place("sent", id))]);
	}

	/** Stores an edit, unless the wearer has since made a later one in another tab. @param {Edit} edit */
	async #write(edit) {
		const id = idOf(edit), isLatest = () => this.#unstored.get(id) === edit, { madeMs = 0 } = edit;
		await change(async c => {
			const others = Date.now() - madeMs < freshMs ? [] : await this.#lookUp(c, id);
			if (this.#app.wearer && isLatest() && !others.some(other => isLater(other?.madeMs, madeMs))) c.put(this.#place("waits", id), edit);
		});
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
			next = edit.method === setNote ? await this.#sendNote(edit) : void await this.#call(edit);
		} catch (error) {
			if (!isFinal(error) || needsNewerGateway(error)) throw error;
			next = await this.#afterRefusal(edit, error);
		} finally {
			await this.#replace(edit, next);
		}
		if (next && next !== edit && !next.refused) this.flush();
	}

	/**
	 * Sends a note. If the gateway has another one than expected, it returns the merged note, to be sent next.
	 * @param {EditOf<typeof setNote>} edit @returns {Promise<Edit | undefined>}
	 */
	async #sendNote(edit) {
		const { request, request: { wearer, text: mine = "" }, bases = [""] } = edit, store = this.#store, before = store.state;
		const { scan } = this.#destination(edit.key ?? "") ?? {}, drafts = await this.#addDraft(edit);
		const { text, conflict } = await this.#app.call(setNote, { ...request, ...scan && { scan }, replaces: bases[0] }, { signal: AbortSignal.timeout(callTimeoutMs) });
		await store.update(state => {
			if (scan) {
				const [was, now] = [before, state].map(({ scans }) => scans?.scans.find(({ pin, badge }) => (pin || badge) === scan));
				if (now && now.note !== text && now.note === was?.note && now.state === was.state) store.changeScan(now, { note: text });
				return;
			}
			const [was, now] = [before, state].map(({ friends }) => friends?.friends.find(friend => friend.wearer === wearer));
			if (!now || now.privateNote === text || now.privateNote !== was?.privateNote) return;
			store.setFriends(store.friends.map(friend => friend === now ? { ...friend, privateNote: text } : friend));
		});
		const merged = conflict ? mergeNotes(text, mine, bases, drafts) : text;
		if (merged === text) return undefined;
		if (merged === mine) return { ...edit, bases: [text, ...bases.slice(1)] };
		return { ...edit, request: { wearer, text: merged }, bases: [text, merged], mergedMs: Date.now(), wasConfirmed: false };
	}

	/**
	 * Records a typed note before it is sent, and returns the earlier ones of its series. A response may be lost or late, and a later
	 * edit must not mistake the note for another device's.
	 * @param {EditOf<typeof setNote>} edit @returns {Promise<string[]>}
	 */
	#addDraft(edit) {
		const place = this.#place("drafts", idOf(edit)), { series, request: { text = "" } } = edit;
		return change(async c => {
			const [stored, app] = await Promise.all([c.get(place), c.get(this.#session)]), drafts = stored && stored.series === series ? stored.texts : [];
			if (!app?.session || drafts.at(-1) === text || edit.bases?.includes(text)) return drafts;
			c.put(place, { series, texts: [...drafts.slice(0, draftsKept), ...[...drafts.slice(draftsKept), text].slice(-draftsKept)] });
			return drafts;
		});
	}

	/** Makes an edit's call, and stores the result unless the stream or another tab has brought a newer one. @param {Edit} edit */
	async #call({ method, request }) {
		const store = this.#store, before = store.state, options = { signal: AbortSignal.timeout(callTimeoutMs) };
		if (method === "SetCard") {
			const card = await this.#app.call(method, request, options).catch(error => {
				if (!lacksNameWithCode(error)) throw error;
				return this.#app.call(method, { ...request, card: { ...request.card, nameWithCode: undefined } }, options); // naming.js adds it later
			});
			await store.update(state => {
				const newer = Number(card.version) - Number(state.card?.version ?? 0);
				if (newer > 0) store.set({ card });
				if (newer >= 0) this.dispatchEvent(new CustomEvent("card", { detail: card }));
			});
		} else if (method === setDesign) {
			const design = await this.#app.call(method, request, options);
			await store.update(state => { if (same(state.design, before.design)) store.set({ design }); });
		} else if (method === dismissScan) {
			await this.#app.call(method, request, options);
			await store.update(({ scans }) => {
				const scan = scans?.scans.find(scan => scannedID(scan) === scannedID(request));
				if (scan && covers(request, scan)) store.changeScan(scan, { state: "SCAN_STATE_REMOVED", name: "", organisation: "", note: "" });
			});
		} else if (method === "ChooseBackground") {
			await this.#app.call(method, request, options);
			await store.update(({ awards }) => {
				if (awards && awards.chosen === before.awards?.chosen) store.set({ awards: { ...awards, chosen: request.background, topicVersion: undefined } });
			});
		}
	}

	/** Returns what remains of a refused edit. @param {Edit} edit @param {Refusal} refusal @returns {Promise<Edit | undefined>} */
	async #afterRefusal(edit, { reason, metadata }) {
		if (edit.method === "ChooseBackground" || edit.method === dismissScan) return undefined;
		if (edit.method === setNote && reason === "NOT_FRIENDS") return edit.request.text || this.#destination(edit.key ?? "") ? edit : undefined;
		if (edit.method === "SetCard" && reason === "STALE") {
			// The conflict may be with an own card whose response was lost. Repeating that call succeeds only if it is.
			for (const { card } of edit.earlier?.filter(({ replaces }) => Number(replaces) < Number(metadata.version)) ?? []) {
				try {
					await this.#call({ method: "SetCard", request: { card, replaces: String(Number(metadata.version) - 1) } });
					return { ...edit, request: { ...edit.request, replaces: metadata.version } };
				} catch (error) {
					if (!isFinal(error)) throw error;
				}
			}
			if (edit.base) { // naming.js, on any device, raises the version without changing what was edited
				const { card, version } = await this.#app.call("GetMyCard", {}, { signal: AbortSignal.timeout(callTimeoutMs) });
				if (Number(version) > Number(edit.request.replaces) && editedPart(card) === edit.base) return { ...edit, request: { ...edit.request, replaces: version } };
			}
		}
		return { ...edit, refused: { reason, metadata } };
	}

	/**
	 * Replaces or removes an edit after an attempt to send it, unless it has a successor.
	 * Another tab may have sent that successor before this attempt arrived, so it is sent again. Cards have versions instead.
	 * @param {Edit} edit @param {Edit | undefined} next
	 */
	async #replace(edit, next) {
		const id = idOf(edit), waiting = this.#place("waits", id);
		const outcome = await change(async c => {
			const [current, sent] = await this.#lookUp(c, id), latest = current ?? sent;
			if (same(current, edit)) {
				if (next === edit) return "kept";
				if (next) c.put(waiting, next);
				else c.delete(waiting);
				if (!next && edit.method !== "SetCard" && edit.method !== dismissScan) c.put(this.#place("sent", id), { request: edit.request, madeMs: edit.madeMs });
				const drafts = !next && edit.method === setNote && await c.get(this.#place("drafts", id));
				if (drafts) c.put(this.#place("drafts", id), { ...drafts, texts: drafts.texts.slice(-1) });
				return next ? "kept" : "removed";
			}
			if (same(latest?.request, edit.request)) return "flush";
			if (latest && edit.method !== "SetCard") {
				c.put(waiting, { ...edit, ...latest, resends: (latest.resends ?? 0) + 1, wasConfirmed: !current || current.wasConfirmed });
			}
			return current ? "kept" : "flush"; // a waiting successor has its own flush, after the typing pause
		});
		if (outcome === "removed") this.#stored.delete(id);
		if (outcome === "flush") this.flush();
		await this.#read();
	}
}
