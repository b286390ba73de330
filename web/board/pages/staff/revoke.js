/** Revoking a staff member or a link, and reviewing what a revoked member has left behind. */

import { ask, confirmDanger, make } from "../../../lib/dom.js";
import words from "../../../words/board/staff.js";
import { formatTime } from "../../dates.js";
import { field } from "../../field.js";
import { announce, callout, pageURL } from "../../parts.js";
import { accessOf, isLastOrganiser, labelOf } from "../../signin/access.js";

/**
 * @typedef {import("../../router.js").Board} Board
 * @typedef {import("../../signin/access.js").StaffMember} StaffMember
 */

export const source = "StaffService/ListStaff";

/** @param {(string | Node)[]} items */
const bullets = items => make("ul", { className: "bullets staff-list" }, ...items.map(item => make("li", {}, item)));

/** Asks, and then revokes. @param {Board} board @param {StaffMember} member */
export async function revoke(board, member) {
	const { api, store } = board, title = words.revokeTitle({ name: labelOf(member) });
	if (member.state === "STAFF_STATE_INVITED") {
		if (!await confirmDanger(title, [words.revokeLinkMeans], words.revoke, words.cancel)) return;
		const members = (await api.call(source)).members;
		if (members.find(one => one.id === member.id)?.state === "STAFF_STATE_ACTIVE") return review(board, member); // it was used meanwhile
		await api.call("StaffService/RevokeStaff", { id: member.id });
		announce(words.linkRevoked);
		return store.refresh([source]);
	}
	const imports = field(words.voidImports, make("input", { type: "checkbox" }), words.voidImportsHint);
	const last = member.organiser && member.state === "STAFF_STATE_ACTIVE" && isLastOrganiser(store.get(source)?.members ?? [], member.id);
	const answer = ask(title, [], { yes: words.revoke }, words.cancel, ...last ? [callout("warning", make("p", {}, words.lastOrganiser))] : [], bullets(words.revokeMeans), imports.element);
	document.querySelector("body > dialog:last-of-type .act")?.classList.add("danger");
	if (await answer) await review(board, { ...member, voidImports: imports.get() });
}

/** A heading and the codes, with links to their people. @param {string} title @param {import("../../../lib/messages.js").IssuedCode[]} codes */
const codeList = (title, codes) => [make("h3", {}, title), bullets(codes.map(code => {
	const kind = /** @type {Record<string, string>} */ (words.kinds)[code.kind], wearer = code.wearer || code.invitation;
	const text = [kind, code.name, formatTime(Number(code.usedMs) || code.issuedMs, "medium")].filter(Boolean).join(" · ");
	return wearer ? make("a", { href: pageURL("desk", { wearer }), onclick: event => /** @type {Element} */ (event.target).closest("dialog")?.close() }, text) : text;
}))];

/** Revokes, which is idempotent, and shows the result. It offers to reverse the choice about imports. @param {Board} board @param {StaffMember} member */
export async function review(board, member) {
	const { api, store, may } = board, { id, voidImports } = member;
	const { enrolled, linksVoided } = await api.call("StaffService/RevokeStaff", { id, voidImports });
	void store.refresh([source]);
	const codes = may("support") ? await api.call("DeskService/ListRevokedCodes", { token: id }) : undefined;
	const imported = codes ? codes.importsKept + codes.importsVoided : 0, line = (/** @type {string} */ text) => make("p", {}, text);
	const result = make("div", { className: "revoked" },
		...enrolled.length ? [make("h3", {}, words.enrolled), bullets(enrolled.map(one => `${labelOf(one)} · ${accessOf(one)}`)), line(words.enrolledAdvice)] : [line(words.enrolledNobody)],
		linksVoided > 0 && line(words.linksVoided({ n: linksVoided })),
		...codes ? [
			...codeList(words.codesUsed({ n: codes.usedTotal }), codes.used), codes.usedTotal > 0 && line(words.usedAdvice),
			...codeList(words.codesVoided({ n: codes.voidedTotal }), codes.voided), codes.voidedTotal > 0 && line(words.voidedAdvice),
			imported + codes.importsUsed > 0 && line(words.imports({ kept: codes.importsKept, voided: codes.importsVoided, used: codes.importsUsed })),
		] : [line(words.codesHidden)]);
	const reverse = voidImports ? words.keepImports : words.voidImports;
	if (!await ask(words.revokedTitle({ name: labelOf(member) }), [], imported ? { reverse } : {}, words.close, result)) return;
	if (voidImports || await confirmDanger(reverse, [words.voidImportsHint], reverse, words.cancel)) await review(board, { ...member, voidImports: !voidImports });
}
