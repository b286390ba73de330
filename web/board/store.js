/** The board's shared resources, one for each method that takes an empty request. It polls those that are on screen. */

import { jitter, sleep } from "../lib/api.js";
import { Resource } from "../lib/ui/resource.js";

/**
 * @typedef {import("../lib/messages.js").Methods} Methods
 * @typedef {keyof Methods} Source
 */

const pollMs = 2_000;

/** It dispatches "change" after each change of a resource, and "tick" at each round of polling. */
export class Store extends EventTarget {
	/** @type {Map<Source, Resource<any>>} */
	#resources = new Map();
	/** @type {Source[]} */
	#followed = [];
	#api;
	#ended;
	/** The gateway's clock minus the browser's, in ms. */
	#aheadMs = 0;
	/** The response from which that was measured. @type {unknown} */
	#state;

	/** @param {import("./client.js").API} api @param {AbortSignal} ended */
	constructor(api, ended) {
		super();
		this.#api = api;
		this.#ended = ended;
	}

	/** @template {Source} M @param {M} source @returns {Resource<Methods[M]["response"]>} */
	resource(source) {
		let resource = this.#resources.get(source);
		if (!resource) {
			resource = new Resource(() => this.#api.call(source, {}));
			resource.addEventListener("change", () => this.#changed(), { signal: this.#ended });
			this.#resources.set(source, resource);
		}
		return resource;
	}

	/** The latest response, which stays after an error. @template {Source} M @param {M} source */
	get(source) {
		return this.resource(source).value;
	}

	/** Why the latest call failed, if it did. @param {Source} source */
	error(source) {
		return this.resource(source).error;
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

	/** Loads sources now. It never fails. @param {Source[]} [sources] by default, those that are polled */
	async refresh(sources = this.#followed) {
		await Promise.all(sources.map(source => this.resource(source).refresh()));
	}

	#changed() {
		const state = this.get("OperatorService/GetState");
		if (state && state !== this.#state) this.#aheadMs = Number(state.timeMs) - Date.now();
		this.#state = state;
		this.dispatchEvent(new Event("change"));
	}

	/** Polls while the page is visible, until the operator is signed out. A slow source does not delay the others. */
	async run() {
		document.addEventListener("visibilitychange", () => document.hidden || this.refresh(), { signal: this.#ended });
		for (;;) {
			await sleep(this.#followed.some(source => this.error(source)) ? jitter(pollMs) : pollMs, this.#ended);
			if (this.#ended.aborted) return;
			if (document.hidden) continue;
			for (const source of this.#followed) void this.resource(source).poll();
			this.dispatchEvent(new Event("tick"));
		}
	}
}
