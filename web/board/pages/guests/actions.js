/** The changes that apply to one guest or to many. */

import { Refused } from "../../../lib/api.js";
import { ask, confirmDanger } from "../../../lib/dom.js";
import words from "../../../words/board/guests.js";
import { announce } from "../../parts.js";
import { explain, filters } from "./status.js";

/** @typedef {keyof typeof words.actions} Action */

/** The guests to whom each action applies. @type {[Action, import("./status.js").Selection][]} */
export const guestActions = [
	["CONFIRM", { states: ["GUEST_STATE_WITHHELD", "GUEST_STATE_DOUBTFUL", "GUEST_STATE_UNCONFIRMED"] }],
	["REINSTATE", filters.cancelled],
	["NEW_LINK", filters["not-joined"]],
	["CANCEL", filters["not-joined"]],
];

/** Asks whether to apply an action. @param {Action} action @param {string} who */
export async function confirmAction(action, who) {
	const { effect, yes } = words.actions[action];
	return action === "CANCEL" || action === "NEW_LINK" ? confirmDanger(yes, [who, effect], yes, words.goBack)
		: await ask(yes, [who, effect], { yes }, words.goBack) === "yes";
}

/** @param {import("../../client.js").API} api @param {Action} action @param {import("./status.js").Selection} selection */
export async function applyAction(api, action, selection) {
	const { changed } = await api.call("GuestService/ChangeGuests", { selection, action: `GUEST_ACTION_${action}` });
	announce(words.actions[action].done({ n: changed }));
}

/** A sentence about a number, unless that is zero. @param {(values: { n: number }) => string} sentence @param {number} n */
export const ifAny = (sentence, n) => n ? [sentence({ n })] : [];

/** What deleting guests does to their links, and to their details. @param {number} mailed how many of the links were mailed */
export const deletionWarnings = mailed => [mailed ? words.delete.mailed({ n: mailed }) : words.delete.notMailed, words.delete.erases];

/**
 * Asks whether to delete guests.
 * @param {import("../../client.js").API} api @param {import("./status.js").Selection} selection @param {string} [name] of the only guest
 * @returns {Promise<(() => Promise<void>) | undefined>} the function that deletes them, if the organiser agrees
 */
export async function confirmDeletion(api, selection, name) {
	const plan = await api.call("OrganiserService/DeleteGuests", { selection, dryRun: true }).catch(error => { throw new Error(explain(error)); });
	const report = (/** @type {typeof plan} */ { deleted, joined }) => announce([words.delete.done({ n: deleted }), ...ifAny(words.delete.joined, joined)].join(" "));
	if (!plan.deleted) return async () => report(plan); // they have just joined, or someone else has deleted them
	const title = name ? words.delete.titleOne({ name }) : words.delete.title({ n: plan.deleted });
	if (!await confirmDanger(title, [...deletionWarnings(plan.mailed), ...ifAny(words.delete.joined, plan.joined)], words.delete.yes, words.goBack)) return;
	return () => api.call("OrganiserService/DeleteGuests", { selection, atMost: plan.deleted }).then(report, error => {
		throw error instanceof Refused && error.reason === "STALE" ? new Error(words.delete.grown) : error;
	});
}
