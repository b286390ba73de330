/** Advice about the teams: the organisations that nearly match one, and the teams without members. */

import { button } from "../../../lib/ui/action.js";
import { component, h, memo } from "../../../lib/ui/draw.js";
import words from "../../../words/board/look.js";
import { actions, callout, linkButton, pageURL } from "../../parts.js";
import { splitAliases } from "./team-rows.js";

/**
 * @import { NearMiss, PreviewTeamsResponse } from "../../../lib/messages.js"
 * @import { Row } from "./team-rows.js"
 * @typedef {(alias: { team: string, organisation: string }) => void} AddAlias
 * @typedef {{ counted?: PreviewTeamsResponse, rows: Row[], addAlias: AddAlias, showEmpty: () => void }} Options
 */

const shownMisses = 5;

/** @param {NearMiss} miss @param {AddAlias} addAlias */
function drawMiss({ organisation, invitations, teams }, addAlias) {
	const buttons = teams.map(team => {
		const label = teams.length > 1 ? words.addTo({ team }) : words.addAlias;
		const alias = { team, organisation };
		return button(label, { key: team, ariaLabel: `${label}: ${organisation}`, subject: JSON.stringify(alias), run: () => addAlias(alias) });
	});
	return h("li", { key: organisation },
		h("span", {}, h("strong", {}, h("bdi", {}, organisation)), " ", words.resembles({ teams: teams.join(", "), n: invitations })),
		actions(buttons));
}

/** @param {Options} options */
function drawEmptyTeams({ counted, showEmpty }) {
	const n = counted?.teamsWithoutMembers.length;
	if (!n) return undefined;
	if (n === counted.teams.length) return callout("info", h("p", {}, words.noMembersYet), actions(linkButton(words.openGuests, pageURL("guests"))));
	return callout("warning", h("p", {}, words.withoutMembers({ n })), actions(button(words.showEmpty, { run: showEmpty })));
}

export const teamAdvice = component((/** @type {Options} */ _) => {
	const typedAliases = memo((/** @type {Row[]} */ rows) => new Set(rows.flatMap(row => splitAliases(row.aliases))));
	let limit = shownMisses;

	/** @param {Options} options */
	function drawMisses({ counted, rows, addAlias }) {
		const misses = counted?.nearMisses.filter(miss => !typedAliases(rows).has(miss.organisation)) ?? [];
		return misses.length > 0 && callout("warning",
			h("p", {}, words.nearMisses),
			h("ul", { className: "lines" }, misses.slice(0, limit).map(miss => drawMiss(miss, addAlias))),
			misses.length > limit && actions(button(words.allMisses({ n: misses.length }), { run: () => limit = Infinity })));
	}

	return options => h("div", { className: "stack advice" }, drawMisses(options), drawEmptyTeams(options));
});
