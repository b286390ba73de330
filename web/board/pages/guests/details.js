/** A guest's details while they are being edited, with their draft. */

import { Edits } from "../../../lib/ui/edits.js";
import { loadDraft, saveDraft } from "../../drafts.js";

/** @import { Attendee, Guest } from "../../../lib/messages.js" */

export const detailNames = /** @type {const} */ (["name", "email", "organisation", "ticket"]);

/** @param {Guest} [guest] */
export const hasJoined = guest => guest?.state === "GUEST_STATE_JOINED";

/** @param {Guest} [guest] */
const draftName = guest => `guest ${guest?.id ?? "new"}`;

/** @param {Guest} [guest] @returns {Attendee} */
function detailsOf(guest) {
	const { name = "", email = "", organisation = "", ticket = "" } = guest?.attendee ?? {};
	return { name, email, organisation, ticket };
}

export class Details {
	/** The stored details that the edits are based on. @type {Attendee} */
	was;
	/** @type {Edits<Attendee>} */
	#edits;
	#games;
	#draftName;

	/** @param {string} games @param {Guest} [guest] undefined for a new person */
	constructor(games, guest) {
		this.#games = games;
		this.#draftName = draftName(guest);
		const draft = hasJoined(guest) ? undefined : loadDraft(games, this.#draftName);
		this.was = draft?.was ?? detailsOf(guest);
		this.#edits = new Edits(draft?.typed);
		this.#storeDraft();
	}

	/** What the fields show. */
	get typed() {
		return this.#edits.over(this.was);
	}

	get isEdited() {
		return detailNames.some(name => this.typed[name] !== this.was[name]);
	}

	/** @param {Partial<Attendee>} values */
	edit(values) {
		this.#edits.set(values);
		this.#storeDraft();
	}

	discard() {
		this.#edits = new Edits();
		this.#storeDraft();
	}

	/** Shows a guest's stored details, except in fields that were edited. @param {Guest} guest @param {Attendee} [sent] what a save has just stored */
	follow(guest, sent = this.was) {
		this.#edits.saved(sent);
		this.was = detailsOf(guest);
		if (hasJoined(guest)) this.#edits.set({ ...this.was, name: this.typed.name }); // only the name can still change
		saveDraft(this.#games, this.#draftName, undefined);
		this.#draftName = draftName(guest); // a new person now has an id
		this.#storeDraft();
	}

	#storeDraft() {
		saveDraft(this.#games, this.#draftName, this.isEdited ? { was: this.was, typed: this.typed } : undefined);
	}
}
