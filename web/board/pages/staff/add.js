/** Creating a staff link, and showing it once. */

import { loadPublicURL, publicURL } from "../../../lib/site.js";
import { Action, form, submitButton } from "../../../lib/ui/action.js";
import { ask } from "../../../lib/ui/dialog.js";
import { h } from "../../../lib/ui/draw.js";
import { bind } from "../../../lib/ui/edits.js";
import { qrImage } from "../../../lib/ui/qr.js";
import { copyButton } from "../../../lib/ui/share.js";
import accessWords from "../../../words/board/signin.js";
import words from "../../../words/board/staff.js";
import { endOfDay, formatTime } from "../../dates.js";
import { drawError } from "../../errors.js";
import { field, FieldErrors, fieldErrors, incompleteFields, revealInvalid } from "../../field.js";
import { accessOf, allRoles, deskRoles } from "../../signin/access.js";
import { source } from "./revoke.js";
import { isLocal } from "../../parts.js";

/** @typedef {import("../../router.js").Board} Board */

/** 130 random bits. */
const newSecret = () => Array.from(crypto.getRandomValues(new Uint8Array(26)), byte => "abcdefghijklmnopqrstuvwxyz234567"[byte % 32]).join("");

/** Stores a link. @param {Board} board @param {string} label @param {string[]} granted roles, and "organiser" @param {number} expiresMs 0 = never */
async function createLink({ api, operator, store }, label, granted, expiresMs) {
	const secret = newSecret();
	const roles = granted.filter(role => role !== "organiser");
	const request = { secret, label, roles, organiser: granted.includes("organiser"), expiresMs: String(expiresMs) };
	const send = (proof = "") => api.call("StaffService/CreateStaffLink", { ...request, proof });
	const create = () => operator.enrolment ? operator.enrolment.prove(secret, send) : send();
	const saved = store.resource(source).save(create, (added, staff) => ({ ...staff, members: [...staff.members, added] }));
	const [member] = await Promise.all([saved, loadPublicURL()]);
	operator.ended.throwIfAborted(); // the link must not appear on the sign-in screen
	return { member, link: `${publicURL}/board#staff=${secret}` };
}

/** @param {Awaited<ReturnType<typeof createLink>>} created */
function showLink({ member, link }) {
	const terms = [
		accessOf(member),
		words.linkUntil({ time: formatTime(member.linkExpiresMs, "medium") }),
		Number(member.expiresMs) > 0 && words.accessUntil({ time: formatTime(member.expiresMs, "medium") }),
		isLocal(link) && words.local,
	];
	const content = () => h("div", { className: "code staff-link" },
		qrImage({ text: link, label: words.qr }),
		h("code", {}, link),
		h("small", {}, terms.filter(Boolean).join(" · ")),
		copyButton({ label: words.copy, text: link, className: "act" }));
	return ask({ title: words.linkFor({ name: member.label }), lines: [words.shownOnce], content, cancel: words.done });
}

/** Shows a link with the operator's own access. @param {Board} board */
export const addDevice = async board =>
	showLink(await createLink(board, words.otherDevice({ name: [...board.operator.label].slice(0, 56).join("") }), board.operator.roles, 0));

/** @type {Record<string, string | undefined>} */
const accessHints = { desk: words.deskMeans, organiser: words.organiserMeans };

/** @param {Board} board */
export function addForm(board) {
	const own = board.operator.roles;
	const offered = [...allRoles, /** @type {const} */ ("organiser")].filter(role => own.includes(role));
	const mayAddDesk = deskRoles.every(role => own.includes(role));
	const accessOptions = { ...mayAddDesk && { desk: accessWords.desk }, organiser: accessWords.organiser, custom: words.custom };
	const action = new Action();
	/** The names are those that the gateway's errors use. */
	let values = { label: "", access: "", roles: /** @type {string[]} */ ([]), expires_ms: "" };
	/** @type {Record<string, string>} */
	let errors = {};

	/** @param {Partial<typeof values>} changes */
	function edit(changes) {
		values = { ...values, ...changes };
		for (const name of Object.keys(changes)) delete errors[name];
	}

	/** @param {string} access */
	function chooseAccess(access) {
		edit({ access });
		if (access !== "custom") edit({ roles: access === "desk" ? deskRoles : offered });
	}
	chooseAccess(mayAddDesk ? "desk" : "organiser");

	/** @param {typeof values} sent */
	async function create({ label, roles, expires_ms: lastDay }) {
		const halfTyped = incompleteFields("add-staff").length > 0;
		const expiresMs = lastDay ? await endOfDay(lastDay) : 0;
		const texts = {
			label: label.trim() ? "" : words.nameMissing,
			roles: roles.some(role => role !== "organiser") ? "" : words.roleMissing,
			expires_ms: halfTyped || lastDay && !(expiresMs > board.store.now()) ? words.dayInvalid : "",
		};
		if (Object.values(texts).some(Boolean)) throw new FieldErrors(texts);
		const created = await createLink(board, label.trim(), roles, expiresMs);
		if (values.label === label) edit({ label: "" });
		void showLink(created);
	}

	/** @param {unknown} error */
	function markFields(error) {
		errors = fieldErrors(error);
		if (!revealInvalid("add-staff")) throw error;
	}

	/** @param {typeof offered[number]} role */
	function drawRole(role) {
		/** @param {boolean} granted */
		const grant = granted => edit({ roles: offered.filter(other => other === role ? granted : values.roles.includes(other)) });
		return h("label", { className: "check" },
			h("input", { type: "checkbox", value: role, ariaInvalid: errors.roles ? "true" : undefined, ...bind(values.roles.includes(role), grant) }),
			h("span", {}, accessWords.roles[role], " ", h("small", { className: "quiet" }, words.roleMeans[role])));
	}

	/** @param {"label" | "expires_ms"} name */
	const control = name => ({ error: errors[name], ...bind(values[name], value => edit({ [name]: value })) });

	return {
		draw: () => form({ id: "add-staff", className: "editor", noValidate: true, action, run: () => create(values).catch(markFields) },
			field({ label: words.name, hint: words.nameHint, maxLength: 80, autocomplete: "off", ...control("label") }),
			field({ label: words.access, hint: accessHints[values.access], options: accessOptions, ...bind(values.access, chooseAccess) }),
			values.access === "custom" && h("fieldset", {},
				h("legend", {}, words.roles),
				offered.map(drawRole),
				h("p", { className: "error", role: "alert" }, errors.roles)),
			field({ label: words.lastDay, hint: words.lastDayHint, type: "date", ...control("expires_ms") }),
			h("p", { className: "error", role: "alert" }, drawError(action.error)),
			submitButton(words.create, { action })),
	};
}
