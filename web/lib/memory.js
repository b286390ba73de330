/** What a page can do while the gateway is away: show what was seen last, and keep calls that can wait. It goes with the session. */

import { Refused, persist } from "./api.js";
import { change, get } from "./store.js";

/** @typedef {import("./api.js").Message} Message */

/**
 * Memory is that of the wearer for whom an app speaks, in all windows of the browser.
 *
 * Events, for calls that can wait: "sent", with { method, request, said } as its detail; "refused", with the error, if one fails that has waited.
 */
export class Memory extends EventTarget {
	#app;
	#place;
	/** What ends the call that waits, by its method and key. @type {Map<string, AbortController>} */
	#waits = new Map();

	/** @param {import("./app.js").App} app @param {import("./pin.js").Pin} pin */
	constructor(app, pin) {
		super();
		this.#app = app;
		this.#place = (/** @type {string[]} */ ...words) => ["memory", pin.id, ...words];
	}

	/** What a method answered last. @param {string} method @param {string} [page] its token @returns {Promise<any>} undefined = nothing is kept */
	seen(method, page = "") {
		return get(this.#place("seen", method, page));
	}

	/** Keeps an answer. The pages behind an old first one go. @param {string} method @param {Message} said @param {string} [page] */
	see(method, said, page = "") {
		return change(c => {
			if (!this.#app.wearer) return;
			if (!page) c.delete(this.#place("seen", method));
			c.put(this.#place("seen", method, page), said);
		});
	}

	/**
	 * Gets something to show: first what was seen last, and then what the gateway answers, if that is another thing.
	 * @param {string} method as in api.js
	 * @param {Message} request
	 * @param {(said: Message) => unknown} show
	 * @returns {Promise<boolean>} false = there is nothing to show while the gateway is away
	 * @throws {Refused} but not because the gateway is away, as app.online says
	 */
	async read(method, request, show) {
		const before = await this.seen(method, request.pageToken);
		if (before) await show(before);
		try {
			const said = await this.#app.call(method, request);
			await this.see(method, said, request.pageToken);
			if (JSON.stringify(said) !== JSON.stringify(before)) await show(said);
			return true;
		} catch (error) {
			if (this.#app.online) throw error;
			return !!before;
		}
	}

	/**
	 * Makes a call that can wait, be it for a page that is opened later. Of each method and key the last call counts.
	 * @param {string} method as in api.js @param {Message} request @param {string} [key] separates independent calls of one method
	 * @returns {Promise<boolean>} whether it waits
	 * @throws {Refused}
	 */
	async send(method, request, key = "") {
		const place = this.#place("waits", method + key), own = new AbortController(), { signal } = own, waits = Promise.withResolvers();
		this.#waits.get(method + key)?.abort();
		this.#waits.set(method + key, own);
		await change(c => c.put(place, { method, request, key }));
		const isStored = (/** @type {Message | undefined} */ stored) => JSON.stringify(stored?.request) === JSON.stringify(request);
		let attempts = 0;
		const attempt = async () => {
			if (attempts++ && !isStored(await get(place))) own.abort(); // another window has sent or replaced it
			signal.throwIfAborted();
			return this.#app.call(method, request, { signal });
		};
		const sent = persist(attempt, { signal, failed: () => waits.resolve(true) })
			.finally(() => signal.aborted || change(async c => { // another window may have a newer one wait
				if (isStored(await c.get(place))) c.delete(place);
			}))
			.then(said => this.#tell("sent", { method, request, said }), error => { if (!signal.aborted) throw error; });
		if (!await Promise.race([sent, waits.promise])) return false;
		sent.catch(error => this.#tell("refused", error));
		return true;
	}

	/** What waits to be sent. @param {string} method @param {string} [key] @returns {Promise<Message | undefined>} the request */
	async waiting(method, key = "") {
		return (await get(this.#place("waits", method + key)))?.request;
	}

	/** Resumes the calls that an earlier page stored. A call that this page has made in the meantime is newer, so it takes precedence. */
	async sendWaiting() {
		for (const { method, request, key = "" } of await change(c => c.list(this.#place("waits")))) {
			if (!this.#waits.has(method + key)) await this.send(method, request, key);
		}
	}

	/** @param {string} what @param {unknown} detail */
	#tell(what, detail) {
		this.dispatchEvent(new CustomEvent(what, { detail }));
	}
}
