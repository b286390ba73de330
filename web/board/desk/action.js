/** The dialogs of the help desk's actions: confirming one, and showing the code that it issues. */

import { codeLink, grouped } from "../../lib/code.js";
import { ask, button, copy, make } from "../../lib/dom.js";
import { qrCode } from "../../lib/qr.js";
import { loadPublicURL } from "../../lib/site.js";
import words from "../../words/board/main.js";
import { formatTime } from "../dates.js";
import { formatID, isPinID, verbatim } from "./format.js";
import { isLocal } from "../parts.js";

/**
 * @typedef {import("../../lib/api.js").Message} Message
 * @typedef {keyof typeof words.acts} ActionName
 *
 * @typedef {object} Action
 * @property {ActionName} name
 * @property {(...chosen: string[]) => Promise<Message>} run receives the value of each select among the fields
 * @property {string} [id] the pin, wearer or friendship that it affects
 * @property {string} [subject] the name of whom it affects
 * @property {"primary" | "danger"} [style] to confirm a dangerous action on an id, the operator types the end of the id
 * @property {() => HTMLElement[] | Promise<HTMLElement[]>} [fields] more content for the confirmation dialog
 */

/** A required choice. @param {string} label @param {Record<string, string>} options texts by value */
export const choice = (label, options) => make("label", {}, label, make("select", { required: true }, make("option", { value: "" }),
	...Object.entries(options).map(([value, text]) => make("option", { value }, text))));

/** A choice of reason. @param {"RETIREMENT" | "REVOCATION"} prefix of the API's enum @param {...keyof typeof words.reasons} names */
export const reasons = (prefix, ...names) => choice(words.reason, Object.fromEntries(names.map(name => [`${prefix}_${name.toUpperCase()}`, words.reasons[name]])));

/** @param {string} id */
function typedConfirmation(id) {
	const end = formatID(id).slice(-4), pattern = end.replace(/[a-z]/gi, letter => `[${letter.toLowerCase()}${letter.toUpperCase()}]`);
	return make("label", {}, words.type({ end }), make("input", { required: true, pattern, title: end, ...verbatim }));
}

/**
 * Shows a one-time code until the operator closes it. The dialog hides the rest of the page, because the attendee looks at it.
 * @param {ActionName} action @param {string} name the attendee's, if known @param {Message} issued
 */
export async function showCode(action, name, { code, expiresMs = "0", warning = "" }) {
	await loadPublicURL();
	const [title, , instructions = ""] = words.acts[action];
	const link = codeLink(code), copyLink = button(words.copyLink, () => copy(link, copyLink));
	const local = isLocal(link);
	await ask(name || title, [instructions], {}, words.close, make("p", { className: "error", role: "alert" }, warning),
		make("div", { className: "code" }, qrCode(link, words.codeQR), make("output", {}, grouped(code)),
			make("small", {}, expiresMs === "0" ? words.codeUntilClose : words.codeUntil({ time: formatTime(expiresMs, "exact") }), local && ` ${words.localLink}`), copyLink));
}

/**
 * A button that asks for confirmation and then runs an action.
 * @param {Action} action @param {(name: ActionName, response: Message) => Promise<void>} finished
 */
export const actionButton = ({ name, run, id = "", subject = "", style, fields = () => [] }, finished) => button(words.acts[name][0], async () => {
	const [title, effect] = words.acts[name], content = await fields(), typed = style === "danger" && id ? [typedConfirmation(id)] : [];
	const named = content.some(part => part.textContent?.includes(subject));
	const target = make("p", { className: "subject" }, !named && make("bdi", {}, subject), " ", isPinID(id) && make("span", {}, words.pin({ pin: formatID(id) })));
	const answer = ask(title, [effect], { yes: title }, words.no, ...content, ...typed);
	if (target.textContent?.trim()) document.querySelector("body > dialog:last-of-type h2")?.after(target);
	if (!await answer) return;
	await finished(name, await run(...content.flatMap(field => field.querySelector("select")?.value ?? [])));
}, { className: style === "primary" ? "act" : style ?? "" });
