/** Builds the model for one signed-in pin, and runs its background work. */

import { Refused } from "../../lib/api.js";
import { App, isRetired } from "../../lib/app.js";
import { BluetoothPin } from "../../lib/bluetooth.js";
import { carry } from "../../lib/courier.js";
import { SoftwarePin } from "../../lib/pin.js";
import { setPublicURL } from "../../lib/site.js";
import { Actions } from "./actions.js";
import { Certificates } from "./certificates.js";
import { Complaints } from "./complaints.js";
import { syncNaming } from "./naming.js";
import { Outbox, setNote } from "./outbox.js";
import { Rollback } from "./rollback.js";
import { SavedScans } from "./savedscans.js";
import { serialize } from "./serialize.js";
import { Signs } from "./signs.js";
import { Store } from "./store.js";
import { Sync, allTopics } from "./sync.js";
import { Taps } from "./taps.js";
import { Trading } from "./trading.js";
import { Wearable } from "./wearable.js";

/**
 * @import { Audience, Friend, Update } from "../../lib/messages.js"
 * @import { Pin } from "../../lib/pin.js"
 */

/** Returns what a card shows to friends. @param {import("./outbox.js").Draft | undefined} card */
function shownToFriends(card) {
	/** @param {{ text: string, audience: Audience } | undefined} field */
	const text = field => !card?.ghost && field?.audience && field.audience !== "AUDIENCE_UNSPECIFIED" ? field.text.trim() : "";
	return { name: text(card?.name), organisation: text(card?.organisation), note: text(card?.note), handles: card?.handles?.filter(text) ?? [] };
}

/** Everything that the views work with. */
export class Visit {
	#end = new AbortController();
	#sync;
	#phoneApp;
	/** Aborts when the visit ends. */
	signal = this.#end.signal;
	/** The hardware pin to pair and continue with after the visit. @type {Pin | undefined} */
	next;
	/** Whether this is a keepsake: a read-only copy that never runs. Views then offer no edits and no calls. */
	finished = false;

	/** @param {Pin} pin @param {App} app @param {SoftwarePin | undefined} phone the pin that makes QR taps, which may be pin itself @param {App} phoneApp */
	constructor(pin, app, phone, phoneApp) {
		this.pin = pin;
		this.app = app;
		this.phone = phone;
		this.#phoneApp = phoneApp;
		this.store = new Store(app, pin);
		this.outbox = new Outbox(app, pin, this.store, this.signal);
		this.actions = new Actions(app, pin, this.store);
		this.complaints = new Complaints(app, pin, this.store, this.signal);
		this.trading = new Trading(app, this.store);
		this.certificates = new Certificates(app, this.store);
		this.signs = new Signs(this);
		/** Absent unless the page is signed in with a hardware pin. */
		this.wearable = pin instanceof BluetoothPin ? new Wearable(this, pin) : undefined;
		/** Absent if the wearer has no phone pin in this browser. */
		this.taps = phone && new Taps(phoneApp, phone, this.store, this.outbox);
		this.#sync = new Sync(app, this.store, allTopics.filter(topic => topic !== "requests" || phone === pin));
		/** The stream that brings tap requests. A hardware pin's phone pin needs its own, because requests name a pin. */
		this.requestSync = phoneApp === app ? this.#sync : new Sync(phoneApp, this.store, ["requests"]);
	}

	/** Returns a visit with the stored data. It needs no network. @param {Pin} pin @param {App} [opened] the pin's app */
	static async of(pin, opened) {
		const app = opened ?? await App.of(pin), phone = pin instanceof SoftwarePin ? pin : await pin.phonePin();
		const visit = new Visit(pin, app, phone, phone && phone !== pin ? await App.of(phone) : app);
		await visit.#load();
		return visit;
	}

	/** Returns a visit that only reads the stored data. @param {Pin} pin */
	static async keepsake(pin) {
		const visit = await Visit.of(pin);
		visit.finished = true;
		for (const app of [visit.app, visit.#phoneApp]) app.disconnect();
		await visit.store.deleteAnnouncements().catch(console.warn); // a full disk must not hide the contacts
		return visit;
	}

	/** What friends see of the wearer's card, including an edit that is not confirmed yet. */
	get sharedCard() {
		const edit = this.outbox.get("SetCard"), { card } = this.store.state;
		return shownToFriends(edit && (!edit.refused || edit.request.card.ghost) ? edit.request.card : card?.hidden ? undefined : card?.card);
	}

	/** Whether protected actions, such as creating a code, would have to wait. */
	get mustWait() {
		return Number(this.store.state.account?.youngUntilMs ?? 0) > this.app.nowMs;
	}

	/** The private note about a friend, including an edit that is not confirmed yet. @param {Friend} friend */
	note({ wearer, privateNote = "" }) {
		return this.outbox.get(setNote, wearer)?.request.text ?? privateNote;
	}

	/** Ends the visit. The page then starts another. @param {Pin} [next] */
	end(next) {
		this.next ??= next;
		this.#end.abort();
	}

	/** Receives updates and sends queued work until the visit ends. It throws if the session ends. @param {(error: unknown) => void} report other errors */
	run(report) {
		const { app, pin, phone, signal } = this;
		const resume = serialize(async () => {
			if (signal.aborted || !app.wearer) return;
			if (!document.hidden) await this.#load();
			this.outbox.flush();
		});
		document.addEventListener("visibilitychange", resume, { signal }); // another tab may have changed anything
		for (const sync of new Set([this.#sync, this.requestSync])) this.store.addEventListener("versions", () => sync.reconnect(), { signal });
		for (const type of ["online", "offline"]) app.addEventListener(type, () => this.store.notify(), { signal });
		this.#sync.rollback = new Rollback(Array.from(new Set([app, this.#phoneApp])), this.store, this.outbox, signal);
		this.outbox.flush();
		this.complaints.run();
		this.trading.run(signal);
		this.certificates.run(signal);
		this.taps?.scans.run(signal);
		const saved = new SavedScans(this, signal);
		if (this.taps) syncNaming(this, this.taps);
		carry(app, pin, signal).catch(report);
		this.wearable?.run();
		if (phone && phone !== pin) this.#runPhonePin(phone, report).catch(report);
		return this.#sync.run(signal, (update, first) => {
			if (first) saved.restart();
			this.#applied(update, first);
		});
	}

	async #load() {
		await Promise.all([this.store.load(), this.outbox.load(), this.taps?.load()]);
		setPublicURL(this.store.state.games);
	}

	/** @param {Update} update @param {boolean} first */
	#applied(update, first) {
		const { face } = this.store.state;
		if (update.games) setPublicURL(update.games);
		if (update.brand) this.wearable?.setBrandVersion(update.versions.brand);
		if (face && (first || update.face)) void this.pin.show({ ...face, timeMs: update.timeMs });
		if (first || update.requests || update.friends || update.account) this.taps?.review();
		if (first) this.outbox.flush();
	}

	/** @param {SoftwarePin} phone of a hardware pin @param {(error: unknown) => void} report */
	async #runPhonePin(phone, report) {
		const { signal } = this;
		try {
			await this.#phoneApp.enter({ signal });
			carry(this.#phoneApp, phone, signal).catch(report);
			await this.requestSync.run(signal, () => this.taps?.review());
		} catch (error) {
			if (signal.aborted) return;
			if (!(error instanceof Refused && ["RETIRED_PIN", "SESSION_ENDED"].includes(error.reason))) throw error;
			if (await isRetired(phone)) await phone.forget();
			this.end();
		}
	}
}
