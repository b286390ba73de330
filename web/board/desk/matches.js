/** The desk's search by text, which covers invitation details and public names. */

import { button, make } from "../../lib/dom.js";
import boardWords from "../../words/board/main.js";
import words from "../../words/board/moderation.js";
import { describeError } from "../errors.js";
import { joinState, matchRow } from "./invitation.js";
import { publicName, restrictionTag } from "./restriction.js";

/**
 * @typedef {import("../../lib/api.js").Message} Message
 * @typedef {{ id: string, invitation?: Message, account?: Message, near: boolean }} Match id is a wearer's, or an invitation's until the person joins
 *
 * @typedef {object} Matches
 * @property {Match[]} people each once
 * @property {Match[]} near the others whose name nearly matches
 * @property {number | undefined} total undefined if there are more, but the overlap of the two searches is unknown
 * @property {string} warning why public names were not searched, or ""
 */

/** A failed search of public names does not hide the invitations. @param {import("../board.js").Call} call @param {string} query @returns {Promise<Matches>} */
export async function findMatches(call, query) {
	let warning = "";
	const [invited, named] = await Promise.all([call("InvitationService/FindInvitations", { query }), call("ModerationService/FindAccounts", { query }).catch(error => {
		warning = `${words.namesNotSearched} ${describeError(error)}`;
		return { accounts: [], near: [], total: 0 };
	})]);
	/** @type {Map<string, Match>} */
	const found = new Map();
	/** @param {boolean} near @param {Message[]} [invitations] @param {Message[]} [accounts] */
	function add(near, invitations = [], accounts = []) {
		const parts = [...invitations.map(invitation => ({ id: invitation.wearer || invitation.id, invitation })), ...accounts.map(account => ({ id: account.wearer, account }))];
		for (const part of parts) found.set(part.id, { near, ...found.get(part.id), ...part });
	}
	add(false, invited.invitations, named.accounts);
	add(true, invited.near, named.near);
	const all = Array.from(found.values()), people = all.filter(match => !match.near);
	const complete = invited.total === invited.invitations.length && named.total === named.accounts.length;
	return { people, near: all.filter(match => match.near), warning, total: complete ? people.length : invited.total && named.total ? undefined : invited.total + named.total };
}

/** An account in a list. @param {Message} account a Moderation @param {string} name @param {string} detail @param {() => unknown} open */
export function accountRow(account, name, detail, open) {
	const row = button("", open);
	row.append(make("strong", {}, make("bdi", {}, name)), restrictionTag(account) || joinState(account), make("small", {}, detail));
	return make("li", {}, row);
}

/** @param {Match} match @param {() => unknown} open */
export function drawMatch({ invitation, account, near }, open) {
	const row = invitation ? matchRow(invitation, open) : accountRow(account ?? {}, publicName(account ?? {}), words.publicName, open);
	if (near) row.querySelector("strong")?.append(" ", make("span", { className: "tag near" }, boardWords.near));
	if (invitation && account && (account.name !== invitation.attendee?.name || restrictionTag(account))) {
		row.querySelector("button")?.append(make("small", {}, make("span", {}, words.shownAs, make("bdi", {}, publicName(account))), restrictionTag(account)));
	}
	return row;
}
