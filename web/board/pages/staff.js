/** The Staff page: who can use the board, and the links that add more. */

import { button } from "../../lib/ui/action.js";
import { h } from "../../lib/ui/draw.js";
import consoleWords from "../../words/board/console.js";
import words from "../../words/board/staff.js";
import { formatTime } from "../dates.js";
import { operatorLabel } from "../desk/names.js";
import { actions, callout, card, chip, pageHeader, technical } from "../parts.js";
import { accessOf, isLastOrganiser, labelOf } from "../signin/access.js";
import { addDevice, addForm } from "./staff/add.js";
import { review, revoke, source } from "./staff/revoke.js";

/** @typedef {import("../signin/access.js").StaffMember} StaffMember */

/** @param {import("../router.js").Board} board @returns {import("../router.js").Page} */
export function page(board) {
	const { store, operator } = board;
	const own = operator.enrolment?.id;
	const adding = addForm(board);

	/** @param {StaffMember} member */
	function describeOrigin(member) {
		const parent = store.get(source)?.members.find(other => other.id === member.addedBy);
		const name = parent ? labelOf(parent) : operatorLabel(board, member.addedByName);
		const time = formatTime(member.createdMs, "medium");
		return name ? words.addedBy({ name, time }) : words.addedOnServer({ time });
	}

	/** @param {StaffMember} member */
	function row(member) {
		const state = /** @type {Record<string, string>} */ (words.states)[member.state];
		const revoked = member.state === "STAFF_STATE_REVOKED";
		const origin = describeOrigin(member);
		const facts = [
			origin,
			member.state === "STAFF_STATE_INVITED" && words.linkUntil({ time: formatTime(member.linkExpiresMs, "medium") }),
			!state && Number(member.expiresMs) > 0 && words.accessUntil({ time: formatTime(member.expiresMs, "medium") }),
		];
		const mayRevoke = member.id !== own && member.roles.every(role => operator.roles.includes(role));
		const label = revoked ? words.review : words.revoke;
		const run = () => revoked ? review(board, member) : revoke(board, member);
		return h("li", { key: member.id },
			h("div", {},
				h("p", {},
					h("strong", {}, h("bdi", {}, labelOf(member))), " ",
					member.label && chip(accessOf(member)), " ",
					state && chip(state, revoked ? "bad" : "")),
				h("small", { className: "quiet" }, facts.filter(Boolean).join(" · "))),
			actions(
				member.id === own && chip(words.you, "good"),
				mayRevoke && button(label, { run, ariaLabel: `${label}: ${labelOf(member)} (${origin})` })));
	}

	/** @param {StaffMember[]} members */
	const list = members => h("ul", { className: "lines" }, members.map(row));

	function drawMembers() {
		const loaded = store.get(source);
		const members = loaded?.members ?? [];
		const active = members.filter(({ state }) => state === "STAFF_STATE_ACTIVE");
		const invited = members.filter(({ state }) => state === "STAFF_STATE_INVITED");
		const former = members.filter(({ state }) => state in words.states);
		const names = members.map(member => `${member.name}: ${labelOf(member)}`);
		return h("div", { className: "stack" },
			loaded && own && isLastOrganiser(members, own) && callout("info", h("p", {}, words.alone)),
			card(words.members, loaded && !active.length && h("p", { className: "quiet" }, words.nobody), list(active)),
			invited.length > 0 && card(words.links, list(invited)),
			former.length > 0 && card(words.former, h("p", { className: "quiet" }, words.formerMeans), list(former)),
			h("div", {}, names.length > 0 && technical("Operator names in the log:", ...names)));
	}

	return {
		needs: [source],
		draw: () => h("div", { id: "staff" },
			pageHeader(consoleWords.pages.staff, button(words.addDevice, { run: () => addDevice(board) })),
			h("div", { className: "split" }, drawMembers(), card(words.add, adding.draw()))),
	};
}
