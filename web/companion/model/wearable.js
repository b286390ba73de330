/** Keeps a hardware pin's picture and marks up to date, and reports the state of that work. */

import { Pauses, Refused, onWake, sleep } from "../../lib/api.js";
import { LinkEnded, NOT_PRESSED } from "../../lib/bluetooth-link.js";
import { sendPicture } from "../../lib/bluetooth-picture.js";
import { fromBase64, toBase64 } from "../../lib/bytes.js";
import { setDesign } from "./outbox.js";

/**
 * @import { Picture, Progress } from "../../lib/bluetooth-picture.js"
 * @typedef {"checking" | "sending" | "paused" | "current" | "disconnected" | "offline" | "failed"
 *     | "unknown" | "unsupported" | "oldGateway" | "finished"} Status
 */

/** The wait after a failure, or after a gateway without GetWornPicture. */
const retryMs = 10 * 60_000;
/** The longest backoff while the gateway is unavailable. */
const maxBackoffMs = 30_000;
/** How often the marks are checked without a change, because closing depends on the time. */
const marksEveryMs = 30_000;
/** A longer wait for the pin is reported as a pause. */
const longWaitMs = 5_000;
/** After this many lost links without progress, the transfer may be their cause. It then stops, so that taps get through. */
const maxLostLinks = 5;
/** The views are redrawn this many times during a transfer. */
const progressSteps = 20;

export class Wearable {
	/** How much of the picture the pin has, from 0 to 1. */
	progress = 0;
	#visit;
	#pin;
	/** @type {Status} */
	#status = "checking";
	#attempt = new AbortController();
	/** The last value of #currentInputs, or "" after an edit. */
	#inputs = "";
	#brandVersion = "";
	/** @type {Picture | undefined} */
	#picture;
	/** Whether the picture was fetched since the inputs changed. */
	#fresh = false;
	#keepPicture = true;
	#lostLinks = 0;

	/** @param {import("./visit.js").Visit} visit @param {import("../../lib/bluetooth.js").BluetoothPin} pin */
	constructor(visit, pin) {
		this.#visit = visit;
		this.#pin = pin;
	}

	/** @returns {Status} */
	get status() {
		if (this.#pin.pictureFormat === undefined) return "unknown";
		if (this.#pin.pictureFormat === 0) return "unsupported";
		if (!this.#keepPicture) return "oldGateway";
		if (this.#status === "finished") return "finished";
		if (!this.#pin.near) return "disconnected";
		const [edit] = this.#edits;
		if (edit) return this.#visit.outbox.status(edit) === "waiting" ? "offline" : "checking";
		return this.#status;
	}

	/** Follows the account and the link until the visit ends. */
	run() {
		const { app, store, signal } = this.#visit;
		const retryIfOffline = () => this.#status === "offline" && this.#restart();
		store.addEventListener("change", () => this.#review(), { signal });
		for (const type of ["link", "reset"]) this.#pin.addEventListener(type, () => this.#followLink(), { signal });
		app.addEventListener("online", retryIfOffline, { signal });
		onWake(retryIfOffline, signal);
		onWake(() => document.hidden || this.#pin.reclaim(), signal);
		const timer = setInterval(() => this.#sendMarks(), marksEveryMs);
		signal.addEventListener("abort", () => {
			clearInterval(timer);
			this.#attempt.abort();
			this.#sendMarks();
		});
		this.#review();
	}

	/** The branding has the organiser's pictures, and the store does not hold its version. @param {string} version */
	setBrandVersion(version) {
		this.#brandVersion = version;
		this.#review();
	}

	/** Fetches the picture again and sends it, also after a failure. */
	refresh() {
		this.#fresh = false;
		this.#lostLinks = 0;
		this.#restart();
	}

	/** The methods of the unconfirmed edits that may change the picture. */
	get #edits() {
		return /** @type {const} */ ([setDesign, "ChooseBackground"]).filter(method => {
			const edit = this.#visit.outbox.get(method);
			return edit && !edit.refused;
		});
	}

	/** Changes whenever the gateway may draw another picture. */
	get #currentInputs() {
		const { design, holdings, editions, awards, face, position } = this.#visit.store.state;
		return JSON.stringify([design, holdings?.worn, editions?.topicVersion, awards?.chosen, face?.background, position?.epoch, this.#brandVersion]);
	}

	#review() {
		this.#sendMarks();
		const before = this.#inputs;
		this.#inputs = this.#edits.length > 0 ? "" : this.#currentInputs;
		if (this.#inputs && this.#inputs !== before) this.refresh();
	}

	#sendMarks() {
		const { trading, signal } = this.#visit;
		this.#pin.setFlags({
			keepPicture: this.#keepPicture,
			packWaiting: !signal.aborted && trading.packs > 0,
			offerWaiting: !signal.aborted && trading.received.length > 0,
		});
	}

	#followLink() {
		if (document.hidden) this.#fresh = false; // a hidden tab has no stream, and another phone may have sent a newer picture
		if (this.#pin.near && !["failed", "oldGateway", "finished"].includes(this.#status)) this.#restart();
		this.#visit.store.notify();
	}

	/** @param {Status} status @param {number} [progress] */
	#report(status, progress = this.progress) {
		const moved = Math.floor(progress * progressSteps) !== Math.floor(this.progress * progressSteps);
		if (moved || status !== this.#status) this.#visit.store.notify();
		this.#status = status;
		this.progress = progress;
	}

	#restart() {
		this.#attempt.abort();
		this.#attempt = new AbortController();
		this.#report("checking");
		if (!this.#visit.signal.aborted) void this.#update(this.#attempt.signal);
	}

	/** Retries until the pin has the picture or needs a new link. @param {AbortSignal} signal */
	async #update(signal) {
		const pauses = new Pauses();
		while (!signal.aborted && this.#pin.near && this.#pin.pictureFormat) {
			try {
				await sendPicture(this.#pin, await this.#fetch(signal), { signal, report: progress => this.#followProgress(progress) });
				this.#lostLinks = 0;
				return this.#report("current", 0);
			} catch (error) {
				if (signal.aborted) return;
				const status = this.#recordFailure(error);
				this.#report(status);
				if (status === "disconnected" || status === "finished") return;
				const transient = status === "offline" || status === "checking";
				await sleep(transient ? pauses.next(error, maxBackoffMs) : retryMs, signal);
			}
		}
		if (!signal.aborted) this.#report("disconnected");
	}

	/** @param {AbortSignal} signal @returns {Promise<Picture>} */
	async #fetch(signal) {
		const { app, store } = this.#visit;
		const known = this.#picture;
		if (known && this.#fresh) return known;
		const request = { knownId: known && toBase64(known.id), minSeq: store.state.position?.seq };
		const { id, picture } = await app.call("ParticipantService/GetWornPicture", request, { signal, optional: true });
		signal.throwIfAborted();
		this.#picture = known && !picture ? known : { id: fromBase64(id), bytes: fromBase64(picture) };
		this.#fresh = true;
		this.#keepPicture = true;
		this.#sendMarks();
		return this.#picture;
	}

	/** @param {Progress} progress */
	#followProgress({ part, waitMs }) {
		if (part > this.progress) this.#lostLinks = 0;
		this.#report(waitMs > longWaitMs ? "paused" : "sending", part);
	}

	/** @param {unknown} error @returns {Status} */
	#recordFailure(error) {
		if (error instanceof Refused && error.unimplemented) {
			this.#keepPicture = false;
			return "oldGateway";
		}
		if (error instanceof Refused && error.reason === "CLOSED") return "finished"; // the pin keeps its last picture
		if (error instanceof Refused && error.passes) return error.code === "resource_exhausted" ? "checking" : "offline";
		if (error instanceof Error && error.cause === NOT_PRESSED) return "disconnected"; // the courier asks for the press
		if (error instanceof LinkEnded && ++this.#lostLinks < maxLostLinks) return "disconnected";
		console.warn(error);
		this.#picture = undefined; // it may be corrupt
		return "failed";
	}
}
