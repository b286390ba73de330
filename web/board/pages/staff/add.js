/** Creating a staff link, and showing it once. */

import { ask, button, copy, make } from "../../../lib/dom.js";
import { qrCode } from "../../../lib/qr.js";
import { loadPublicURL, publicURL } from "../../../lib/site.js";
import accessWords from "../../../words/board/signin.js";
import words from "../../../words/board/staff.js";
import { endOfDay, formatTime } from "../../dates.js";
import { errorNodes } from "../../errors.js";
import { field, FieldErrors, select, showFieldErrors } from "../../field.js";
import { accessOf, allRoles, deskRoles } from "../../signin/access.js";
import { source } from "./revoke.js";
import { isLocal } from "../../parts.js";

/** @typedef {import("../../router.js").Board} Board */

/** 130 random bits. */
const newSecret = () => Array.from(crypto.getRandomValues(new Uint8Array(26)), byte => "abcdefghijklmnopqrstuvwxyz234567"[byte % 32]).join("");

/** Stores a link. @param {Board} board @param {string} label @param {string[]} granted roles, and "organiser" @param {number} expiresMs 0 = never */
async function createLink({ api, operator, store }, label, granted, expiresMs) {
	const secret = newSecret(), roles = granted.filter(role => role !== "organiser");
	const send = (proof = "") => api.call("StaffService/CreateStaffLink", { secret, label, roles, organiser: granted.includes("organiser"), expiresMs: String(expiresMs), proof });
	const [member] = await Promise.all([operator.enrolment ? operator.enrolment.prove(secret, send) : send(), loadPublicURL()]);
	void store.refresh([source]);
	return { member, link: `${publicURL}/board#staff=${secret}` };
}

/** @param {Awaited<ReturnType<typeof createLink>>} created */
function showLink({ member, link }) {
	const copyLink = button(words.copy, () => copy(link, copyLink), { className: "act" }), local = isLocal(link);
	const terms = [words.linkUntil({ time: formatTime(member.linkExpiresMs, "medium") }), Number(member.expiresMs) > 0 && words.accessUntil({ time: formatTime(member.expiresMs, "medium") }), local && words.local];
	return ask(words.linkFor({ name: member.label }), [words.shownOnce], {}, words.done, make("div", { className: "code staff-link" },
		qrCode(link, words.qr), make("code", {}, link), make("small", {}, [accessOf(member), ...terms].filter(Boolean).join(" · ")), copyLink));
}

/** Shows a link with the operator's own access. @param {Board} board */
export const addDevice = async board =>
	showLink(await createLink(board, words.otherDevice({ name: [...board.operator.label].slice(0, 56).join("") }), board.operator.roles, 0));

/** The checkboxes for the roles that the operator has. @param {string[]} own @returns {import("../../field.js").Field} */
function rolesField(own) {
	const offered = [...allRoles, /** @type {const} */ ("organiser")].filter(role => own.includes(role));
	const boxes = offered.map(value => make("input", { type: "checkbox", value })), error = make("p", { className: "error", role: "alert" });
	const labels = offered.map((role, i) => make("label", { className: "check" }, boxes[i],
		make("span", {}, accessWords.roles[role], " ", make("small", { className: "quiet" }, words.roleMeans[role]))));
	return {
		element: make("fieldset", { oninput: () => error.replaceChildren() }, make("legend", {}, words.roles), ...labels, error), label: words.roles,
		get: () => boxes.filter(box => box.checked).map(box => box.value),
		set: (/** @type {string[]} */ granted) => boxes.forEach(box => box.checked = granted.includes(box.value)),
		setError: text => void (error.textContent = text),
		focus: () => boxes[0].focus(),
	};
}

/** @param {Board} board */
export function addForm(board) {
	const lastDay = make("input", { type: "date" }), failure = make("p", { className: "error", role: "alert" }), submit = make("button", { className: "act" }, words.create);
	const own = board.operator.roles, mayAddDesk = deskRoles.every(role => own.includes(role)), means = make("small", { id: "access-means" });
	const access = select({ ...mayAddDesk && { desk: accessWords.desk }, organiser: accessWords.organiser, custom: words.custom }, { oninput: showAccess });
	const accessField = field(words.access, access);
	access.after(means);
	access.setAttribute("aria-describedby", means.id);
	const fields = {
		label: field(words.name, make("input", { maxLength: 80, autocomplete: "off" }), words.nameHint),
		roles: rolesField(own),
		expires_ms: field(words.lastDay, lastDay, words.lastDayHint),
	};

	function showAccess() {
		const custom = access.value === "custom";
		fields.roles.element.hidden = !custom;
		means.textContent = custom ? "" : access.value === "desk" ? words.deskMeans : words.organiserMeans;
		if (!custom) fields.roles.set(access.value === "desk" ? deskRoles : own);
	}
	showAccess();

	async function create() {
		const label = fields.label.get().trim(), /** @type {string[]} */ granted = fields.roles.get();
		const expiresMs = lastDay.value ? await endOfDay(lastDay.value) : 0;
		const texts = {
			label: label ? "" : words.nameMissing,
			roles: granted.some(role => role !== "organiser") ? "" : words.roleMissing,
			expires_ms: lastDay.validity.badInput || lastDay.value && !(expiresMs > board.store.now()) ? words.dayInvalid : "",
		};
		if (Object.values(texts).some(Boolean)) throw new FieldErrors(texts);
		const created = await createLink(board, label, granted, expiresMs);
		fields.label.set("");
		void showLink(created);
	}

	/** @param {SubmitEvent} event */
	async function onsubmit(event) {
		event.preventDefault();
		if (submit.ariaDisabled === "true") return;
		[submit.ariaDisabled, failure.textContent] = ["true", ""];
		await create().catch(error => showFieldErrors(fields, error) || failure.replaceChildren(...errorNodes(error)));
		submit.ariaDisabled = "false";
	}

	return make("form", { className: "editor", noValidate: true, onsubmit }, fields.label.element, accessField.element, fields.roles.element, fields.expires_ms.element, failure, submit);
}
