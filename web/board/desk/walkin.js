/** Invites someone at the desk who is not on the attendee list. */

import { randomCode } from "../../lib/code.js";
import { ask, make } from "../../lib/dom.js";
import words from "../../words/board/main.js";
import { showCode } from "./action.js";
import { errorNodes } from "../errors.js";
import { verbatim } from "./format.js";
import { matchRow } from "./invitation.js";
import { findSamePerson } from "./sameperson.js";

/** @typedef {import("../../lib/api.js").Message} Message */

/**
 * Offers the invitations that the person may already have.
 * @param {Message[]} invitations
 * @returns {Promise<{ id?: string, isNew: boolean }>} the chosen invitation, or whether the person is someone else
 */
async function offer(invitations) {
	const { title, means, someoneElse, back } = words.alreadyInvited;
	/** @type {string | undefined} */
	let id;
	const list = make("ul", { className: "same-person" }, ...invitations.map(one => matchRow(one, () => {
		id = one.id;
		list.closest("dialog")?.close("");
	})));
	const answer = ask(title, [means], { yes: someoneElse }, back, list);
	list.closest("dialog")?.querySelector("menu .act")?.classList.remove("act"); // the main action is to choose an invitation
	const isNew = await answer === "yes";
	return { id, isNew };
}

/**
 * Asks for the details, creates the invitation and shows its code. After a failure, the form reopens as it was typed.
 * @param {import("../board.js").Call} call @param {boolean} maySearch whether the operator may look for an existing invitation
 * @returns {Promise<string | undefined>} the id of the new or existing invitation, or undefined if the operator cancels
 */
export async function walkIn(call, maySearch) {
	const [title, effect] = words.acts.walkIn, error = make("p", { className: "error", role: "alert" });
	const inputs = /** @type {const} */ (["name", "organisation", "email"]).map(name =>
		make("input", { name, dir: "auto", ...verbatim, ...name === "email" ? { inputMode: "email" } : { autocapitalize: "words" } }));
	const fields = inputs.map(input => make("label", {}, words.details[/** @type {"name"} */ (input.name)], input));
	/** @type {Message | undefined} */
	let invitation;
	while (await ask(title, [effect], { yes: words.showInvitation }, words.no, ...fields, error)) {
		const attendee = Object.fromEntries(inputs.map(input => [input.name, input.value.trim()]));
		error.textContent = "";
		try {
			// A retry repeats the request, so a lost response leaves no duplicate. Edited details need a new identity, because the
			// gateway never changes an invitation.
			if (!invitation || JSON.stringify(attendee) !== JSON.stringify(invitation.attendee)) {
				const existing = maySearch ? await findSamePerson(attendee, async query => (await call("InvitationService/FindInvitations", { query })).invitations) : [];
				const chosen = existing.length ? await offer(existing) : { isNew: true };
				if (chosen.id) return chosen.id;
				if (!chosen.isNew) continue;
				invitation = { identity: `walk-in ${randomCode()}`, code: randomCode(), movable: true, attendee };
			}
			const { results: [{ id, outcome }] } = await call("InvitationService/CreateInvitations", { invitations: [invitation] });
			if (["INVITATION_OUTCOME_CREATED", "INVITATION_OUTCOME_UNCHANGED"].includes(outcome)) {
				await showCode("walkIn", attendee.name, { code: invitation.code });
				return id;
			}
			[invitation, error.textContent] = [undefined, words.changedElsewhere];
		} catch (failure) {
			error.replaceChildren(...errorNodes(failure));
			if (!error.textContent) return undefined; // the operator was signed out
		}
	}
	return undefined;
}
