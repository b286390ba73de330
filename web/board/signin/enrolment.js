/** An enrolled browser as an operator: it renews its tokens with its key until it signs out or is revoked. */

import { call, persist, Refused } from "../../lib/api.js";
import { toBase64URL } from "../../lib/bytes.js";
import { signJWS } from "../../lib/sign.js";
import { confirmDanger } from "../../lib/ui/dialog.js";
import words from "../../words/board/signin.js";
import { isLastOrganiser, labelOf } from "./access.js";
import { forgetKey, storedKeys } from "./keys.js";

/**
 * @typedef {import("./keys.js").StaffKey} StaffKey
 * @typedef {<T>(link: string, send: (proof: string) => Promise<T>) => Promise<T>} Prove signs a proof and sends it, again if necessary
 * @typedef {{ id: string, jwk: string, prove: Prove }} Enrolment
 */

/** A token lasts 15 minutes, and ends the streams that use it. These are its ages, in ms, when it is renewed and when it is useless. */
const renewAfter = 5 * 60_000, uselessAfter = 14 * 60_000;
const timeoutMs = 10_000;
/** The states from which an enrolment never returns. A lapsed one works again if the previous operator key is put back. */
const finalStates = ["signed_out", "expired", "revoked"];

/** Learns the gateway's time and the log's epoch from its refusals. @param {StaffKey} stored @returns {Prove} */
function prover({ id, games, key, jwk }) {
	let aheadMs = 0, epoch = 1;
	return async (link, send) => {
		for (let attempt = 1;; attempt++) {
			const random = toBase64URL(crypto.getRandomValues(new Uint8Array(16))), iat = Math.floor((Date.now() + aheadMs) / 1000);
			try {
				return await send(await signJWS(key, jwk, "pinfold-staff", { epoch, iat, iss: games, link, random, sub: id }));
			} catch (error) {
				if (!(error instanceof Refused) || attempt === 4) throw error;
				if (error.reason === "CLOCK_WRONG") aheadMs = Number(error.metadata.time_ms) - Date.now();
				else if (error.reason === "EPOCH_CHANGED") epoch = Number(error.metadata.epoch);
				else if (error.reason !== "STALE") throw error;
			}
		}
	};
}

/** The enrolment's state if a renewal shows that it is not active, and otherwise "". @param {unknown} error */
const endedState = error => !(error instanceof Refused) ? ""
	: error.reason === "SESSION_ENDED" ? error.metadata.state : error.reason === "NOT_ALLOWED" ? "unknown" : "";

/** @param {string} state */
const endedText = state => /** @type {Record<string, string>} */ (words.ended)[state] ?? words.ended.lapsed;

/** Renews for the first time. @param {StaffKey} stored @returns {Promise<import("../signin.js").Operator>} */
export async function useKey(stored) {
	const prove = prover(stored), end = new AbortController(), limit = () => AbortSignal.timeout(timeoutMs);
	let token = "", renewedAt = 0;
	/** @type {Promise<unknown> | undefined} */
	let renewing;

	async function renew() {
		try {
			const response = await prove("", proof => call("StaffService/RenewStaffToken", { proof }, { signal: limit() }).catch(error => {
				throw error instanceof Refused ? error : new Refused({ code: "deadline_exceeded" });
			}));
			token = response.token;
			renewedAt = Date.now();
			return /** @type {import("./access.js").StaffMember} */ (response.member);
		} catch (error) {
			const state = endedState(error);
			if (finalStates.includes(state)) await forgetKey(stored.id).catch(() => {});
			if (state) end.abort(endedText(state));
			throw error;
		}
	}

	async function currentToken() {
		const age = Math.abs(Date.now() - renewedAt);
		if (age < renewAfter) return token;
		const renewal = renewing ??= renew().finally(() => { renewing = undefined; });
		if (age < uselessAfter) renewal.catch(() => {});
		else await renewal;
		return token;
	}

	/** @template {"ListStaff" | "SignOutStaff"} M @param {M} method */
	const tryCall = method => currentToken().then(token => call(`StaffService/${method}`, {}, { token, signal: limit() })).catch(() => undefined);

	const member = await renew();
	return {
		games: member.games, name: member.name, label: labelOf(member), roles: member.organiser ? [...member.roles, "organiser"] : member.roles,
		ends: Number(member.expiresMs) || Infinity, ended: end.signal, enrolment: { id: stored.id, jwk: JSON.stringify(stored.jwk), prove },
		token: currentToken,
		async refused() {
			renewedAt = 0;
			await currentToken();
		},
		async signOut() {
			const last = member.organiser && isLastOrganiser((await tryCall("ListStaff"))?.members ?? [], stored.id);
			const lines = [last ? words.lastOrganiser : words.signOutMeans];
			if (!await confirmDanger({ title: words.signOutTitle, lines, confirm: words.signOut, cancel: words.stay })) return;
			await tryCall("SignOutStaff"); // if that fails, deleting the key still ends this browser's access
			await forgetKey(stored.id);
			end.abort("");
		},
		leave: () => end.abort(""),
	};
}

/**
 * Finds the stored enrolment that the gateway accepts. It waits while the gateway is unavailable.
 * @param {Parameters<typeof persist>[1]} options
 * @returns {Promise<{ operator?: import("../signin.js").Operator, notice: string }>} notice says why an earlier enrolment has ended
 */
export async function resume(options) {
	let notice = "";
	for (const stored of await storedKeys()) {
		try {
			return { operator: await persist(() => useKey(stored), options), notice: "" };
		} catch (error) {
			const state = endedState(error);
			if (!state) throw error;
			if (state !== "unknown") notice = endedText(state);
		}
	}
	return { notice };
}
