/** An account's public name and restriction, with the actions that change it. */

import { make } from "../../lib/dom.js";
import words from "../../words/board/moderation.js";
import { formatTime } from "../dates.js";

/**
 * @typedef {import("../../lib/api.js").Message} Message
 * @typedef {Pick<import("./account.js").Tools, "call" | "act">} Tools
 */

const none = "RESTRICTION_NONE", hidden = "RESTRICTION_HIDDEN", suspended = "RESTRICTION_SUSPENDED";

/** The actions that each restriction offers, with the restriction that they set. @type {Record<string, [import("./action.js").ActionName, string][]>} */
const transitions = {
	[none]: [["hide", hidden], ["suspend", suspended]],
	[hidden]: [["unhide", none], ["suspend", suspended]],
	[suspended]: [["unsuspend", none], ["keepHidden", hidden]],
};

/** @param {Message} account a Moderation */
const restrictionOf = ({ restriction }) => restriction === hidden || restriction === suspended ? /** @type {typeof hidden | typeof suspended} */ (restriction) : none;

/** Marks a restricted account. @param {Message} account */
export const restrictionTag = account => restrictionOf(account) !== none && make("span", { className: "tag restricted" }, words.restrictions[restrictionOf(account)]);

/** The name and organisation that everyone sees, or would see without the restriction. @param {Message} account */
export const publicName = ({ name, organisation }) => [name, organisation].filter(Boolean).join(" · ");

/** @param {Tools} tools @param {Message} account @returns {HTMLElement[]} */
export function restrictionButtons({ call, act }, account) {
	const { wearer } = account;
	/** @param {string} restriction */
	async function restrict(restriction) {
		// On an outdated page, Hide would lift another desk's suspension.
		const current = restrictionOf(await call("ModerationService/GetModeration", { wearer }));
		if (current !== restrictionOf(account) && current !== restriction) return { notice: words.changedMeanwhile };
		return call("ModerationService/RestrictAccount", { wearer, restriction });
	}
	const fields = () => [make("dl", { className: "details" }, ...identity(account))];
	return transitions[restrictionOf(account)].map(([name, restriction]) => act({ name, fields, style: name === "suspend" ? "danger" : undefined, run: () => restrict(restriction) }));
}

/** @param {Message} account */
const identity = account => [make("dt", {}, words.publicName), make("dd", {}, make("bdi", {}, publicName(account) || words.noPublicName))];

/** Who changed the restriction, and when. @param {Message} change a RestrictionChange @param {(operator: string) => string} staff */
export const describeChange = (change, staff) => words.change({ what: words.changes[restrictionOf(change)], operator: staff(change.operator), time: formatTime(change.timeMs, "exact") });

/** The part of a person's page. @param {import("./account.js").Tools} tools @param {Message} account a Moderation, or { error } if it could not be loaded */
export function drawRestriction(tools, account) {
	const title = make("h3", {}, words.title);
	if (account.error) return [title, make("p", { className: "error" }, account.error)];
	return [title, make("dl", { className: "details" }, ...identity(account), make("dt", {}, words.restriction), make("dd", {}, restrictionTag(account) || words.restrictions[none])),
		make("ol", { className: "changes" }, ...account.history.toReversed().map((/** @type {Message} */ change) => make("li", {}, make("small", {}, describeChange(change, tools.staff))))),
		make("menu", {}, ...restrictionButtons(tools, account))];
}
