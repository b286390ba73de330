/** The changes that apply to one guest or to many. */

import { ask, confirmDanger } from "../../../lib/dom.js";
import words from "../../../words/board/guests.js";
import { announce } from "../../parts.js";
import { filters } from "./status.js";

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
