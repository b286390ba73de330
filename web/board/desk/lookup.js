/** Finds whom the text in the desk's search field means. */

import { Refused } from "../../lib/api.js";
import words from "../../words/board/main.js";
import { linkedBadge } from "./badges.js";
import { isWholeID, parseID } from "./format.js";
import { findMatches } from "./matches.js";

/**
 * @typedef {import("./person.js").PersonPage} PersonPage
 * @typedef {{ person?: PersonPage, matches?: import("./matches.js").Matches, error?: string }} Result
 *
 * @typedef {object} Finder
 * @property {import("../board.js").Call} call
 * @property {boolean} byName whether the operator may search by name
 * @property {Set<string>} seen the pin ids and wearer ids that were shown
 * @property {(id: string) => Promise<PersonPage>} loadPage
 */

/** @param {unknown} error */
function isUnknownID(error) {
	return error instanceof Refused && (["UNKNOWN_PIN", "UNPAIRED_PIN"].includes(error.reason) || error.code === "invalid_argument");
}

/** @param {Finder} finder @param {string} id a badge's @returns {Promise<Result>} */
async function findOwner({ call, loadPage }, id) {
	const { badges: [badge] = [] } = await call("BadgeService/FindBadges", { id });
	if (!badge) return { error: words.badges.unknown };
	const owner = badge.wearer || badge.invitation;
	return owner ? { person: await loadPage(owner) } : { error: words.badges.blank };
}

/**
 * Tries the text as a badge's link, as an id, then as invitation details or a public name, then as part of an id that was shown before.
 * @param {Finder} finder @param {string} text @param {{ submitted?: boolean }} options whether the operator has finished typing
 * @returns {Promise<Result>}
 */
export async function lookUp(finder, text, { submitted }) {
	const { call, byName, seen, loadPage } = finder;
	if (!text) return {};
	if (byName && linkedBadge(text)) return findOwner(finder, linkedBadge(text));
	const id = parseID(text);
	try {
		if (isWholeID(id)) return { person: await loadPage(id) };
	} catch (error) {
		if (!isUnknownID(error)) throw error;
	}
	const matches = byName ? await findMatches(call, text) : undefined;
	if (matches?.people.length) return { matches, error: matches.warning };
	const partial = submitted && id.length >= 4 ? Array.from(seen).filter(one => one.includes(id)) : [];
	if (partial.length === 1) return { person: await loadPage(partial[0]) };
	if (matches?.near.length) return { matches, error: matches.warning };
	if (isWholeID(id) && (!byName || /\d/.test(text))) return { error: words.notFound };
	if (byName) return { error: matches?.warning || words.noMatch };
	return submitted ? { error: words.wanted } : {};
}
