/** The filters and statuses of guests, which the Guests and Print pages share. */

import { Refused } from "../../../lib/api.js";
import { h } from "../../../lib/ui/draw.js";
import words from "../../../words/board/guests.js";
import { fromNow } from "../../dates.js";
import { describeError } from "../../errors.js";
import { callout, chip } from "../../parts.js";

/**
 * @import { Guest, GuestCount, GuestSelection } from "../../../lib/messages.js"
 * @typedef {Partial<GuestSelection>} Selection
 * @typedef {keyof typeof words.filters} Filter
 * @typedef {keyof typeof words.statuses} Status
 */

/** @type {Record<Filter, Selection>} */
export const filters = {
	all: {},
	"not-mailed": { states: ["GUEST_STATE_READY"], mail: ["MAIL_STATE_NOT_SENT", "MAIL_STATE_FAILED"] },
	"no-address": { states: ["GUEST_STATE_READY"], mail: ["MAIL_STATE_NO_ADDRESS"] },
	"not-joined": { states: ["GUEST_STATE_READY", "GUEST_STATE_WITHHELD", "GUEST_STATE_DOUBTFUL", "GUEST_STATE_UNCONFIRMED", "GUEST_STATE_NO_LINK"] },
	joined: { states: ["GUEST_STATE_JOINED"] },
	problems: { problems: true },
	cancelled: { states: ["GUEST_STATE_CANCELLED"] },
};

/** Keeps the counts whose states a selection matches. @param {GuestCount[]} counts @param {Selection} selection */
export const matching = (counts, { states = [], mail = [], problems }) => counts.filter(one =>
	(!states.length || states.includes(one.state)) && (!mail.length || mail.includes(one.mail)) && (!problems || one.problem));

/** @param {GuestCount[]} counts @param {Selection} [selection] */
export const total = (counts, selection = {}) => matching(counts, selection).reduce((sum, { guests }) => sum + guests, 0);

/** The mail state of a guest who is ready, and otherwise the state. @param {Pick<Guest, "state" | "mail"> & { handedOut?: boolean }} guest */
export function statusOf({ state, mail, handedOut }) {
	if (handedOut) return "HANDED_OUT";
	return /** @type {Status} */ ((state === "GUEST_STATE_READY" ? mail : state).replace(/^.+_STATE_/, ""));
}

/** @param {Status} status @param {string} [text] */
export function statusChip(status, text = words.statuses[status][0]) {
	if (status === "JOINED") return chip(text, "good");
	return chip(text, ["SENT", "NOT_SENT", "NO_ADDRESS", "HANDED_OUT", "CANCELLED"].includes(status) ? "" : "bad");
}

/** @param {Guest} guest @param {number} now */
export function statusText(guest, now) {
	const status = statusOf(guest);
	if (status !== "SENT") return words.statuses[status][0];
	const when = fromNow(Math.min(Number(guest.mailedMs), now), now);
	return guest.reminded ? words.reminded({ when }) : words.mailed({ when });
}

/** How someone without an invitation joined, or "" if they have one. @param {Guest} guest @returns {string} */
export const originOf = ({ origin }) => /** @type {Record<string, string>} */ (words.origins)[origin.replace("GUEST_ORIGIN_", "")] ?? "";

/** The name or address that staff may know, or "". @param {Guest} guest */
export const knownName = ({ attendee, publicName }) => attendee?.name || publicName || attendee?.email || "";

/** @param {Guest} guest */
export const nameOf = guest => knownName(guest) || originOf(guest) || words.anonymous;

/** Whether nobody can join any more. @param {import("../../store.js").Store} store */
export function isClosed(store) {
	const { closesMs = "0", timeMs = "0" } = store.get("GetGames") ?? {};
	return closesMs !== "0" && Number(timeMs) >= Number(closesMs);
}

/** Words an error. The gateway's own texts for these two name a command or a flag. @param {unknown} error */
export function explain(error) {
	if (error instanceof Refused && error.reason === "CLOSED") return words.closed;
	return error instanceof Refused && error.metadata.notice === "no_public_url" ? words.noURL : describeError(error);
}

/** Throws an error again in those words. @param {unknown} error @returns {never} */
export function throwExplained(error) {
	throw new Error(explain(error));
}

/** Warns if a mailing is running, because that mails new guests too. @param {import("../../store.js").Store} store */
export const mailingWarning = store => isMailing(store) && callout("warning", h("p", {}, words.mailingRuns));

/** @param {import("../../store.js").Store} store */
export function isMailing(store) {
	const { state, options, announcement } = store.get("MailService/GetMailing") ?? {};
	return state === "MAILING_STATE_RUNNING" && !announcement && !options?.message?.round && !options?.selection?.ids.length;
}
