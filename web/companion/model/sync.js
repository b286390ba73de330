/** Applies the gateway's update stream to the store. See docs/reference/updates.md. */

import { Refused } from "../../lib/api.js";
import { refreshBrand } from "../../lib/brand.js";
import { mergeAnnouncements } from "./announcements.js";

/**
 * @import { Friend, FriendChanges, RequestChanges, Update } from "../../lib/messages.js"
 * @import { State, Store } from "./store.js"
 * @typedef {typeof allTopics[number]} Topic
 */

/** The topics that an update contains in full. */
const wholeTopics = /** @type {const} */ (["face", "awards", "days", "card", "design", "account", "games", "scans", "editions", "holdings"]);
export const allTopics = /** @type {const} */ ([...wholeTopics, "friends", "requests", "announcements", "brand"]);
/** How many releases older than this page a gateway must be to lack a topic. @type {Partial<Record<Topic, number>>} */
const lackedFrom = { editions: 1, holdings: 1, announcements: 2, scans: 3, design: 5 };
const oldestGateway = 5;

/** For how long a new stream sends a heartbeat every 4 seconds. */
const fastHeartbeatSeconds = 300;
/** The silence after which a stream counts as dead, with and without fast heartbeats. */
const stallMs = { fast: 9_000, slow: 45_000 };
/** After this many failed attempts, the page stops asking for its last sequence, which the log may have lost. */
const attemptsWithMinSeq = 3;
/** How long the home screen shows a new friend. */
const meetingMs = 5 * 60_000;

/**
 * @template {{ wearer: string }} T
 * @param {T[]} list @param {{ replace: boolean, changed: T[], removed: string[] }[]} chunks
 */
function merge(list, chunks) {
	const merged = new Map(list.map(item => [item.wearer, item]));
	for (const { replace, changed, removed } of chunks) {
		if (replace) merged.clear();
		for (const wearer of removed) merged.delete(wearer);
		for (const item of changed) merged.set(item.wearer, item);
	}
	return Array.from(merged.values());
}

/** The wearers who recently became friends, newest first. @param {State} state */
export const recentlyMet = ({ met }) => met && Math.abs(Date.now() - met.atMs) < meetingMs ? met.wearers : [];

/**
 * Returns the parts of the state that a complete set of friend changes replaces.
 * @param {State} state @param {FriendChanges[]} chunks @param {string} topicVersion @returns {State}
 */
function mergeFriends(state, chunks, topicVersion) {
	const before = state.friends?.friends ?? [], known = new Map(before.map(friend => [friend.wearer, friend]));
	const withStoredCard = (/** @type {Friend} */ friend) => {
		const stored = known.get(friend.wearer);
		return stored?.friendship === friend.friendship ? stored : friend;
	};
	const friends = merge(before, chunks.map(chunk => chunk.withoutCards ? { ...chunk, changed: chunk.changed.map(withStoredCard) } : chunk))
		.sort((a, b) => Number(b.friendship) - Number(a.friendship));
	const added = state.friends ? friends.map(friend => friend.wearer).filter(wearer => !known.has(wearer)) : []; // a new device has met nobody
	return {
		friends: { friends, withoutCards: chunks.some(chunk => chunk.withoutCards), topicVersion },
		...added.length > 0 && { met: { wearers: Array.from(new Set([...added, ...recentlyMet(state)])), atMs: Date.now() } },
	};
}

export class Sync {
	#app;
	#store;
	#topics;
	#attempts = 0;
	#fastUntilMs = Infinity;
	/** How many releases older than this page an attempt's gateway may be. During a rolling upgrade, one refuses the options that it lacks. */
	#fallback = { next: 0, now: 0 };
	/** Not stored, because a new page may start with the service worker's older copy of the branding. */
	#brandVersion = "";
	/** List changes that wait for their last chunk. @type {{ friends: FriendChanges[], requests: RequestChanges[] }} */
	#chunks = { friends: [], requests: [] };

	/** Is told of each update. @type {import("./rollback.js").Rollback | undefined} */
	rollback;

	/** @param {import("../../lib/app.js").App} app @param {Store} store @param {readonly Topic[]} topics */
	constructor(app, store, topics) {
		this.#app = app;
		this.#store = store;
		this.#topics = topics;
	}

	/**
	 * Follows the stream until the signal aborts. It throws if the session ends.
	 * @param {AbortSignal} signal @param {(update: Update, first: boolean) => void} applied first is true after each reconnect
	 */
	async run(signal, applied) {
		for (;;) {
			try {
				return await this.#follow(signal, applied);
			} catch (error) {
				if (this.#fallback.now === oldestGateway || !(error instanceof Refused && error.code === "invalid_argument")) throw error;
				this.#fallback.next = this.#fallback.now + 1;
			}
		}
	}

	/** @param {AbortSignal} signal @param {(update: Update, first: boolean) => void} applied */
	async #follow(signal, applied) {
		const options = { signal, stallMs: () => Date.now() + stallMs.fast < this.#fastUntilMs ? stallMs.fast : stallMs.slow };
		for await (const update of this.#app.watch("UpdateService/WatchUpdates", () => this.#begin(), options)) {
			if (!update.epoch) continue; // a heartbeat
			const first = this.#attempts > 0;
			this.#attempts = 0;
			this.#apply(update, first);
			applied(update, first);
		}
	}

	/** Reconnects if the fast heartbeats are about to end. Call it every few seconds while a dead connection must be noticed quickly. */
	keepAlert() {
		if (Date.now() + 2 * stallMs.fast > this.#fastUntilMs) this.reconnect();
	}

	/** Starts a new stream from the store's current versions. */
	reconnect() {
		this.#fastUntilMs = Infinity;
		this.#app.reconnect();
	}

	/** Returns the request for a new stream. */
	#begin() {
		const { state } = this.#store, position = this.#attempts++ < attemptsWithMinSeq ? state.position : undefined;
		const older = this.#fallback.next, topics = this.#topics.filter(topic => older < (lackedFrom[topic] ?? Infinity));
		this.#fallback = { next: 0, now: older };
		const versions = topics.map(topic => [topic, topic === "brand" ? this.#brandVersion : state[topic]?.topicVersion]).filter(([, version]) => version);
		this.#chunks = { friends: [], requests: [] };
		this.#fastUntilMs = Date.now() + 1000 * fastHeartbeatSeconds;
		return {
			topics, versions: Object.fromEntries(versions), minSeq: position?.seq, epoch: position?.epoch, fastHeartbeatSeconds,
			...older < 4 && { resumeFriends: true },
			...older < 5 && topics.includes("requests") && { badgeRequests: true },
		};
	}

	/** @param {Update} update @param {boolean} first */
	#apply(update, first) {
		const { state } = this.#store, { versions, seq, epoch, friends, requests } = update;
		/** @type {State} */
		const parts = { position: { seq, epoch } };
		for (const topic of wholeTopics) {
			if (update[topic]) Object.assign(parts, { [topic]: { ...update[topic], topicVersion: versions[topic] } });
		}
		if (friends) this.#chunks.friends.push(friends);
		const replaced = !!friends && !friends.more && this.#chunks.friends[0].replace;
		if (friends && !friends.more) Object.assign(parts, mergeFriends(state, this.#chunks.friends.splice(0), versions.friends));
		if (requests) this.#chunks.requests.push(requests);
		if (requests && !requests.more) {
			const merged = merge(state.requests?.requests ?? [], this.#chunks.requests.splice(0));
			parts.requests = { requests: merged.sort((a, b) => Number(a.seq) - Number(b.seq)), topicVersion: versions.requests };
		}
		if (update.announcements) {
			parts.announcements = { announcements: mergeAnnouncements(state.announcements?.announcements ?? [], update.announcements), topicVersion: versions.announcements };
		}
		if (update.brand) void refreshBrand().then(loaded => { this.#brandVersion = loaded ? versions.brand : ""; });
		this.#store.set(parts);
		this.rollback?.review(state, { first, replaced });
	}
}
