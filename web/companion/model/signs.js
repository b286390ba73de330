/** Sends the codes of the signs that the wearer has scanned. A code stays in the browser until the gateway has answered it. */

import { Refused } from "../../lib/api.js";
import { editSigns, holdSign, signCode } from "./address.js";
import { callTimeoutMs } from "./scans.js";
import { serialize } from "./serialize.js";

/**
 * number is 0 if the visit gave no copy. early means that the event had not opened.
 * @typedef {{ edition: number, number: number, again: boolean, refusal: string, early?: boolean }} Outcome
 */

/** A scan is sent without its time for this long, because an older gateway rejects the field. */
const freshMs = 10_000;

export class Signs {
	/** Whether a stored code is waiting for a connection. */
	waiting = false;
	/** The outcomes that the wearer has not seen, oldest first. @type {Outcome[]} */
	outcomes = [];
	#visit;

	/** @param {Pick<import("./visit.js").Visit, "app" | "store" | "trading" | "signal">} visit */
	constructor(visit) {
		this.#visit = visit;
	}

	/** Sends the stored codes and each newly scanned one, until the visit ends. */
	run() {
		const { app, signal } = this.#visit;
		addEventListener("hashchange", () => { if (signCode(location.hash)) holdSign(app).then(this.#send, console.warn); }, { signal });
		document.addEventListener("visibilitychange", this.#send, { signal });
		app.addEventListener("online", this.#send, { signal });
		this.#send();
	}

	#send = serialize(async () => {
		const { app, store, signal } = this.#visit;
		while (!signal.aborted && app.wearer && !document.hidden) {
			const [sign] = await editSigns(signs => signs);
			try {
				if (sign) await this.#report(sign);
			} catch (error) {
				if (!this.waiting) store.notify();
				this.waiting = true;
				throw error;
			}
			if (sign || this.waiting) store.notify();
			this.waiting = false;
			if (!sign) return;
		}
	});

	/** The time of a scan that had to wait, by the gateway's clock. @param {import("./address.js").Sign} sign */
	#scannedMs({ deviceMs = Date.now(), gatewayMs }) {
		const ageMs = Date.now() - deviceMs;
		return Math.abs(ageMs) < freshMs ? undefined : String(Math.round(gatewayMs ?? this.#visit.app.nowMs - ageMs));
	}

	/** After a lost response, the gateway reports a repeated visit. The places visited before the first attempt tell the two apart. @param {import("./address.js").Sign} scan */
	async #report(scan) {
		const { code, visited } = scan, scannedMs = this.#scannedMs(scan);
		const { store, trading } = this.#visit;
		if (!visited) await editSigns(signs => signs.map(sign => sign.code === code ? { ...sign, visited: store.state.holdings?.visited ?? [] } : sign));
		const outcome = await trading.command("VisitPlace", { code, scannedMs }, AbortSignal.timeout(callTimeoutMs)).then(
			({ edition, number, again }) => ({ edition, number, again: again && (visited?.includes(edition) ?? true), refusal: number ? "" : "SOLD_OUT" }),
			error => {
				// A scan with a time waits for an upgraded gateway.
				if (!(error instanceof Refused && (error.metadata.refusal || error.code === "invalid_argument" && !scannedMs))) throw error;
				const { edition = 0, refusal = "UNKNOWN_EDITION", early } = error.metadata;
				return { edition: Number(edition), number: 0, again: false, refusal, early: !!early };
			});
		const dependsOnTime = ["WRONG_DAY", "CLOSED"].includes(outcome.refusal);
		const left = await editSigns(signs => signs.filter(sign => sign.code !== code || dependsOnTime && sign.deviceMs !== scan.deviceMs));
		if (left.some(sign => sign.code === code)) return; // a later scan of this sign may count
		if (signCode(location.hash) === code) history.replaceState(history.state, "", "#trade"); // or a reload would scan it again
		this.outcomes.push(outcome);
	}
}
