/** Shows invitations: one person's details, and a list of search matches. */

import { h } from "../../lib/ui/draw.js";
import words from "../../words/board/main.js";

/**
 * @typedef {import("../../lib/api.js").Message} Message
 * @typedef {import("../../lib/ui/draw.js").Child} Child
 * @typedef {{ label: string, text: string }} Detail
 */

/** An email address may wrap anywhere, but a name may not. @param {string} text */
const isolated = text => h("bdi", { className: text.includes("@") ? "breakable" : undefined }, text);

/** The best available name for an invited person, or "". @param {Message} [invitation] */
export const nameOf = invitation => invitation?.attendee?.name || invitation?.attendee?.email || "";

/** @param {Message} invitation @param {(keyof typeof words.details)[]} [fields] @returns {Detail[]} those that are not empty */
export function detailsOf({ attendee }, fields = ["name", "organisation", "email", "ticket"]) {
	return fields.filter(field => attendee?.[field]).map(field => ({ label: words.details[field], text: attendee[field] }));
}

/** @param {Detail[]} details @param {...Child} more further terms and descriptions */
export function detailList(details, ...more) {
	return h("dl", { className: "details" }, details.map(({ label, text }) => [h("dt", {}, label), h("dd", {}, isolated(text))]), more);
}

/** @param {"joined" | "cancelled" | "notJoined"} state */
const stateTag = state => h("span", { className: `tag ${state}` }, words[state]);

/** @param {Message} invitation */
export function joinState({ wearer, cancelled }) {
	if (wearer) return stateTag("joined");
	return stateTag(cancelled ? "cancelled" : "notJoined");
}

/**
 * A search match, with everything that tells namesakes apart.
 * @param {Message} invitation @param {{ open: () => unknown, mark?: Child, footnote?: Child }} options the mark follows the name
 */
export function matchRow(invitation, { open, mark, footnote }) {
	const { name, organisation, email, ticket } = invitation.attendee ?? {};
	return h("li", { key: invitation.id },
		h("button", { type: "button", onclick: open },
			h("strong", {}, isolated(name || words.unnamed), mark),
			joinState(invitation),
			h("small", {}, [organisation, email, ticket].filter(Boolean).map(isolated)),
			footnote));
}
