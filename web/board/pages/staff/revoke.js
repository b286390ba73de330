/** Revoking a staff member or a link, and reviewing what a revoked member has left behind. */

import { ask, confirmDanger } from "../../../lib/ui/dialog.js";
import { h } from "../../../lib/ui/draw.js";
import { bind } from "../../../lib/ui/edits.js";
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

/** @param {import("../../parts.js").Child[]} items */
const bullets = items => h("ul", { className: "bullets staff-list" }, items.map(item => h("li", {}, item)));

/** @param {string} text */
const line = text => h("p", {}, text);

/** @param {Board} board @param {{ id: string, voidImports?: boolean }} request */
const send = ({ api, store }, request) => store.resource(source).save(() => api.call("StaffService/RevokeStaff", request));

/** @param {StaffMember} member */
const question = member => ({ title: words.revokeTitle({ name: labelOf(member) }), confirm: words.revoke, cancel: words.cancel });

/** @param {Board} board @param {StaffMember} member */
async function revokeLink(board, member) {
	if (!await confirmDanger({ ...question(member), lines: [words.revokeLinkMeans] })) return;
	const { members } = await board.api.call(source);
	const usedMeanwhile = members.some(({ id, state }) => id === member.id && state === "STAFF_STATE_ACTIVE");
	if (usedMeanwhile) return review(board, member);
	await send(board, { id: member.id });
	announce(words.linkRevoked);
}

/** Asks, and then revokes. @param {Board} board @param {StaffMember} member */
export async function revoke(board, member) {
	if (member.state === "STAFF_STATE_INVITED") return revokeLink(board, member);
	const members = board.store.get(source)?.members ?? [];
	const last = member.organiser && member.state === "STAFF_STATE_ACTIVE" && isLastOrganiser(members, member.id);
	let voidImports = false;
	const content = () => [
		last && callout("warning", line(words.lastOrganiser)),
		bullets(words.revokeMeans),
		field({ label: words.voidImports, hint: words.voidImportsHint, ...bind(voidImports, checked => voidImports = checked) }),
	];
	if (await confirmDanger({ ...question(member), content })) await review(board, { ...member, voidImports });
}

/** A code, with a link to its person. @param {import("../../../lib/messages.js").IssuedCode} code */
function drawCode(code) {
	const kind = /** @type {Record<string, string>} */ (words.kinds)[code.kind];
	const wearer = code.wearer || code.invitation;
	const text = [kind, code.name, formatTime(Number(code.usedMs) || code.issuedMs, "medium")].filter(Boolean).join(" · ");
	return wearer ? h("a", { href: pageURL("desk", { wearer }), onclick: event => event.target.closest("dialog")?.close() }, text) : text;
}

/** @param {import("../../../lib/messages.js").ListRevokedCodesResponse} codes */
const drawCodes = ({ used, usedTotal, voided, voidedTotal, importsKept, importsVoided, importsUsed }) => [
	h("h3", {}, words.codesUsed({ n: usedTotal })),
	bullets(used.map(drawCode)),
	usedTotal > 0 && line(words.usedAdvice),
	h("h3", {}, words.codesVoided({ n: voidedTotal })),
	bullets(voided.map(drawCode)),
	voidedTotal > 0 && line(words.voidedAdvice),
	importsKept + importsVoided + importsUsed > 0 && line(words.imports({ kept: importsKept, voided: importsVoided, used: importsUsed })),
];

/** @param {StaffMember[]} enrolled */
function drawEnrolled(enrolled) {
	if (!enrolled.length) return line(words.enrolledNobody);
	return [h("h3", {}, words.enrolled), bullets(enrolled.map(one => `${labelOf(one)} · ${accessOf(one)}`)), line(words.enrolledAdvice)];
}

/** Revokes, which is idempotent, and shows the result. It offers to reverse the choice about imports. @param {Board} board @param {StaffMember} member */
export async function review(board, member) {
	const { id, voidImports } = member;
	const { enrolled, linksVoided } = await send(board, { id, voidImports });
	const codes = board.may("support") ? await board.api.call("DeskService/ListRevokedCodes", { token: id }) : undefined;
	const content = () => h("div", { className: "revoked" },
		drawEnrolled(enrolled),
		linksVoided > 0 && line(words.linksVoided({ n: linksVoided })),
		codes ? drawCodes(codes) : line(words.codesHidden));
	const reverse = voidImports ? words.keepImports : words.voidImports;
	const answers = codes && codes.importsKept + codes.importsVoided > 0 ? { reverse } : undefined;
	if (!await ask({ title: words.revokedTitle({ name: labelOf(member) }), content, answers, cancel: words.close })) return;
	const confirmed = voidImports || await confirmDanger({ title: reverse, lines: [words.voidImportsHint], confirm: reverse, cancel: words.cancel });
	if (confirmed) await review(board, { ...member, voidImports: !voidImports });
}
