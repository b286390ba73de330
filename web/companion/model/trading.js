/** The wearer's packs, offers and trades. The stream brings the result of each command to the store, and every command can be repeated. */

import { Refused, persist, sleep } from "../../lib/api.js";
import { Resource } from "../../lib/ui/resource.js";
import { nextPackDay } from "./calendar.js";
import { copyToGive, entriesOf, isOwned } from "./editions.js";
import { recordTried } from "./tried.js";

/**
 * @import { Copy, ListSparesResponse, Methods, TradeOffer } from "../../lib/messages.js"
 * @import { Entry } from "./editions.js"
 * @import { State } from "./store.js"
 */

/** How old the friends' spares and the counts of copies may be: on a screen that stays open, and on one that has just opened. */
const maxAgeMs = { shown: 30_000, opened: 2_000 };
/** How long a confirmed command waits for the stream, and how far apart a friend and their pack may arrive. */
const streamLagMs = 3_000;

/**
 * Identifies an offer or a trade across restores. A restore changes the epoch in its id, and may give the rest of the id to another one.
 * @param {TradeOffer} offer
 */
export const keyOf = ({ id, sender, copy }) => `${BigInt(id) % 2n ** 40n} ${sender} ${copy?.edition} ${copy?.number}`;

export class Trading {
	#app;
	#store;
	/** @type {{ state: State, entries: Map<number, Entry> }} */
	#cache = { state: {}, entries: new Map() };
	/** When each list was last requested, and the state for which it was. @type {Map<string, { atMs: number, basis: string }>} */
	#requested = new Map();
	#earnedMs = 0;
	/** The offers that this page has answered, by id, and whether it accepted them. @type {Map<string, boolean>} */
	#answered = new Map();
	/** The wearer's offers that have left the holdings since takeEnded. @type {TradeOffer[]} */
	#gone = [];
	/** By friend, or by "" for all friends. @type {Map<string, Resource<ListSparesResponse>>} */
	#spares = new Map();
	/** The request id of each friend's offer whose response was lost. @type {Map<string, string>} */
	#unconfirmed = new Map();

	/** @param {import("../../lib/app.js").App} app @param {import("./store.js").Store} store */
	constructor(app, store) {
		this.#app = app;
		this.#store = store;
	}

	/** The editions by id. It is the same map until the editions, the dates or the holdings change. */
	get entries() {
		const { state } = this.#store, cached = this.#cache.state;
		if (state.editions !== cached.editions || state.games !== cached.games || state.holdings !== cached.holdings) this.#cache = { state, entries: entriesOf(state) };
		return this.#cache.entries;
	}

	get hasAlbum() {
		return this.entries.size > 0;
	}

	/** The refusal that every command would get now, or "". */
	get barred() {
		const { editions, games } = this.#store.state;
		if (!editions?.on || !this.hasAlbum) return "OFF";
		if (games?.finished || this.#app.nowMs >= (Number(games?.closesMs) || Infinity)) return "CLOSED";
		return this.#store.restriction === "suspended" ? "SUSPENDED" : "";
	}

	/** Whether a series is in packs today. */
	get hasSeries() {
		return Array.from(this.entries.values()).some(entry => entry.weight > 0 && entry.when === "now");
	}

	/** The pack that was pressed, but whose pins the wearer has not seen. */
	get #unseenPack() {
		const { opening, position } = this.#store.state;
		return opening?.pack && opening.epoch === position?.epoch ? opening : undefined;
	}

	/** How many packs the wearer can open now, including one whose response was lost. */
	get packs() {
		const { holdings } = this.#store.state;
		if (!holdings || this.barred) return 0;
		return (this.hasSeries ? Math.min(holdings.packs, holdings.packsLeftToday) : 0) + Number((this.#unseenPack?.pack ?? Infinity) < holdings.nextPack);
	}

	/** The open offers from and to the wearer, oldest first. */
	get offers() {
		return this.barred ? [] : this.#store.state.holdings?.offers ?? [];
	}

	get received() {
		return this.offers.filter(offer => offer.recipient === this.#app.wearer);
	}

	/** The completed trades that the wearer has not dismissed on this device, oldest first. */
	get news() {
		const { holdings, seenTrades } = this.#store.state;
		return this.hasAlbum && holdings && seenTrades ? holdings.trades.filter(trade => !seenTrades.keys.includes(keyOf(trade))) : [];
	}

	/** @param {TradeOffer[]} trades */
	dismiss(trades) {
		if (trades.length > 0) this.#store.set({ seenTrades: { keys: [...this.#store.state.seenTrades?.keys ?? [], ...trades.map(keyOf)] } });
	}

	/** Returns the pin of an offer of the wearer's that ended without a trade, and forgets the others. It skips pins that have moved or were offered again. */
	takeEnded() {
		const ended = this.#gone.splice(0).findLast(({ copy, recipient }) => !this.barred && this.offers.every(offer => offer.recipient !== recipient)
			&& copy && this.entries.get(copy.edition)?.numbers.includes(copy.number));
		return this.entries.get(ended?.copy?.edition ?? 0);
	}

	/** Whether the newest friend has earned the wearer a pack that they can open before closing. */
	get earnedPack() {
		const { state } = this.#store;
		const canOpen = !this.barred && !!state.holdings?.packs && !!nextPackDay(state, { after: state.holdings.packs - 1 });
		return canOpen && this.#earnedMs > (state.met?.atMs ?? Infinity) - streamLagMs;
	}

	/** Follows the store until the signal aborts. @param {AbortSignal} signal */
	run(signal) {
		let before = this.#store.state;
		this.#store.addEventListener("change", () => {
			const { holdings: was, position } = before, { holdings, seenTrades, position: now } = before = this.#store.state;
			if (position?.epoch !== now?.epoch) for (const cache of [this.#requested, this.#spares]) cache.clear();
			if (!holdings || holdings === was && seenTrades) return;
			if (was?.nextPack && holdings.packs + holdings.nextPack > was.packs + was.nextPack) this.#earnedMs = Date.now();
			const live = [...holdings.offers, ...holdings.trades].map(keyOf);
			this.#gone.push(...was?.offers.filter(offer => offer.sender === this.#app.wearer && !this.#answered.has(offer.id) && !live.includes(keyOf(offer))) ?? []);
			const undeclined = was?.offers.filter(offer => position?.epoch !== now?.epoch || !this.#mayBeDeclined(offer));
			recordTried(this.#store, this.#app.wearer, { open: holdings.offers, undeclined });
			// The wearer sees that these offers have arrived, so their next press is a new offer.
			for (const { recipient } of holdings.offers) this.#unconfirmed.delete(recipient);
			const keys = holdings.trades.map(keyOf).filter(key => seenTrades?.keys.includes(key) ?? true); // a new device has no news
			if (keys.length !== seenTrades?.keys.length) this.#store.set({ seenTrades: { keys } });
		}, { signal });
	}

	/** Whether an offer that is no longer open may have been declined. @param {TradeOffer} offer */
	#mayBeDeclined({ id, sender, copy }) {
		if (sender !== this.#app.wearer) return this.#answered.get(id) === false;
		return !this.#answered.has(id) && !!copy && !!this.entries.get(copy.edition)?.numbers.includes(copy.number);
	}

	/**
	 * Makes a command. Every final refusal gets the metadata `refusal`, which selects its text.
	 * @template {"OpenPack" | "VisitPlace" | "MakeOffer" | "AnswerOffer"} M
	 * @param {M} method @param {Methods[`TradingService/${M}`]["request"]} request @param {AbortSignal} [signal]
	 * @returns {Promise<Methods[`TradingService/${M}`]["response"]>}
	 */
	async command(method, request, signal) {
		try {
			return /** @type {any} */ (await this.#app.call(`TradingService/${method}`, request, { signal }));
		} catch (error) {
			if (error instanceof Refused && ["CLOSED", "SUSPENDED"].includes(error.reason)) error.metadata.refusal = error.reason;
			throw error;
		}
	}

	/**
	 * Opens the next pack, or the one whose response was lost, and retries until the signal aborts.
	 * @param {{ signal: AbortSignal, failed: () => void }} options @returns {Promise<{ pack: number, copies: (Copy & { isNew: boolean })[] }>}
	 */
	async openPack(options) {
		const store = this.#store, { holdings, position } = store.state, clear = () => store.set({ opening: { pack: 0, epoch: 0, owned: [] } });
		const opening = this.#unseenPack ?? { pack: holdings?.nextPack ?? 0, epoch: position?.epoch ?? 0, owned: this.owned.map(({ id }) => id) };
		const { pack } = opening, owned = new Set(opening.owned);
		store.set({ opening });
		const { copies } = await persist(() => this.command("OpenPack", { pack }, options.signal), options).catch(error => {
			if (error.metadata?.refusal) clear();
			throw error;
		});
		clear();
		return { pack, copies: copies.map(copy => ({ ...copy, isNew: !owned.has(copy.edition) && !!owned.add(copy.edition) })) };
	}

	/** The editions of which the wearer has a copy. */
	get owned() {
		return Array.from(this.entries.values()).filter(isOwned);
	}

	/**
	 * Whether giving a copy would leave none, counting the accepted offers that the stream has yet to report.
	 * @param {Entry} entry @param {TradeOffer} [offer] the offer that takes the copy
	 */
	isLastCopy({ id, numbers }, offer) {
		return numbers.length - this.received.filter(other => other.wanted === id && other.id !== offer?.id && this.#answered.get(other.id)).length <= 1;
	}

	/** @param {string} friend @param {Entry} give @param {Entry} [get] absent for a gift */
	async offer(friend, give, get) {
		const terms = { friend, copy: copyToGive(give), wanted: get?.id ?? 0 };
		const isRetry = this.#unconfirmed.has(friend); // the friend may have answered since
		const requestId = this.#unconfirmed.get(friend) ?? crypto.randomUUID();
		this.#unconfirmed.set(friend, requestId);
		const made = await this.command("MakeOffer", { ...terms, requestId }).catch(error => {
			if (error.code === "invalid_argument") return this.command("MakeOffer", terms); // an earlier gateway knows no request id
			if (!error.passes) this.#unconfirmed.delete(friend);
			throw error;
		});
		this.#unconfirmed.delete(friend);
		recordTried(this.#store, this.#app.wearer, { open: [made] });
		await this.#streamShows(() => this.offers.some(offer => offer.id === made.id));
		if (isRetry) this.reportEnded(made);
	}

	/** Tells the wearer that their offer has ended, unless it is open or was accepted. @param {TradeOffer} offer */
	reportEnded(offer) {
		this.#gone.push(offer);
		this.#store.notify();
	}

	/** Accepts, declines or withdraws an offer. @param {TradeOffer} offer @param {boolean} accept */
	async answer({ id }, accept) {
		this.#answered.set(id, accept);
		await this.command("AnswerOffer", { offer: id, accept });
		await this.#streamShows(() => this.offers.every(offer => offer.id !== id));
	}

	/** The number of the copy that accepting an offer would give, as the server chooses it. @param {TradeOffer} offer */
	numberInReturn({ sender, wanted }) {
		const crossed = this.offers.find(({ recipient, copy }) => recipient === sender && copy?.edition === wanted);
		return crossed?.copy?.number ?? this.entries.get(wanted)?.numbers.at(-1);
	}

	/** @param {Copy} [copy] absent to take the worn pin off */
	async wear(copy) {
		await this.#app.call("ParticipantService/WearCopy", { copy });
		await this.#streamShows(() => this.#store.state.holdings?.worn?.edition === copy?.edition);
	}

	/** @param {Copy} copy @param {boolean} forTrade */
	async markForTrade(copy, forTrade) {
		await this.#app.call("ParticipantService/MarkForTrade", { copy, forTrade });
		await this.#streamShows(() => !!this.entries.get(copy.edition)?.forTrade === forTrade);
	}

	/** Keeps a pressed button busy until the screen shows its result. @param {() => boolean} condition */
	async #streamShows(condition) {
		const shown = new AbortController(), check = () => { if (condition()) shown.abort(); };
		this.#store.addEventListener("change", check, { signal: shown.signal });
		check();
		await sleep(streamLagMs, shown.signal);
		shown.abort();
	}

	/** The loaded spares of all friends. */
	get spares() {
		return this.#spares.get("")?.value?.friends.map(spares => this.#withTried(spares)) ?? [];
	}

	/** The spares that were loaded for one friend. @param {string} friend */
	sparesOf(friend) {
		const spares = this.#spares.get(friend)?.value?.friends[0];
		return spares && this.#withTried(spares);
	}

	/** Adds the trades that bestSwap must skip. @param {import("../../lib/messages.js").Spares} spares */
	#withTried(spares) {
		return { ...spares, tried: this.#store.state.tried?.trades };
	}

	/** How many copies of a limited edition exist, once that is loaded. @param {number} edition */
	issued(edition) {
		return this.#spares.get("")?.value?.issued[edition];
	}

	/** How many copies of a paced edition packs can still hold today, once that is loaded. @param {number} edition */
	pool(edition) {
		return this.#spares.get("")?.value?.pool?.[edition]; // an older gateway sends no pool
	}

	/**
	 * Loads the spares of one friend, or else those of all and the counts of copies. It does so if the last response is old, or if the
	 * wearer's pins or friends have changed. After a failure, that response stays.
	 * @param {{ friend?: string, opened?: boolean }} [options] opened is whether their screen has just opened
	 */
	loadSpares({ friend = "", opened = false } = {}) {
		if (this.barred) return;
		if (!this.#app.online) return this.#requested.clear();
		const last = this.#requested.get(friend);
		const basis = JSON.stringify([this.#store.state.holdings?.copies, this.#store.state.holdings?.forTrade, this.#store.state.holdings?.day, this.#store.friends.length]);
		if (last?.basis === basis && Math.abs(Date.now() - last.atMs) < maxAgeMs[opened ? "opened" : "shown"]) return;
		this.#requested.set(friend, { atMs: Date.now(), basis });
		const spares = this.#spares.get(friend) ?? new Resource(() => this.#app.call("TradingService/ListSpares", { friend }));
		this.#spares.set(friend, spares);
		void (last?.basis === basis ? spares.poll() : spares.refresh());
	}
}
