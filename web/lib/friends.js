/** All of the wearer's friends and the private notes about them, cached for offline use. */

import { Refused } from "./api.js";

/** @typedef {import("./api.js").Message} Message */

const setNote = "NoteService/SetNote";
/** How long typing must pause before a note is sent, in ms. */
const typingPause = 1000;

export class FriendList {
	/** The newest first. undefined = nothing is loaded or cached yet. @type {Message[] | undefined} */
	all;
	#app;
	#memory;
	#changed;
	#noteChanged;
	#restored;
	/** Notes that the gateway has not confirmed, by wearer. They are stored at every keystroke. @type {Record<string, string>} */
	#drafts = {};
	/** Notes confirmed since the current load began, which it may have missed. @type {Record<string, string>} */
	#confirmed = {};
	/** @type {Map<string, number>} */
	#timers = new Map();
	#loads = 0;

	/**
	 * @param {{ app: import("./app.js").App, memory: import("./memory.js").Memory }} visit
	 * @param {() => void} changed
	 * @param {(wearer: string, state: "saved" | "waiting" | Error) => void} noteChanged
	 */
	constructor({ app, memory }, changed, noteChanged) {
		this.#app = app;
		this.#memory = memory;
		this.#changed = changed;
		this.#noteChanged = noteChanged;
		memory.addEventListener("sent", event => {
			const { method, request, said } = /** @type {CustomEvent} */ (event).detail;
			if (method === setNote) void this.#confirm(request, said.text);
		});
		this.#restored = Promise.all([memory.seen("ListFriends"), memory.seen("NoteDrafts")]).then(([list, drafts = {}]) => {
			[this.all, this.#drafts] = [list?.friends, drafts];
			for (const wearer in drafts) void this.sendNote(wearer);
		});
	}

	/** Shows the cached list, then fetches every page. Returns whether the result is complete and current. */
	async load() {
		await this.#restored;
		this.#changed();
		const load = ++this.#loads, cached = new Map(this.all?.map(friend => [friend.wearer, friend])), found = new Map();
		let pageToken = "", complete = true;
		this.#confirmed = {};
		try {
			do {
				const page = await this.#app.call("ListFriends", { withDetails: true, pageSize: 200, pageToken });
				if (load !== this.#loads) return false;
				for (const friend of page.friends) {
					const { wearer, friendship } = friend, before = cached.get(wearer); // it has what the gateway cannot read right now
					found.set(wearer, page.withoutCards && before?.friendship === friendship ? before : { privateNote: before?.privateNote, ...friend });
				}
				complete &&= !page.withoutCards;
				pageToken = page.nextPageToken;
				if (!pageToken || !cached.size) await this.#set(Array.from(found.values())); // a partial list is better than none
			} while (pageToken);
		} catch (error) {
			if (this.#app.online) throw error;
			return false;
		}
		return complete;
	}

	/**
	 * Adds one new friend to a complete list. Returns false if the list changed in any other way, and so must be loaded.
	 * @param {Message} page the first two friends, with details
	 */
	async prepend({ friends: [newest, previous], total, withoutCards }) {
		const all = this.all ?? [];
		if (withoutCards || total !== all.length + 1 || previous?.friendship !== all[0]?.friendship) return false;
		delete this.#confirmed[newest.wearer]; // a note from an earlier friendship
		await this.#set([newest, ...all]);
		return true;
	}

	/** @param {string} wearer a former friend */
	remove(wearer) {
		this.#loads++; // a load in flight may still have them
		return this.#set((this.all ?? []).filter(friend => friend.wearer !== wearer));
	}

	/** The private note about a friend, including unsent changes. @param {Message} friend @returns {string} */
	note(friend) {
		return this.#drafts[friend.wearer] ?? friend.privateNote ?? "";
	}

	/** Stores a note on this device now, and sends it when typing pauses. @param {string} wearer @param {string} text */
	editNote(wearer, text) {
		this.#drafts[wearer] = text;
		clearTimeout(this.#timers.get(wearer));
		this.#timers.set(wearer, setTimeout(() => this.sendNote(wearer), typingPause));
		return this.#memory.see("NoteDrafts", this.#drafts);
	}

	/** Sends an unsent note without further delay. @param {string} wearer */
	async sendNote(wearer) {
		const text = this.#drafts[wearer];
		clearTimeout(this.#timers.get(wearer));
		if (text === undefined) return;
		try {
			if (await this.#memory.send(setNote, { wearer, text }, wearer)) this.#noteChanged(wearer, "waiting");
		} catch (error) {
			if (error instanceof Refused && error.reason === "NOT_FRIENDS") await this.#dropDraft(wearer);
			else if (this.#drafts[wearer] === text) this.#noteChanged(wearer, /** @type {Error} */ (error));
		}
	}

	/** @param {Message} request @param {string} stored the text after the gateway cleaned it */
	async #confirm({ wearer, text }, stored) {
		await this.#restored;
		this.#confirmed[wearer] = stored;
		if (this.all) await this.#set(this.all);
		if (this.#drafts[wearer] !== text) return;
		await this.#dropDraft(wearer);
		if (!(wearer in this.#drafts)) this.#noteChanged(wearer, "saved");
		this.#changed();
	}

	/** @param {string} wearer */
	#dropDraft(wearer) {
		delete this.#drafts[wearer];
		return this.#memory.see("NoteDrafts", this.#drafts);
	}

	/** @param {Message[]} friends */
	#set(friends) {
		this.all = friends.map(friend => friend.wearer in this.#confirmed ? { ...friend, privateNote: this.#confirmed[friend.wearer] } : friend);
		const stored = this.#memory.see("ListFriends", { friends: this.all });
		this.#changed();
		return stored;
	}
}
