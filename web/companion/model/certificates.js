/** Stores a certificate for each of the wearer's rare pins, so that it can be downloaded offline and from the keepsake. */

import { Refused } from "../../lib/api.js";
import { fromBase64 } from "../../lib/bytes.js";
import { entriesOf } from "./editions.js";
import { serialize } from "./serialize.js";

/** @typedef {{ edition: number, number: number }} Copy */

/**
 * Whether a certificate has a name or artwork that a newer one of the same fact lacks, because the organiser has corrected it since.
 * @param {Uint8Array} older @param {Uint8Array} newer
 */
function showsMore(older, newer) {
	const [was, is] = [older, newer].map(file => JSON.parse(new TextDecoder().decode(file)));
	return was.award === is.award && ["name", "design"].some(part => part in was && !(part in is));
}

export class Certificates {
	#app;
	#store;
	/** The keys of the owned copies for which the gateway has refused a certificate. @type {string[]} */
	#refused = [];

	/** @param {import("../../lib/app.js").App} app @param {import("./store.js").Store} store */
	constructor(app, store) {
		this.#app = app;
		this.#store = store;
	}

	/** Follows the wearer's copies until the signal aborts. @param {AbortSignal} signal */
	run(signal) {
		const update = serialize(async () => signal.aborted || this.#update());
		let last = "";
		this.#store.addEventListener("change", () => {
			const now = [this.#app.online, ...this.#owned.keys()].join();
			if (now !== last) update();
			last = now;
		}, { signal });
	}

	/** @param {Copy} copy */
	stored(copy) {
		const file = this.#files[this.#key(copy)];
		return file ? fromBase64(file) : undefined;
	}

	/** Returns a new certificate, or the stored one if the gateway is unavailable. @param {Copy} copy */
	async get(copy) {
		const stored = this.stored(copy);
		if (stored && !this.#app.online) return stored;
		try {
			return await this.#fetch(copy);
		} catch (error) {
			if (stored && error instanceof Refused && error.passes) return stored;
			throw error;
		}
	}

	get #files() {
		return this.#store.state.certificates?.files ?? {};
	}

	/** The wearer's copies of certified editions, by key. */
	get #owned() {
		const certified = Array.from(entriesOf(this.#store.state).values()).filter(entry => entry.certified);
		const copies = certified.flatMap(({ id, numbers }) => numbers.map(number => ({ edition: id, number })));
		return new Map(copies.map(copy => [this.#key(copy), copy]));
	}

	/** A restore changes the key, because it may have lost the fact that a certificate proves. @param {Copy} copy */
	#key({ edition, number }) {
		return [this.#store.state.position?.epoch, edition, number].join("/");
	}

	/** @param {Copy} copy */
	async #fetch(copy) {
		const key = this.#key(copy);
		const { certificate } = await this.#app.call("AuditService/GetCertificate", { copy });
		const stored = this.stored(copy);
		if (stored && showsMore(stored, fromBase64(certificate))) return stored;
		if (this.#owned.has(key)) this.#store.set({ certificates: { files: { ...this.#files, [key]: certificate } } });
		return fromBase64(certificate);
	}

	/** Deletes the certificates of former copies, and loads the missing ones. */
	async #update() {
		const owned = this.#owned;
		const kept = Object.entries(this.#files).filter(([key]) => owned.has(key));
		if (kept.length < Object.keys(this.#files).length) this.#store.set({ certificates: { files: Object.fromEntries(kept) } });
		this.#refused = this.#refused.filter(key => owned.has(key));
		for (const [key, copy] of owned) {
			if (!this.#app.online || this.#files[key] || this.#refused.includes(key)) continue;
			await this.#fetch(copy).catch(error => {
				if (!(error instanceof Refused) || error.passes) throw error;
				this.#refused.push(key);
			});
		}
	}
}
