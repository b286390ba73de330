/** Invites someone at the desk who is not on the attendee list. */

import { randomCode } from "../../lib/code.js";
import { ask, showDialog } from "../../lib/ui/dialog.js";
import { h } from "../../lib/ui/draw.js";
import { bind } from "../../lib/ui/edits.js";
import words from "../../words/board/main.js";
import { describeError, drawError } from "../errors.js";
import { showCode } from "./action.js";
import { verbatim } from "./format.js";
import { matchRow } from "./invitation.js";
import { findSamePerson } from "./sameperson.js";

/** @import { Message } from "../../lib/api.js" */
/** @import { Call } from "../board.js" */

const fields = /** @type {const} */ (["name", "organisation", "email"]);
const newPerson = "new";

/**
 * Offers the invitations that the person may already have. No button is highlighted, because the main action is to choose one.
 * @param {Call} call @param {Message} attendee
 * @returns {Promise<string>} the chosen invitation's id, newPerson, or "" to return to the form
 */
async function offerExisting(call, attendee) {
	const invitations = await findSamePerson(attendee, async query => (await call("InvitationService/FindInvitations", { query })).invitations);
	if (!invitations.length) return newPerson;
	const { title, means, someoneElse, back } = words.alreadyInvited;
	return showDialog(close => h("dialog", { "aria-labelledby": "already-invited" },
		h("form", { method: "dialog" },
			h("h2", { id: "already-invited" }, title),
			h("p", {}, means),
			h("ul", { className: "same-person" }, invitations.map(one => matchRow(one, { open: () => close(one.id) }))),
			h("menu", {},
				h("button", { type: "button", onclick: () => close() }, back),
				h("button", { value: newPerson, subject: newPerson }, someoneElse)))));
}

/** @param {typeof fields[number]} name @param {Record<string, string>} typed */
function drawField(name, typed) {
	const keyboard = name === "email" ? { inputMode: "email" } : { autocapitalize: "words" };
	const binding = bind(typed[name], text => typed[name] = text);
	return h("label", {}, words.details[name], h("input", { name, dir: "auto", ...verbatim, ...keyboard, ...binding }));
}

/**
 * Asks for the details, creates the invitation and shows its code. After a failure, the form reopens as it was typed.
 * @param {Call} call @param {{ maySearch: boolean }} options whether the operator may look for an existing invitation
 * @returns {Promise<string | undefined>} the id of the new or existing invitation, or undefined if the operator cancels
 */
export async function walkIn(call, { maySearch }) {
	const [title, effect] = words.acts.walkIn;
	const typed = { name: "", organisation: "", email: "" };
	/** @type {Message | undefined} */
	let invitation;
	/** @type {unknown} */
	let error;

	/** @returns {Promise<string>} the invitation's id, or "" to return to the form */
	async function invite() {
		const attendee = Object.fromEntries(fields.map(name => [name, typed[name].trim()]));
		// A retry repeats the request, so a lost response leaves no duplicate. Edited details need a new identity, because the
		// gateway never changes an invitation.
		if (!invitation || JSON.stringify(attendee) !== JSON.stringify(invitation.attendee)) {
			const chosen = maySearch ? await offerExisting(call, attendee) : newPerson;
			if (chosen !== newPerson) return chosen;
			invitation = { identity: `walk-in ${randomCode()}`, code: randomCode(), movable: true, attendee };
		}
		const { results: [{ id, outcome }] } = await call("InvitationService/CreateInvitations", { invitations: [invitation] });
		if (!["INVITATION_OUTCOME_CREATED", "INVITATION_OUTCOME_UNCHANGED"].includes(outcome)) {
			invitation = undefined;
			throw new Error(words.changedElsewhere);
		}
		await showCode("walkIn", attendee.name, { code: invitation.code });
		return id;
	}

	const content = () => [fields.map(name => drawField(name, typed)), h("p", { className: "error", role: "alert" }, drawError(error))];
	while (await ask({ title, lines: [effect], content, answers: { yes: words.showInvitation }, cancel: words.no })) {
		error = undefined;
		try {
			const id = await invite();
			if (id) return id;
		} catch (failure) {
			if (!describeError(failure)) break; // the operator was signed out
			error = failure;
		}
	}
	return undefined;
}
