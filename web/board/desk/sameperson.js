/** Finds the invitations that someone may already have, before they get a second one. */

import { terms } from "../../lib/search.js";

/** @typedef {{ name?: string, email?: string }} Details */

/** A name without case, accents, spacing or word order. */
const forms = (name = "") => [terms(name).join(""), terms(name).sort().join(" ")];
const address = (email = "") => email.trim().toLowerCase();

/**
 * Returns up to five invitations with the same name or address. Those with both come first.
 * @template {{ id: string, attendee?: Details }} Invitation
 * @param {Details} typed @param {(query: string) => Promise<Invitation[]>} search
 */
export async function findSamePerson({ name = "", email = "" }, search) {
	const found = await Promise.all([email.trim(), name.trim()].filter(Boolean).map(search)), wanted = forms(name);
	const score = (/** @type {Invitation} */ { attendee }) => Number(forms(attendee?.name).some((form, i) => form && form === wanted[i])) +
		Number(!!address(email) && address(attendee?.email) === address(email));
	return [...new Map(found.flat().map(one => [one.id, one])).values()].filter(score).sort((a, b) => score(b) - score(a)).slice(0, 5);
}
