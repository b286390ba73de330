/** The Staff page: who can use the board, and the links that add more. */

import { arrange, button, fill, make } from "../../lib/dom.js";
import consoleWords from "../../words/board/console.js";
import words from "../../words/board/staff.js";
import { formatTime, zoneVersion } from "../dates.js";
import { operatorLabel } from "../desk/names.js";
import { actions, callout, card, chip, pageHeader, technical } from "../parts.js";
import { accessOf, isLastOrganiser, labelOf } from "../signin/access.js";
import { addDevice, addForm } from "./staff/add.js";
import { review, revoke, source } from "./staff/revoke.js";

/** @typedef {import("../signin/access.js").StaffMember} StaffMember */

/** @param {import("../router.js").Board} board @returns {import("../router.js").Page} */
export function page(board) {
	const { store, operator } = board, own = operator.enrolment?.id;
	const [active, links, former] = [0, 1, 2].map(() => make("ul", { className: "lines" }));
	const nobody = make("p", { className: "quiet", hidden: true }, words.nobody), alone = callout("info", make("p", {}, words.alone));
	const operatorNames = make("div"), linksCard = card(words.links, links), formerCard = card(words.former, make("p", { className: "quiet" }, words.formerMeans), former);

	/** @param {StaffMember} member @param {string} addedBy */
	function row(member, addedBy) {
		const state = /** @type {Record<string, string>} */ (words.states)[member.state], revoked = member.state === "STAFF_STATE_REVOKED";
		const facts = [
			addedBy ? words.addedBy({ name: addedBy, time: formatTime(member.createdMs, "medium") }) : words.addedOnServer({ time: formatTime(member.createdMs, "medium") }),
			member.state === "STAFF_STATE_INVITED" && words.linkUntil({ time: formatTime(member.linkExpiresMs, "medium") }),
			!state && Number(member.expiresMs) > 0 && words.accessUntil({ time: formatTime(member.expiresMs, "medium") }),
		];
		const action = revoked ? words.review : words.revoke, mayRevoke = member.id !== own && member.roles.every(role => operator.roles.includes(role));
		return make("li", {},
			make("div", {}, make("p", {}, make("strong", {}, make("bdi", {}, labelOf(member))), " ", !!member.label && chip(accessOf(member)), " ", state && chip(state, revoked ? "bad" : "")),
				make("small", { className: "quiet" }, facts.filter(Boolean).join(" · "))),
			actions(member.id === own && chip(words.you, "good"),
				mayRevoke && button(action, () => (revoked ? review : revoke)(board, member), { ariaLabel: `${action}: ${labelOf(member)} (${facts[0]})` })));
	}

	function render() {
		const members = store.get(source)?.members;
		/** @param {HTMLElement} list @param {(state: string) => boolean} belongs @returns {boolean} whether the list is empty */
		function show(list, belongs) {
			const some = members?.filter(member => belongs(member.state)) ?? [];
			arrange(list, some.map(member => {
				const parent = members?.find(other => other.id === member.addedBy);
				return [`${member.id} ${member.state} ${member.voidImports} ${zoneVersion}`, () => row(member, parent ? labelOf(parent) : operatorLabel(board, member.addedByName))];
			}));
			return some.length === 0;
		}
		nobody.hidden = !show(active, state => state === "STAFF_STATE_ACTIVE") || !members;
		linksCard.hidden = show(links, state => state === "STAFF_STATE_INVITED");
		formerCard.hidden = show(former, state => state in words.states);
		const lines = members?.map(member => `${member.name}: ${labelOf(member)}`) ?? [];
		fill(operatorNames, lines, () => lines.length ? [technical("Operator names in the log:", ...lines)] : []);
		alone.hidden = !own || !members || !isLastOrganiser(members, own);
	}

	return {
		element: make("div", { id: "staff" }, pageHeader(consoleWords.pages.staff, button(words.addDevice, () => addDevice(board))),
			make("div", { className: "split" }, make("div", { className: "stack" }, alone, card(words.members, nobody, active), linksCard, formerCard, operatorNames),
				card(words.add, addForm(board)))),
		needs: [source],
		render,
	};
}
