/** The changes that apply to one guest or to many. */

import { Refused } from "../../../lib/api.js";
import { ask, confirmDanger } from "../../../lib/ui/dialog.js";
import words from "../../../words/board/guests.js";
import { announce } from "../../parts.js";
import { filters, throwExplained } from "./status.js";

/** @typedef {keyof typeof words.actions} GuestAction */

/** @type {{ name: GuestAction, appliesTo: import("./status.js").Selection }[]} */
export const guestActions = [
	{ name: "CONFIRM", appliesTo: { states: ["GUEST_STATE_WITHHELD", "GUEST_STATE_DOUBTFUL", "GUEST_STATE_UNCONFIRMED"] } },
	{ name: "REINSTATE", appliesTo: filters.cancelled },
	{ name: "NEW_LINK", appliesTo: filters["not-joined"] },
	{ name: "CANCEL", appliesTo: filters["not-joined"] },
];

/** Asks whether to apply an action. @param {GuestAction} action @param {string} who */
export async function confirmAction(action, who) {
	const { effect, yes } = words.actions[action];
	const danger = action === "CANCEL" || action === "NEW_LINK";
	return await ask({ title: yes, lines: [who, effect], answers: { yes }, cancel: words.goBack, danger }) === "yes";
}

/** @param {import("../../client.js").API} api @param {GuestAction} action @param {import("./status.js").Selection} selection */
export async function applyAction(api, action, selection) {
	const { changed } = await api.call("GuestService/ChangeGuests", { selection, action: `GUEST_ACTION_${action}` });
	announce(words.actions[action].done({ n: changed }));
}

/** A sentence about a number, unless that is zero. @param {(values: { n: number }) => string} sentence @param {number} n */
export const ifAny = (sentence, n) => n ? [sentence({ n })] : [];

/** What deleting guests does to their links. @param {number} mailed how many of the links were mailed */
export const linkWarning = mailed => mailed ? words.delete.mailed({ n: mailed }) : words.delete.notMailed;

/** @param {{ deleted: number, joined: number }} counts */
const reportDeletion = ({ deleted, joined }) => announce([words.delete.done({ n: deleted }), ...ifAny(words.delete.joined, joined)].join(" "));

/**
 * Asks whether to delete guests.
 * @param {import("../../client.js").API} api @param {import("./status.js").Selection} selection @param {string} [name] of the only guest
 * @returns {Promise<(() => Promise<void>) | undefined>} the function that deletes them, if the organiser agrees
 */
export async function confirmDeletion(api, selection, name) {
	const plan = await api.call("OrganiserService/DeleteGuests", { selection, dryRun: true }).catch(throwExplained);
	if (!plan.deleted) return async () => reportDeletion(plan); // they have just joined, or someone else has deleted them
	const title = name ? words.delete.titleOne({ name }) : words.delete.title({ n: plan.deleted });
	const lines = [linkWarning(plan.mailed), words.delete.erases, ...ifAny(words.delete.joined, plan.joined)];
	if (!await confirmDanger({ title, lines, confirm: words.delete.yes, cancel: words.goBack })) return;
	return () => api.call("OrganiserService/DeleteGuests", { selection, atMost: plan.deleted }).then(reportDeletion, error => {
		throw error instanceof Refused && error.reason === "STALE" ? new Error(words.delete.grown) : error;
	});
}
