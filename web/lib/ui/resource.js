/** Reading. A resource holds the latest result of a request for one key, such as a person's id or a search text. */

import { checkNotDrawing, redraw } from "./draw.js";

/** After this long, a request counts as slow. It continues until its own timeout. */
const slowMs = 5_000;
/** Polling adds one request to a slow one, whose connection may be dead. */
const maxPolls = 2;

/**
 * It dispatches "change" and redraws the page whenever its state changes. Loading never rejects.
 * @template T the value
 * @template [K=void] the key, which is compared by its JSON
 */
export class Resource extends EventTarget {
	/** @type {K | undefined} */
	key;
	/** The latest result. It stays after an error. @type {T | undefined} */
	value;
	/** Why the latest request failed. @type {unknown} */
	error;
	/** Whether the value is older than the last save, or belongs to the previous key. */
	outdated = false;

	#load;
	#keepPrevious;
	/** It aborts when the key changes. */
	#scope = new AbortController();
	/** Requests are numbered in the order in which they start. */
	#started = 0;
	/** The last request that started before a save had finished. */
	#savedAfter = 0;
	/** The requests whose results would be newer than the value. @type {Map<number, { slow: boolean, done: PromiseWithResolvers<void> }>} */
	#pending = new Map();
	/** @type {Promise<unknown>} */
	#lastWrite = Promise.resolve();
	/** The reload that follows the last write. @type {Promise<unknown> | undefined} */
	#reload;

	/**
	 * @param {(key: K, signal: AbortSignal) => Promise<T>} load
	 * @param {{ keepPrevious?: boolean }} [options] keepPrevious keeps a value until the next key's arrives, as a list under a search field does
	 */
	constructor(load, { keepPrevious = false } = {}) {
		super();
		this.#load = load;
		this.#keepPrevious = keepPrevious;
	}

	get loading() {
		return this.#pending.size > 0;
	}

	get slow() {
		return Array.from(this.#pending.values()).some(request => request.slow);
	}

	/** Loads a key. Results for any other key are dropped. @param {K} key @returns {Promise<T | undefined>} as refresh does */
	open(key) {
		if (!this.hasKey(key)) this.#changeKey(key, this.#keepPrevious ? this.value : undefined);
		return this.refresh();
	}

	/** @param {K} key */
	hasKey(key) {
		return JSON.stringify(key) === JSON.stringify(this.key);
	}

	/** Drops the key, the value and all requests. */
	clear() {
		this.#changeKey(undefined, undefined);
		this.#changed();
	}

	/** Loads the value again. @returns {Promise<T | undefined>} undefined if that failed, or if the key has changed meanwhile */
	async refresh() {
		checkNotDrawing();
		const { signal } = this.#scope;
		await this.#request();
		return signal.aborted || this.error !== undefined ? undefined : this.value;
	}

	/** Loads the value again, unless a request is in flight. */
	async poll() {
		if (!this.loading || this.slow && this.#pending.size < maxPolls) await this.refresh();
	}

	/** Stores a value that is newer than every request in flight, such as a stream's message. @param {T} value */
	set(value) {
		this.#accept(++this.#started, value);
	}

	/**
	 * Makes a change, and resolves with its response once the value includes it. Writes run one at a time, so one must not await another.
	 * @template R @param {() => Promise<R>} write
	 * @param {(response: R, value: T) => T} [apply] returns the new value. Without it, the value is loaded again
	 * @returns {Promise<R>}
	 */
	async save(write, apply) {
		checkNotDrawing();
		const key = /** @type {K} */ (this.key);
		const written = this.#lastWrite.then(() => this.#write(write, apply, key));
		this.#lastWrite = written.catch(() => {});
		const response = await written;
		await this.#reload;
		return response;
	}

	/** Resolves when the saves so far have finished or failed. */
	async saved() {
		await this.#lastWrite;
		await this.#reload;
	}

	/** @template R @param {() => Promise<R>} write @param {((response: R, value: T) => T) | undefined} apply @param {K} key */
	async #write(write, apply, key) {
		const before = this.value;
		const response = await write().catch(error => {
			if (this.hasKey(key)) void this.refresh(); // the change may have been made, or refused because the value is old
			throw error;
		});
		if (!this.hasKey(key)) return response;
		// A value that arrived during the save may be older or newer than the response. Only a new request can tell.
		if (apply && before !== undefined && this.value === before && !this.outdated) {
			this.set(apply(response, before));
		} else {
			this.outdated = true;
			this.#savedAfter = this.#started;
			this.#reload = this.refresh();
		}
		return response;
	}

	/** Resolves when this request or a later one has a result. */
	#request() {
		const number = ++this.#started;
		const request = { slow: false, done: /** @type {PromiseWithResolvers<void>} */ (Promise.withResolvers()) };
		this.#pending.set(number, request);
		const timer = setTimeout(() => {
			request.slow = true;
			this.#changed();
		}, slowMs);
		void this.#receive(number);
		redraw();
		return request.done.promise.finally(() => clearTimeout(timer));
	}

	/** @param {number} number */
	async #receive(number) {
		try {
			const value = await this.#load(/** @type {K} */ (this.key), this.#scope.signal);
			if (this.#pending.has(number)) this.#accept(number, value);
		} catch (error) {
			if (!this.#pending.has(number)) return;
			this.error = error;
			this.#finish(number);
			this.#changed();
		}
	}

	/** @param {number} number @param {T} value */
	#accept(number, value) {
		this.value = value;
		this.error = undefined;
		this.outdated = number <= this.#savedAfter;
		for (const older of this.#pending.keys()) {
			if (older <= number) this.#finish(older);
		}
		this.#changed();
	}

	/** @param {number} number */
	#finish(number) {
		this.#pending.get(number)?.done.resolve();
		this.#pending.delete(number);
	}

	/** @param {K | undefined} key @param {T | undefined} value */
	#changeKey(key, value) {
		for (const number of this.#pending.keys()) this.#finish(number);
		this.#scope.abort();
		this.#scope = new AbortController();
		this.#lastWrite = Promise.resolve();
		this.key = key;
		this.value = value;
		this.error = undefined;
		this.outdated = value !== undefined;
	}

	#changed() {
		this.dispatchEvent(new Event("change"));
		redraw();
	}
}
