/** The page's copy of the wearer's data. Views render it, sync.js keeps it current, and it is deleted when the session ends. */

import { change } from "../../lib/store.js";
import { serialize } from "./serialize.js";

/**
 * @import * as api from "../../lib/messages.js"
 *
 * @typedef {object} Parts
 * @property {api.Face} face
 * @property {api.GetAwardsResponse} awards
 * @property {api.ListDaysResponse} days
 * @property {{ friends: api.Friend[], withoutCards?: boolean }} friends newest first
 * @property {{ requests: api.TapRequest[] }} requests oldest first
 * @property {api.MyCard} card
 * @property {api.AccountState} account
 * @property {api.GetGamesResponse} games
 * @property {{ seq: string, epoch: number }} position of the last update
 * @property {{ wearers: string[], atMs: number }} met the new friends that the home screen shows, newest first
 * @property {{ count: number }} reviewed how many of the account's pins the wearer has seen under Me
 * @property {api.Methods["GetStanding"]["response"]} standing
 * @property {api.Methods["GetStepsStanding"]["response"]} stepsStanding
 * @property {{ certificate: string }} MEDAL_BRONZE the medal's short certificate
 * @property {{ certificate: string }} MEDAL_SILVER
 * @property {{ certificate: string }} MEDAL_GOLD
 */

/**
 * A part is absent until it is known. A topic of the stream is stored with its version, so the two match whichever tab wrote last.
 * @typedef {{ [Name in keyof Parts]?: Parts[Name] & { topicVersion?: string } }} State
 */

/** The storage key of each part. The keys are a released format. @type {Record<keyof Parts, [string, string?]>} */
const keys = {
	face: ["WatchFace"], awards: ["GetAwards"], days: ["ListDays"], friends: ["ListFriends"], requests: ["requests"], card: ["GetMyCard"],
	account: ["account"], games: ["GetGames"], position: ["position"], met: ["met"], reviewed: ["reviewed pins"],
	standing: ["GetStanding"], stepsStanding: ["GetStepsStanding"],
	MEDAL_BRONZE: ["GetCertificate", "MEDAL_BRONZE"], MEDAL_SILVER: ["GetCertificate", "MEDAL_SILVER"], MEDAL_GOLD: ["GetCertificate", "MEDAL_GOLD"],
};
const names = /** @type {(keyof Parts)[]} */ (Object.keys(keys));

/** Event: "change", after the state, the outbox or the taps have changed. */
export class Store extends EventTarget {
	/** Replaced on every change, never modified. @type {State} */
	state = {};
	/** The state that was last read or written. @type {State} */
	#saved = {};
	#notifying = false;
	#app;
	#pin;

	/** @param {import("../../lib/app.js").App} app @param {{ id: string }} pin */
	constructor(app, pin) {
		super();
		this.#app = app;
		this.#pin = pin;
	}

	/** The friends, newest first. */
	get friends() {
		return this.state.friends?.friends ?? [];
	}

	/** Reads what any tab has stored, but keeps this tab's newer changes. Reports whether a topic's version changed. */
	async load() {
		const saved = this.#saved, values = await change(c => Promise.all(names.map(name => c.get(this.#place(name)))));
		const before = this.state;
		const loaded = Object.fromEntries(names.flatMap((name, i) => values[i] && before[name] === saved[name] ? [[name, values[i]]] : []));
		this.state = { ...before, ...loaded };
		this.#saved = { ...this.#saved, ...loaded };
		this.notify();
		return names.some(name => before[name]?.topicVersion !== this.state[name]?.topicVersion);
	}

	/** Replaces parts at once, and stores them in the background. @param {State} parts */
	set(parts) {
		this.state = { ...this.state, ...parts };
		this.#save();
		this.notify();
	}

	/** Applies a confirmed action before the stream reports it. The list then has no version. @param {api.Friend[]} friends */
	setFriends(friends) {
		this.set({ friends: { friends, withoutCards: this.state.friends?.withoutCards } });
	}

	/** Sends one "change" event for consecutive changes. */
	notify() {
		if (this.#notifying) return;
		this.#notifying = true;
		queueMicrotask(() => {
			this.#notifying = false;
			this.dispatchEvent(new Event("change"));
		});
	}

	#save = serialize(async () => {
		const { state } = this, changed = names.filter(name => state[name] !== this.#saved[name]);
		await change(c => {
			if (this.#app.wearer) for (const name of changed) c.put(this.#place(name), state[name]);
		});
		this.#saved = { ...this.#saved, ...Object.fromEntries(changed.map(name => [name, state[name]])) };
	});

	/** @param {keyof Parts} name */
	#place(name) {
		const [method, page = ""] = keys[name];
		return ["memory", this.#pin.id, "seen", method, page];
	}
}
