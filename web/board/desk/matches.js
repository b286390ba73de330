/** The desk's search by text, which covers invitation details and public names. */

import { button, make } from "../../lib/dom.js";
import words from "../../words/board/moderation.js";
import { describeError } from "./action.js";
import { joinState, matchRow } from "./invitation.js";
import { publicName, restrictionTag } from "./restriction.js";

/**
 * @typedef {import("../../lib/api.js").Message} Message
 * @typedef {{ id: string, invitation?: Message, account?: Message }} Match id is a wearer's, or an invitation's until the person joins
 *
 * @typedef {object} Matches
 * @property {Match[]} people each once
 * @property {number | undefined} total undefined if there are more, but the overlap of the two searches is unknown
 * @property {string} warning why public names were not searched, or ""
 */

/** A failed search of public names does not hide the invitations. @param {import("../board.js").Call} call @param {string} query @returns {Promise<Matches>} */
export async function findMatches(call, query) {
	let warning = "";
	const [invited, named] = await Promise.all([call("InvitationService/FindInvitations", { query }), call("ModerationService/FindAccounts", { query }).catch(error => {
		warning = `${words.namesNotSearched} ${describeError(error)}`;
		return { accounts: [], total: 0 };
	})]);
	/** @type {Map<string, Message>} */
	const accounts = new Map(named.accounts.map((/** @type {Message} */ account) => [account.wearer, account]));
	/** @type {Match[]} */
	const people = invited.invitations.map((/** @type {Message} */ invitation) => ({ id: invitation.wearer || invitation.id, invitation, account: accounts.get(invitation.wearer) }));
	for (const { id } of people) accounts.delete(id);
	for (const [id, account] of accounts) people.push({ id, account });
	const complete = invited.total === invited.invitations.length && named.total === named.accounts.length;
	return { people, warning, total: complete ? people.length : invited.total && named.total ? undefined : invited.total + named.total };
}

/** An account in a list. @param {Message} account a Moderation @param {string} detail @param {() => unknown} open */
export function accountRow(account, detail, open) {
	const row = button("", open);
	row.append(make("strong", {}, make("bdi", {}, publicName(account) || words.noPublicName)), restrictionTag(account) || joinState(account),
		make("small", {}, make("span", {}, detail), make("code", {}, `${account.wearer.slice(0, 8)}…`)));
	return make("li", {}, row);
}

/** @param {Match} match @param {() => unknown} open */
export function drawMatch({ invitation, account }, open) {
	if (!invitation) return accountRow(account ?? {}, words.publicName, open);
	const row = matchRow(invitation, open);
	if (account && (account.name !== invitation.attendee?.name || restrictionTag(account))) {
		row.querySelector("button")?.append(make("small", {}, make("span", {}, words.shownAs, make("bdi", {}, publicName(account))), restrictionTag(account)));
	}
	return row;
}
