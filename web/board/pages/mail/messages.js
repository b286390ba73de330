/** The editor of the invitation and the reminder, with its preview. */

import { Refused } from "../../../lib/api.js";
import { brand } from "../../../lib/brand.js";
import { button, make } from "../../../lib/dom.js";
import { languageNames } from "../../../lib/words.js";
import mailWords from "../../../words/board/mail.js";
import { editor } from "../../editor.js";
import { field, select } from "../../field.js";
import { actions, callout, card, pageURL } from "../../parts.js";
import { errorText } from "./notices.js";
import { drawSample } from "./preview.js";

/**
 * @typedef {import("../../../lib/messages.js").MailMessages} MailMessages
 * @typedef {import("../../editor.js").Values} Values
 * @typedef {"invitation" | "reminder"} Kind
 */

const words = mailWords.messages;
/** @type {Kind[]} */
const kinds = ["invitation", "reminder"];
/** The preview waits for a gap of this length in the typing. */
const typingMs = 300;

/** @param {Kind} kind @param {MailMessages | undefined} messages @returns {Values} */
const valuesOf = (kind, messages) => ({ [`${kind}.subject`]: messages?.[kind]?.subject ?? "", [`${kind}.text`]: messages?.[kind]?.text ?? "" });

/** @param {Values} values @returns {MailMessages} */
const messagesOf = values => ({
	language: values.language,
	...Object.fromEntries(kinds.map(kind => [kind, { subject: values[`${kind}.subject`], text: values[`${kind}.text`] }])),
});

/** @param {import("../../router.js").Board} board */
export function messagesCard(board) {
	const { api, store } = board, current = () => store.get("MailService/GetMailSetup");
	const defaults = (/** @type {string} */ language) => current()?.defaults.find(one => one.language === language);
	const language = select(languageNames);
	/** @type {Record<string, import("../../field.js").Field>} */
	const fields = { language: field(words.language, language, words.languageHint) };
	/** @type {Kind} */
	let shown = "invitation";
	let previewed = "", timer = 0;

	const panes = kinds.map(kind => {
		const subject = field(words[kind].subject, make("input")), text = field(words[kind].text, make("textarea", { rows: 13 }));
		for (const [name, one] of Object.entries({ subject, text })) {
			fields[`${kind}.${name}`] = { ...one, focus: () => (choose(kind), one.focus()) };
		}
		return make("div", { className: "stack" }, subject.element, text.element);
	});
	const switches = kinds.map(kind => button(words[kind].name, () => choose(kind)));
	const restore = button(words.useDefault, () => {
		for (const part of ["subject", "text"]) fields[`${shown}.${part}`].setError("");
		form.edit(valuesOf(shown, defaults(language.value)));
		fields[`${shown}.subject`].focus();
	});
	const sample = make("div"), failure = make("p", { className: "error", role: "alert" }), sendingNote = callout("info", make("p", {}, words.whileSending));

	/** Whether a message on screen is a language's default. @param {Kind} kind @param {MailMessages | undefined} messages */
	const isDefault = (kind, messages) => Object.entries(valuesOf(kind, messages)).every(([name, value]) => fields[name].get() === value);

	language.addEventListener("input", () => {
		for (const kind of kinds.filter(kind => current()?.defaults.some(one => isDefault(kind, one)))) {
			for (const [name, value] of Object.entries(valuesOf(kind, defaults(language.value)))) fields[name].set(value);
		}
	});

	const form = editor(board, {
		name: "mail-messages", fields, saveLabel: words.save, changed: update,
		layout: [
			fields.language.element, make("div", { className: "mail-switch", role: "group", ariaLabel: words.which }, ...switches), ...panes,
			make("dl", { className: "mail-placeholders" }, ...Object.entries(words.placeholders).flatMap(([name, meaning]) =>
				[make("dt", {}, make("code", {}, `{${name}}`)), make("dd", {}, meaning)])),
			actions(restore), sendingNote,
		],
		read() {
			const setup = current(), saved = setup?.messages;
			if (!saved) return undefined;
			const [invitation, reminder] = kinds.map(kind => valuesOf(kind, saved[kind] ? saved : defaults(saved.language)));
			return { version: setup.messagesVersion, values: { language: saved.language, ...invitation, ...reminder } };
		},
		save: (values, version) => api.call("MailService/SaveMailMessages", { messages: messagesOf(values), version }),
	});

	function update() {
		for (const [i, kind] of kinds.entries()) [panes[i].hidden, switches[i].ariaPressed] = [kind !== shown, String(kind === shown)];
		restore.hidden = isDefault(shown, defaults(language.value));
		const request = { messages: messagesOf(form.values()), reminder: shown === "reminder" }, key = JSON.stringify([request, brand.name, brand.logo, brand.logoHasName]);
		if (form.element.hidden || key === previewed) return;
		clearTimeout(timer);
		timer = setTimeout(() => preview(request, key), previewed ? typingMs : 0);
		previewed = key;
	}

	/** An invalid message is explained beside its field, and the last valid one stays. @param {{ messages: MailMessages, reminder: boolean }} request @param {string} key */
	async function preview(request, key) {
		try {
			const parts = await api.call("MailService/PreviewMail", request);
			if (key !== previewed) return;
			failure.textContent = "";
			sample.replaceChildren(...drawSample(parts, request.messages.language));
		} catch (error) {
			if (key !== previewed) return;
			const name = error instanceof Refused ? error.metadata.field : "";
			if (name in fields) fields[name].setError(errorText(error).replace(`${name}: `, ""));
			else previewed = ""; // the next round of polling tries again
			failure.textContent = name in fields ? words.previewInvalid : errorText(error);
		}
	}

	/** @param {Kind} kind */
	function choose(kind) {
		const query = Object.fromEntries(new URLSearchParams(location.hash.replace(/^[^?]*/, "")));
		if (kind !== shown && location.hash.startsWith("#mail")) history.replaceState(null, "", pageURL("mail", { ...query, message: kind }));
		shown = kind;
		update();
	}

	return {
		element: make("div", { className: "mail-editing" }, card(words.title, form.element), card(words.preview, make("p", { className: "quiet" }, words.previewHint), failure, sample)),
		isEdited: form.isEdited,
		/** @param {URLSearchParams} query */
		open(query) {
			shown = kinds.find(kind => kind === query.get("message")) ?? (query.has("remind") ? "reminder" : "invitation");
			update();
		},
		render() {
			sendingNote.hidden = store.get("MailService/GetMailing")?.state !== "MAILING_STATE_RUNNING";
			form.render();
			update();
		},
	};
}
