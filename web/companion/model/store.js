/** The page's copy of the wearer's data. Views render it, sync.js keeps it current, and it is deleted if the session ends before the finish. */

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
 * @property {api.ListScansResponse} scans
 * @property {{ announcements: api.Announcement[] }} announcements newest first
 * @property {{ ids: string[] }} readAnnouncements those that the wearer has dismissed
 * @property {api.Editions} editions
 * @property {api.Holdings} holdings
 * @property {{ pack: number, epoch: number, owned: number[] }} opening the pack whose pins the wearer has yet to see, or 0, and their editions before it
 * @property {{ keys: string[] }} seenTrades the completed trades that are no longer news
 * @property {{ numbers: number[] }} celebratedSeries the completed series that are no longer news
 * @property {{ trades: import("./tried.js").Tried[] }} tried the trades that are not suggested again
 * @property {api.MyCard} card
 * @property {api.MyDesign} design
 * @property {api.AccountState} account
 * @property {api.GetGamesResponse} games
 * @property {{ seq: string, epoch: number }} position of the last update
 * @property {{ wearers: string[], atMs: number, scanned?: { id: string, atMs: number } }} met the new friends that the home screen shows, newest first, or the person scanned since
 * @property {{ count: number }} reviewed how many of the account's pins the wearer has seen under Me
 * @property {import("./suggestions.js").Dismissed} dismissed the suggestions that the home screen no longer shows
 * @property {{ name: "people" | "teams" | "list" }} layout the last choice on the Friends screen
 * @property {api.Methods["GetStanding"]["response"]} standing
 * @property {api.Methods["GetStepsStanding"]["response"]} stepsStanding
 * @property {{ certificate: string }} MEDAL_BRONZE the medal's short certificate
 * @property {{ certificate: string }} MEDAL_SILVER
 * @property {{ certificate: string }} MEDAL_GOLD
 * @property {{ files: Record<string, string> }} certificates of the wearer's rare pins, in base64
 */

/**
 * A part is absent until it is known. A topic of the stream is stored with its version, so the two match whichever tab wrote last.
 * @typedef {{ [Name in keyof Parts]?: Parts[Name] & { topicVersion?: string } }} State
 */

/** The storage key of each part. The keys are a released format. @type {Record<keyof Parts, [string, string?]>} */
const keys = {
	face: ["WatchFace"], awards: ["GetAwards"], days: ["ListDays"], friends: ["ListFriends"], requests: ["requests"], card: ["GetMyCard"],
	account: ["account"], games: ["GetGames"], position: ["position"], met: ["met"], reviewed: ["reviewed pins"], dismissed: ["dismissed suggestions"],
	design: ["GetDesign"], scans: ["ListScans"], layout: ["friends layout"], standing: ["GetStanding"], stepsStanding: ["GetStepsStanding"],
	announcements: ["announcements"], readAnnouncements: ["read announcements"],
	editions: ["editions"], holdings: ["holdings"], opening: ["opening pack"], seenTrades: ["seen trades"],
	celebratedSeries: ["celebrated series"], tried: ["tried trades"],
	certificates: ["GetCertificate", "copies"],
	MEDAL_BRONZE: ["GetCertificate", "MEDAL_BRONZE"], MEDAL_SILVER: ["GetCertificate", "MEDAL_SILVER"], MEDAL_GOLD: ["GetCertificate", "MEDAL_GOLD"],
};
const names = /** @type {(keyof Parts)[]} */ (Object.keys(keys));
/** @param {Record<string, unknown>} record @param {string[]} wanted */
const pick = (record, wanted) => Object.fromEntries(wanted.map(name => [name, record[name]]));

/** Whether another tab's time is after this tab's. A future time means that the clock was set back. @param {number | undefined} otherMs @param {number} ownMs */
export const isLater = (otherMs, ownMs) => !!otherMs && ownMs < otherMs && otherMs <= Date.now();

/** Events: "change", after the state, the outbox or the taps have changed; "versions", after another tab's version of a topic was loaded. */
export class Store extends EventTarget {
	/** Replaced on every change, never modified. @type {State} */
	state = {};
	/** The state that was last read or written. @type {State} */
	#saved = {};
	/** When this tab last set each part. @type {Record<string, number>} */
	#setMs = {};
	#storedUpdateMs = 0;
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

	/** The help desk's restriction of the account, or "". */
	get restriction() {
		const { restriction } = this.state.account ?? {};
		return restriction === "RESTRICTION_SUSPENDED" ? "suspended" : restriction === "RESTRICTION_HIDDEN" ? "hidden" : "";
	}

	/** Reads what any tab has stored, but keeps this tab's newer changes. */
	async load() {
		const [times, ...values] = await change(c => Promise.all([this.#timesPlace, ...names.map(name => this.#place(name))].map(place => c.get(place))));
		this.#storedUpdateMs = times?.position ?? 0;
		const before = this.state, saved = this.#saved; // only now, because an earlier load may have finished meanwhile
		const loaded = Object.fromEntries(names.flatMap((name, i) => values[i] && before[name] === saved[name] ? [[name, values[i]]] : []));
		this.state = { ...before, ...loaded };
		this.#saved = { ...this.#saved, ...loaded };
		this.notify();
		if (names.some(name => before[name]?.topicVersion !== this.state[name]?.topicVersion)) this.dispatchEvent(new Event("versions"));
	}

	/** Replaces parts at once, and stores them in the background. @param {State} parts */
	set(parts) {
		this.state = { ...this.state, ...parts };
		for (const name of Object.keys(parts)) this.#setMs[name] = Date.now();
		this.#saveSoon();
		this.notify();
	}

	/** Runs a function that sets parts, and waits until they are stored. @param {(state: State) => void} apply gets the current state */
	async update(apply) {
		await (document.hidden ? this.load() : change(() => {})); // a hidden tab has no stream, and one that was just shown is still loading
		apply(this.state);
		await this.#save();
	}

	/** Deletes the stored announcements. They may name people, and a keepsake does not show them. */
	async deleteAnnouncements() {
		const place = this.#place("announcements");
		await change(async c => { if (await c.get(place)) c.delete(place); });
	}

	/** Applies a confirmed action before the stream reports it. The list then has no version. @param {api.Friend[]} friends */
	setFriends(friends) {
		this.set({ friends: { friends, withoutCards: this.state.friends?.withoutCards } });
	}

	/** Like setFriends, for one scan. @param {api.Scan} scan @param {Partial<api.Scan>} changes */
	changeScan(scan, changes) {
		this.set({ scans: { scans: this.state.scans?.scans.map(other => other === scan ? { ...scan, ...changes } : other) ?? [] } });
	}

	/** When the last update arrived, by this device's clock, or 0 if that is unknown. */
	get updatedMs() {
		return Math.max(this.#setMs.position ?? 0, this.#storedUpdateMs);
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

	#saveSoon = serialize(() => this.#save());

	/** Stores the changed parts. If this tab was suspended and another has set a part since, it loads that instead. */
	async #save() {
		const timesPlace = this.#timesPlace;
		const { parts, outdated } = await change(async c => {
			const [times = {}, app] = await Promise.all([c.get(timesPlace), c.get(["app", this.#pin.id])]);
			const changed = names.filter(name => this.state[name] !== this.#saved[name]);
			const newest = changed.filter(name => !isLater(times[name], this.#setMs[name]));
			if (this.#app.wearer && app?.session && newest.length > 0) { // another tab may have signed out
				for (const name of newest) c.put(this.#place(name), this.state[name]);
				c.put(timesPlace, { ...times, ...pick(this.#setMs, newest) });
			}
			return { parts: pick(this.state, changed), outdated: newest.length < changed.length };
		});
		this.#saved = { ...this.#saved, ...parts };
		if (outdated) await this.load();
	}

	get #timesPlace() {
		return ["memory", this.#pin.id, "times"];
	}

	/** @param {keyof Parts} name */
	#place(name) {
		const [method, page = ""] = keys[name];
		return ["memory", this.#pin.id, "seen", method, page];
	}
}
