/** The editor of the invitation and the reminder, with its preview. */

import { brand } from "../../../lib/brand.js";
import { button, fill, make } from "../../../lib/dom.js";
import { languageNames } from "../../../lib/words.js";
import mailWords from "../../../words/board/mail.js";
import { editor } from "../../editor.js";
import { field, FieldErrors, select } from "../../field.js";
import { actions, callout, more, pageURL } from "../../parts.js";
import { foldedCard } from "../../folded.js";
import { errorCallout, inOwnWords } from "./notices.js";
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
	const sample = make("div"), failure = make("div", { className: "stack", role: "alert" }), sendingNote = callout("info", make("p", {}, words.whileSending));
	const losses = make("div", { className: "stack", role: "status" });
	const placeholders = more(words.placeholderList, make("dl", { className: "mail-placeholders" }, ...Object.entries(words.placeholders).flatMap(([name, meaning]) =>
		[make("dt", {}, make("code", {}, `{${name}}`)), make("dd", {}, meaning)])));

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
			placeholders, actions(restore), losses, sendingNote,
		],
		read() {
			const setup = current(), saved = setup?.messages;
			if (!saved) return undefined;
			const [invitation, reminder] = kinds.map(kind => valuesOf(kind, saved[kind] ? saved : defaults(saved.language)));
			return { version: setup.messagesVersion, values: { language: saved.language, ...invitation, ...reminder } };
		},
		save: (values, version) => api.call("MailService/SaveMailMessages", { messages: messagesOf(values), version }).catch(error => Promise.reject(inOwnWords(error))),
	});
	const fold = foldedCard(words.title, make("div", { className: "mail-editing" },
		form.element, make("div", { className: "stack" }, make("h3", {}, words.preview), make("p", { className: "quiet" }, words.previewHint), failure, sample)));
	fold.element.addEventListener("toggle", update);

	function update() {
		for (const [i, kind] of kinds.entries()) [panes[i].hidden, switches[i].ariaPressed] = [kind !== shown, String(kind === shown)];
		restore.hidden = isDefault(shown, defaults(language.value));
		const lost = kinds.filter(kind => current()?.messages?.[kind] && isDefault(kind, defaults(language.value)));
		fill(losses, lost, () => lost.map(kind => callout("warning", make("p", {}, words.losesText({ name: words[kind].name })))));
		const request = { messages: messagesOf(form.values()), reminder: shown === "reminder" }, key = JSON.stringify([request, brand.name, brand.logo, brand.logoHasName]);
		if (form.element.hidden || !fold.element.open || key === previewed) return;
		clearTimeout(timer);
		timer = setTimeout(() => preview(request, key), previewed ? typingMs : 0);
		previewed = key;
	}

	/** An invalid message is explained beside its field, and the last valid one stays. @param {{ messages: MailMessages, reminder: boolean }} request @param {string} key */
	async function preview(request, key) {
		try {
			const parts = await api.call("MailService/PreviewMail", request);
			if (key !== previewed) return;
			failure.replaceChildren();
			sample.replaceChildren(...drawSample(parts, request.messages.language));
		} catch (error) {
			if (key !== previewed) return;
			const mistake = inOwnWords(error), texts = mistake instanceof FieldErrors ? Object.entries(mistake.texts) : [];
			for (const [name, text] of texts) fields[name].setError(text);
			if (texts.length) placeholders.open = true;
			else previewed = ""; // the next round of polling tries again
			failure.replaceChildren(texts.length ? make("p", { className: "error" }, words.previewInvalid) : errorCallout(error));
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
		element: fold.element,
		/** Opens the editor while invitations wait to be sent. */
		suggest: fold.openIf,
		isEdited: form.isEdited,
		/** @param {URLSearchParams} query */
		open(query) {
			shown = kinds.find(kind => kind === query.get("message")) ?? (query.has("remind") ? "reminder" : "invitation");
			fold.reset();
			fold.element.open = query.has("message") || query.has("remind") || form.isEdited();
			update();
		},
		render() {
			const mailing = store.get("MailService/GetMailing"), loading = form.element.hidden;
			sendingNote.hidden = mailing?.state !== "MAILING_STATE_RUNNING" || !!mailing.announcement;
			form.render();
			if (loading && form.isEdited()) fold.element.open = true; // a stored draft
			update();
		},
	};
}
