/** What the wearer can do only online. The stream brings the results to the store. Edits that can wait go through outbox.js. */

import { App } from "../../lib/app.js";
import { fromBase64 } from "../../lib/bytes.js";
import { SoftwarePin } from "../../lib/pin.js";
import { change } from "../../lib/store.js";
import { Resource } from "../../lib/ui/resource.js";

/** @import { Friend, Pair, SessionInfo } from "../../lib/messages.js" */
/** @typedef {"MEDAL_BRONZE" | "MEDAL_SILVER" | "MEDAL_GOLD"} Medal */

/** How often a visible leaderboard is loaded. */
const leaderboardEveryMs = 30_000;

export class Actions {
	#app;
	#pin;
	#store;
	/** When each leaderboard was requested, and the wearer's score at that time. @type {Map<string, { atMs: number, score: number }>} */
	#requested = new Map();
	#leaderboards = {
		standing: this.#leaderboard("standing", "GetStanding"),
		stepsStanding: this.#leaderboard("stepsStanding", "GetStepsStanding"),
	};

	/** @param {App} app @param {import("../../lib/pin.js").Pin} pin @param {import("./store.js").Store} store */
	constructor(app, pin, store) {
		this.#app = app;
		this.#pin = pin;
		this.#store = store;
	}

	/** @param {Friend} friend */
	async unfriend({ friendship }) {
		await this.#app.call("Unfriend", { friendship, counter: await this.#pin.counter() });
		this.#remove(friendship);
	}

	/** @param {Friend} friend */
	async block({ wearer, friendship }) {
		const { lastBlock } = await this.#app.call("GetPair", { wearer });
		await this.#app.call("Block", { wearer, after: lastBlock, counter: await this.#pin.counter() });
		this.#remove(friendship);
	}

	/** @param {string} friendship */
	#remove(friendship) {
		const others = this.#store.friends.filter(friend => friend.friendship !== friendship);
		if (others.length < this.#store.friends.length) this.#store.setFriends(others);
	}

	/** @param {Pair} pair */
	unblock({ wearer, lastBlock }) {
		return this.#app.call("Unblock", { wearer, after: lastBlock });
	}

	/** Returns a medal's certificate. The short one is also stored, for sharing offline. @param {Medal} medal @param {boolean} shortForm */
	async certificate(medal, shortForm) {
		const stored = this.#store.state[medal];
		if (shortForm && stored && !this.#app.online) return fromBase64(stored.certificate);
		const { certificate } = await this.#app.call("AuditService/GetCertificate", { medal, shortForm });
		if (shortForm) this.#store.set({ [medal]: { certificate } });
		return fromBase64(certificate);
	}

	/**
	 * Loads a leaderboard into the store if it is due, or if the wearer's score has changed. After a failure, the stored one stays.
	 * @param {"standing" | "stepsStanding"} part @param {number} score
	 */
	refreshLeaderboard(part, score) {
		const last = this.#requested.get(part);
		if (!this.#app.online) this.#requested.clear();
		if (!this.#app.online || last?.score === score && Math.abs(Date.now() - last.atMs) < leaderboardEveryMs) return;
		this.#requested.set(part, { atMs: Date.now(), score });
		void this.#leaderboards[part].refresh();
	}

	/** A resource whose results are stored, for use offline. @param {string} part of the store @param {"GetStanding" | "GetStepsStanding"} method */
	#leaderboard(part, method) {
		const resource = new Resource(() => this.#app.call(method, { neighbours: 3 }));
		let stored = resource.value;
		resource.addEventListener("change", () => {
			if (resource.value === stored) return;
			stored = resource.value;
			this.#store.set({ [part]: stored });
		});
		return resource;
	}

	/** Issues a code for the wearer's own account. @param {"device" | "recovery"} kind */
	createCode(kind) {
		return this.#app.consent("code", kind, "AccountService/CreateCode", { kind: kind === "device" ? "CODE_KIND_DEVICE" : "CODE_KIND_RECOVERY" });
	}

	/** Gives the wearer of a hardware pin a phone pin, too. */
	async addPhonePin() {
		const phone = await SoftwarePin.of((await this.createCode("device")).code);
		await (await App.of(phone)).enter();
		await this.#pin.setPhonePin(phone);
	}

	/** Retires a pin, which ends its sessions. @param {string} pin */
	reportLost(pin) {
		return this.#app.consent("lost", pin, "ReportLost", { pin });
	}

	/** @param {SessionInfo} session */
	endSession({ id, current }) {
		return current ? this.#app.end() : this.#app.consent("end", id, "EndSession", { session: id });
	}

	/** @param {string} session */
	allowTrading(session) {
		return this.#app.call("ParticipantService/AllowTrading", { session });
	}

	/** @param {string} id */
	refuseAct(id) {
		return this.#app.call("RefuseAct", { id });
	}

	/** Returns the wearer's data as JSON. */
	async exportMe() {
		return fromBase64((await this.#app.consent("export", this.#app.wearer ?? "", "ExportMe", {})).file);
	}

	/** Erases the account, and everything that this browser stores about it. */
	async eraseMe() {
		const { wearer = "" } = this.#app;
		await this.#app.consent("erase", wearer, "EraseMe", {});
		await this.#pin.show(); // a hardware pin then deletes its picture
		await this.#app.forget();
		await (await this.#pin.phonePin())?.forget();
		await this.#pin.forget();
		await change(c => c.delete(["celebrated", wearer]));
	}
}
