/** The dialogs of the help desk's actions: confirming one, and showing the code that it issues. */

import { codeLink, grouped } from "../../lib/code.js";
import { loadPublicURL } from "../../lib/site.js";
import { button } from "../../lib/ui/action.js";
import { ask } from "../../lib/ui/dialog.js";
import { h } from "../../lib/ui/draw.js";
import { bind } from "../../lib/ui/edits.js";
import { qrImage } from "../../lib/ui/qr.js";
import { copyButton } from "../../lib/ui/share.js";
import words from "../../words/board/main.js";
import { formatTime } from "../dates.js";
import { isLocal } from "../parts.js";
import { formatID, isPinID, verbatim } from "./format.js";
import { detailList } from "./invitation.js";

/**
 * @typedef {import("../../lib/api.js").Message} Message
 * @typedef {keyof typeof words.acts} ActionName
 * @typedef {{ name: string, label: string, options: Record<string, string> }} Choice a required select, with its texts by value
 * @typedef {Record<string, string>} Chosen the value of each choice, by its name
 */
/**
 * @typedef {object} DeskAction
 * @property {ActionName} name
 * @property {(chosen: Chosen) => Promise<Message>} run a `notice` in its response replaces the usual outcome
 * @property {string} [id] the pin, wearer or friendship that it affects
 * @property {string} [who] the name of whom it affects
 * @property {string} [about] tells the button from others with the same label, for screen readers
 * @property {string} [subject] guards the button, if the confirmation does not identify what it affects
 * @property {"primary" | "danger"} [style] to confirm a dangerous action on an id, the operator types the end of the id
 * @property {import("./invitation.js").Detail[]} [details] this and the following properties appear in the confirmation
 * @property {string} [note]
 * @property {string} [check] the label of a box that must be ticked
 * @property {() => Choice[] | Promise<Choice[]>} [choices]
 */

/** @param {"RETIREMENT" | "REVOCATION"} prefix of the API's enum @param {...keyof typeof words.reasons} names @returns {Choice} */
export const reasons = (prefix, ...names) => ({
	name: "reason",
	label: words.reason,
	options: Object.fromEntries(names.map(name => [`${prefix}_${name.toUpperCase()}`, words.reasons[name]])),
});

/** @param {Choice} choice @param {Chosen} chosen */
function drawChoice({ name, label, options }, chosen) {
	return h("label", {}, label,
		h("select", { required: true, ...bind(chosen[name] ?? "", value => chosen[name] = value) },
			h("option", { value: "" }),
			Object.entries(options).map(([value, text]) => h("option", { value }, text))));
}

/** @param {string} id */
function drawTypedConfirmation(id) {
	const end = formatID(id).slice(-4);
	const pattern = end.replace(/[a-z]/gi, letter => `[${letter.toLowerCase()}${letter.toUpperCase()}]`);
	return h("label", {}, words.type({ end }), h("input", { required: true, pattern, title: end, ...verbatim }));
}

/** Names the pin, and the person unless the details do. @param {DeskAction} action */
function drawTarget({ id = "", who = "", details = [] }) {
	const name = details.some(({ text }) => text.includes(who)) ? "" : who;
	const pin = isPinID(id) && words.pin({ pin: formatID(id) });
	return (name || pin) && h("p", { className: "subject" }, name && h("bdi", {}, name), " ", pin && h("span", {}, pin));
}

/** @param {DeskAction} action @returns {Promise<Chosen | undefined>} undefined if the operator cancels */
async function confirm(action) {
	const { name, id, style, details, note, check } = action;
	const [title, effect] = words.acts[name];
	const choices = await action.choices?.() ?? [];
	const typedID = style === "danger" && id;
	/** @type {Chosen} */
	const chosen = {};
	const content = () => [
		drawTarget(action),
		h("p", {}, effect),
		details && detailList(details),
		note && h("p", {}, note),
		check && h("label", { className: "check" }, h("input", { type: "checkbox", required: true }), check),
		choices.map(choice => drawChoice(choice, chosen)),
		typedID && drawTypedConfirmation(typedID),
	];
	const focusCancel = !check && !choices.length && !typedID;
	return await ask({ title, content, answers: { yes: title }, cancel: words.no, focusCancel }) ? chosen : undefined;
}

/**
 * A button that asks for confirmation and then runs an action.
 * @param {DeskAction} action @param {(write: () => Promise<Message>) => Promise<void>} perform saves the change, and shows its outcome
 */
export function actionButton(action, perform) {
	const { name, about, subject, style } = action;
	const [label] = words.acts[name];

	async function run() {
		const chosen = await confirm(action);
		if (chosen) await perform(() => action.run(chosen));
	}

	return button(label, { key: name, className: style === "primary" ? "act" : style, ariaLabel: about && `${label}: ${about}`, subject, run });
}

/** @param {ActionName} name @param {Message} response @returns {string} */
export const describeOutcome = (name, { notice, already }) => notice ?? (already ? words.already : words.done({ act: words.acts[name][0] }));

/**
 * Shows a one-time code until the operator closes it. The dialog hides the rest of the page, because the attendee looks at it.
 * @param {ActionName} action @param {string} name the attendee's, if known @param {Message} issued
 */
export async function showCode(action, name, { code, expiresMs = "0", warning = "" }) {
	await loadPublicURL();
	const [title, , instructions = ""] = words.acts[action];
	const link = codeLink(code);
	const expiry = expiresMs === "0" ? words.codeUntilClose : words.codeUntil({ time: formatTime(expiresMs, "exact") });
	const content = () => [
		h("p", { className: "error", role: "alert" }, warning),
		h("div", { className: "code" },
			qrImage({ text: link, label: words.codeQR }),
			h("output", {}, grouped(code)),
			h("small", {}, expiry, isLocal(link) && ` ${words.localLink}`),
			copyButton({ label: words.copyLink, text: link })),
	];
	await ask({ title: name || title, lines: [instructions], content, cancel: words.close });
}
