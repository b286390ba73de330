/** An account's public name and restriction, with the actions that change it. */

import { h } from "../../lib/ui/draw.js";
import words from "../../words/board/moderation.js";
import { formatTime } from "../dates.js";
import { detailList } from "./invitation.js";

/**
 * @typedef {import("../../lib/api.js").Message} Message
 * @typedef {Pick<import("./person.js").Tools, "call" | "act">} Tools
 */

const none = "RESTRICTION_NONE";
const hidden = "RESTRICTION_HIDDEN";
const suspended = "RESTRICTION_SUSPENDED";

/** The actions that each restriction offers. @type {Record<string, { name: import("./action.js").ActionName, sets: string }[]>} */
const transitions = {
	[none]: [{ name: "hide", sets: hidden }, { name: "suspend", sets: suspended }],
	[hidden]: [{ name: "unhide", sets: none }, { name: "suspend", sets: suspended }],
	[suspended]: [{ name: "unsuspend", sets: none }, { name: "keepHidden", sets: hidden }],
};

/** @param {Message} account a Moderation @returns {typeof none | typeof hidden | typeof suspended} */
const restrictionOf = ({ restriction }) => restriction === hidden || restriction === suspended ? restriction : none;

/** Marks a restricted account. @param {Message} account */
export function restrictionTag(account) {
	const restriction = restrictionOf(account);
	return restriction !== none && h("span", { className: "tag restricted" }, words.restrictions[restriction]);
}

/** The name and organisation that everyone sees, or would see without the restriction. @param {Message} account */
export const publicName = ({ name, organisation }) => [name, organisation].filter(Boolean).join(" · ");

/** @param {Message} account */
const identity = account => [{ label: words.publicName, text: publicName(account) || words.noPublicName }];

/** @param {Tools} tools @param {Message} account @param {{ who: string, about: string }} [naming] for a page that shows several accounts */
export function restrictionButtons({ call, act }, account, naming) {
	const { wearer } = account;
	const shown = restrictionOf(account);

	/** @param {string} restriction */
	async function restrict(restriction) {
		// On an outdated page, Hide would lift another desk's suspension.
		const current = restrictionOf(await call("ModerationService/GetModeration", { wearer }));
		if (current !== shown && current !== restriction) return { notice: words.changedMeanwhile };
		return call("ModerationService/RestrictAccount", { wearer, restriction });
	}

	return transitions[shown].map(({ name, sets }) => act({
		name, ...naming, details: identity(account), style: name === "suspend" ? "danger" : undefined,
		run: () => restrict(sets),
	}));
}

/** Who changed the restriction, and when. @param {Message} change a RestrictionChange @param {(operator: string) => string} staff */
export function describeChange(change, staff) {
	return words.change({ what: words.changes[restrictionOf(change)], operator: staff(change.operator), time: formatTime(change.timeMs, "exact") });
}

/** The part of a person's page. @param {import("./person.js").Tools} tools @param {Message} account a Moderation, or { error } */
export function drawRestriction(tools, account) {
	const title = h("h3", {}, words.title);
	if (account.error) return [title, h("p", { className: "error" }, account.error)];
	/** @param {Message} change */
	const drawChange = change => h("li", { key: change.timeMs }, h("small", {}, describeChange(change, tools.staff)));
	return [
		title,
		detailList(identity(account), h("dt", {}, words.restriction), h("dd", {}, restrictionTag(account) || words.restrictions[none])),
		h("ol", { className: "changes" }, account.history.toReversed().map(drawChange)),
		h("menu", {}, restrictionButtons(tools, account)),
	];
}
