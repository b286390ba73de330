/** The desk's search by text, which covers invitation details and public names. */

import { h } from "../../lib/ui/draw.js";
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

/** @param {Message} invited @param {Message} named @param {number} listed how many people they list together @returns {Matches["total"]} */
function totalOf(invited, named, listed) {
	if (invited.total === invited.invitations.length && named.total === named.accounts.length) return listed;
	return invited.total && named.total ? undefined : invited.total + named.total;
}

/** A failed search of public names does not hide the invitations. @param {unknown} error @returns {Message} */
const noAccounts = error => ({ accounts: [], total: 0, warning: `${words.namesNotSearched} ${describeError(error)}` });

/** @param {import("../board.js").Call} call @param {string} query @returns {Promise<Matches>} */
export async function findMatches(call, query) {
	const [invited, named] = await Promise.all([
		call("InvitationService/FindInvitations", { query }),
		call("ModerationService/FindAccounts", { query }).catch(noAccounts),
	]);
	/** @type {Map<string, Match>} */
	const found = new Map();

	/** @param {{ near: boolean, invitations?: Message[], accounts?: Message[] }} results */
	function add({ near, invitations = [], accounts = [] }) {
		const parts = [
			...invitations.map(invitation => ({ id: invitation.wearer || invitation.id, invitation })),
			...accounts.map(account => ({ id: account.wearer, account })),
		];
		for (const part of parts) found.set(part.id, { near, ...found.get(part.id), ...part });
	}

	add({ near: false, invitations: invited.invitations, accounts: named.accounts });
	add({ near: true, invitations: invited.near, accounts: named.near });
	const all = Array.from(found.values());
	const people = all.filter(match => !match.near);
	return { people, near: all.filter(match => match.near), warning: named.warning ?? "", total: totalOf(invited, named, people.length) };
}

/** @param {Matches} matches */
export function describeMatches({ people, near, total }) {
	if (total === undefined) return boardWords.someMatches({ n: people.length });
	if (total > people.length) return boardWords.moreMatches({ n: people.length, total });
	if (total) return boardWords.matches({ n: total });
	return near.length ? boardWords.onlyNear : "";
}

/**
 * An account in a list.
 * @param {Message} account a Moderation
 * @param {{ name: string, detail: string, open: () => unknown, mark?: import("../../lib/ui/draw.js").Child }} options the mark follows the name
 */
export function accountRow(account, { name, detail, open, mark }) {
	return h("li", { key: account.wearer },
		h("button", { type: "button", onclick: open },
			h("strong", {}, h("bdi", {}, name), mark),
			restrictionTag(account) || joinState(account),
			h("small", {}, detail)));
}

/** What an account adds to its invitation, if anything. @param {Message} account @param {Message} invitation */
function drawShownAs(account, { attendee }) {
	const tag = restrictionTag(account);
	if (!tag && account.name === attendee?.name) return undefined;
	return h("small", {}, h("span", {}, words.shownAs, h("bdi", {}, publicName(account))), tag);
}

/** @param {Match} match @param {() => unknown} open */
export function drawMatch({ invitation, account, near }, open) {
	const mark = near && [" ", h("span", { className: "tag near" }, boardWords.near)];
	if (invitation) return matchRow(invitation, { open, mark, footnote: account && drawShownAs(account, invitation) });
	return account && accountRow(account, { name: publicName(account), detail: words.publicName, open, mark });
}
