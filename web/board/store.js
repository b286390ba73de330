/** The board's one store: the latest response of each method that takes an empty request. It polls those that are on screen. */

import { jitter, Refused, sleep } from "../lib/api.js";

/**
 * @typedef {import("../lib/messages.js").Methods} Methods
 * @typedef {keyof Methods} Source
 */

const pollMs = 2_000, timeoutMs = 5_000;

/** It dispatches "change" after each response or error, and "tick" after each round of polling. */
export class Store extends EventTarget {
	/** @type {Map<Source, { response?: unknown, error?: unknown, turn: number }>} */
	#entries = new Map();
	/** @type {Source[]} */
	#followed = [];
	#turn = 0;
	#api;
	#ended;
	/** The gateway's clock minus the browser's, in ms. */
	#aheadMs = 0;

	/** @param {import("./client.js").API} api @param {AbortSignal} ended */
	constructor(api, ended) {
		super();
		this.#api = api;
		this.#ended = ended;
	}

	/** The latest response, which stays after an error. @template {Source} M @param {M} source */
	get(source) {
		return /** @type {Methods[M]["response"] | undefined} */ (this.#entries.get(source)?.response);
	}

	/** Why the latest call failed, if it did. @param {Source} source */
	error(source) {
		return this.#entries.get(source)?.error;
	}

	/** The gateway's time, in ms since the Unix epoch. */
	now() {
		return Date.now() + this.#aheadMs;
	}

	/** Chooses the sources to poll, and loads them. @param {Source[]} sources */
	follow(sources) {
		this.#followed = Array.from(new Set(sources));
		return this.refresh();
	}

	/** Loads sources now, for example after a change. It never fails. @param {Source[]} [sources] by default, those that are polled */
	async refresh(sources = this.#followed) {
		await Promise.all(sources.map(source => this.#load(source)));
	}

	/** @param {Source} source */
	async #load(source) {
		const turn = ++this.#turn, timeout = AbortSignal.timeout(timeoutMs);
		const result = await this.#api.call(source, {}, timeout).then(
			response => ({ response, error: undefined }),
			error => ({ error: timeout.aborted ? new Refused({ code: "deadline_exceeded" }) : error }));
		const entry = this.#entries.get(source);
		if (this.#ended.aborted || entry && entry.turn > turn) return;
		this.#entries.set(source, { ...entry, ...result, turn });
		if (source === "OperatorService/GetState" && !result.error) this.#aheadMs = Number(this.get(source)?.timeMs) - Date.now();
		this.dispatchEvent(new Event("change"));
	}

	/** Polls while the page is visible, until the operator is signed out. */
	async run() {
		document.addEventListener("visibilitychange", () => document.hidden || this.refresh(), { signal: this.#ended });
		for (;;) {
			await sleep(this.#followed.some(source => this.error(source)) ? jitter(pollMs) : pollMs, this.#ended);
			if (this.#ended.aborted) return;
			if (document.hidden) continue;
			await this.refresh();
			this.dispatchEvent(new Event("tick"));
		}
	}
}
