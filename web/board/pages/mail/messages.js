/** The editor of the invitation and the reminder, with its preview. */

import { brand } from "../../../lib/brand.js";
import { button } from "../../../lib/ui/action.js";
import { focus, h } from "../../../lib/ui/draw.js";
import { Resource } from "../../../lib/ui/resource.js";
import { languageNames } from "../../../lib/words.js";
import mailWords from "../../../words/board/mail.js";
import { Editor } from "../../editor.js";
import { FieldErrors, fieldErrors } from "../../field.js";
import { actions, callout, more, pageURL } from "../../parts.js";
import { foldedCard, openWhenNeeded } from "../../folded.js";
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

const labels = {
	language: words.language,
	"invitation.subject": words.invitation.subject,
	"invitation.text": words.invitation.text,
	"reminder.subject": words.reminder.subject,
	"reminder.text": words.reminder.text,
};

const drawPlaceholders = () => more(words.placeholderList, h("dl", { className: "mail-placeholders" },
	Object.entries(words.placeholders).map(([name, meaning]) => [h("dt", {}, h("code", {}, `{${name}}`)), h("dd", {}, meaning)])));

/** @param {import("../../router.js").Board} board */
export function messagesCard(board) {
	const { api, store } = board;
	const source = store.resource("MailService/GetMailSetup");
	const editor = new Editor(board, { name: "mail-messages", labels, source, read, save, changed: schedulePreview });
	/** An invalid message is explained beside its field, and the last valid one stays. */
	const preview = new Resource(loadPreview, { keepPrevious: true });
	/** @type {Kind} */
	let shown = "invitation";
	/** Whether the address asks for the editor. */
	let linked = false;
	let typingTimer = 0;

	const defaults = (/** @type {string} */ language) => source.value?.defaults.find(one => one.language === language);
	/** Whether the form shows the message of this set. @param {Kind} kind @param {MailMessages | undefined} messages */
	const shows = (kind, messages) => Object.entries(valuesOf(kind, messages)).every(([name, value]) => editor.values[name] === value);
	const isDefault = (/** @type {Kind} */ kind) => shows(kind, defaults(editor.values.language));
	const previewKey = () => ({
		messages: messagesOf(editor.values),
		reminder: shown === "reminder",
		look: [brand.name, brand.logo, brand.logoHasName],
	});

	function read() {
		const setup = source.value;
		const saved = setup?.messages;
		if (!saved) return undefined;
		const stored = (/** @type {Kind} */ kind) => valuesOf(kind, saved[kind] ? saved : defaults(saved.language));
		return { version: setup.messagesVersion, values: { language: saved.language, ...stored("invitation"), ...stored("reminder") } };
	}

	/** @param {Values} values @param {string} version */
	async function save(values, version) {
		try {
			await source.save(() => api.call("MailService/SaveMailMessages", { messages: messagesOf(values), version }), setup => setup);
		} catch (error) {
			const [name = ""] = Object.keys(fieldErrors(error));
			choose(kinds.find(kind => name.startsWith(kind)) ?? shown);
			throw inOwnWords(error);
		}
	}

	/** @param {{ messages: MailMessages, reminder: boolean }} key @param {AbortSignal} signal */
	async function loadPreview({ messages, reminder }, signal) {
		const sample = await api.call("MailService/PreviewMail", { messages, reminder }, signal).catch(error => Promise.reject(inOwnWords(error)));
		return { sample, language: messages.language };
	}

	/** Loads the preview if the message or the event's look has changed, or if the last request failed for another reason than the message. */
	function updatePreview() {
		if (!document.querySelector("[open] #mail-messages")) return;
		if (!preview.hasKey(previewKey())) void preview.open(previewKey());
		else if (preview.error && !(preview.error instanceof FieldErrors)) void preview.poll();
	}

	function schedulePreview() {
		clearTimeout(typingTimer);
		typingTimer = setTimeout(updatePreview, typingMs);
	}

	/** @param {Kind} kind */
	function choose(kind) {
		const query = Object.fromEntries(new URLSearchParams(location.hash.replace(/^[^?]*/, "")));
		if (kind !== shown && location.hash.startsWith("#mail")) history.replaceState(null, "", pageURL("mail", { ...query, message: kind }));
		shown = kind;
		updatePreview();
	}

	/** A message that has a default text follows the language. @param {string} language */
	function setLanguage(language) {
		const unedited = kinds.filter(kind => source.value?.defaults.some(messages => shows(kind, messages)));
		editor.edit(Object.assign({ language }, ...unedited.map(kind => valuesOf(kind, defaults(language)))));
	}

	/** @param {Kind} kind */
	function useDefault(kind) {
		editor.edit(valuesOf(kind, defaults(editor.values.language)));
		focus("#mail-messages input");
	}

	/** @param {string} name @param {{ rows?: number }} [options] */
	function drawText(name, options) {
		const mistakes = preview.error instanceof FieldErrors && preview.hasKey(previewKey()) ? preview.error.texts : {};
		return editor.field(name, { error: editor.errors[name] ?? mistakes[name], ...options });
	}

	/** @param {Kind} kind */
	const drawSwitch = kind => button(words[kind].name, { ariaPressed: String(kind === shown), run: () => choose(kind) });

	/** @param {Kind} kind */
	const drawPane = kind => h("div", { className: "stack", hidden: kind !== shown },
		drawText(`${kind}.subject`),
		drawText(`${kind}.text`, { rows: 13 }));

	/** @param {Kind} kind */
	const drawRestore = kind => !isDefault(kind) && button(words.useDefault, { subject: kind, run: () => useDefault(kind) });

	/** @param {Kind} kind */
	const drawLoss = kind => source.value?.messages?.[kind] && isDefault(kind) &&
		callout("warning", h("p", {}, words.losesText({ name: words[kind].name })));

	function drawFields() {
		const mailing = store.get("MailService/GetMailing");
		return [
			editor.field("language", { options: languageNames, hint: words.languageHint, oninput: event => setLanguage(event.target.value) }),
			h("div", { className: "mail-switch", role: "group", ariaLabel: words.which }, kinds.map(drawSwitch)),
			kinds.map(drawPane),
			openWhenNeeded({ details: drawPlaceholders(), needed: preview.error instanceof FieldErrors }),
			actions(drawRestore(shown)),
			h("div", { className: "stack", role: "status" }, kinds.map(drawLoss)),
			mailing?.state === "MAILING_STATE_RUNNING" && !mailing.announcement && callout("info", h("p", {}, words.whileSending)),
		];
	}

	const drawPreview = () => h("div", { className: "stack" },
		h("h3", {}, words.preview),
		h("p", { className: "quiet" }, words.previewHint),
		h("div", { className: "stack", role: "alert" },
			preview.error instanceof FieldErrors ? h("p", { className: "error" }, words.previewInvalid) : errorCallout(preview.error)),
		h("div", {}, preview.value && drawSample(preview.value.sample, preview.value.language)));

	return {
		isEdited: () => editor.isEdited,
		tick: schedulePreview,
		/** @param {{ suggested: boolean }} options `suggested` opens the editor while invitations wait to be sent */
		draw: ({ suggested }) => foldedCard({
			title: words.title,
			content: h("div", { className: "mail-editing" }, editor.draw(drawFields, { saveLabel: words.save }), drawPreview()),
			needed: suggested || linked || editor.isEdited,
			ontoggle: updatePreview,
		}),
		/** @param {URLSearchParams} query */
		open(query) {
			shown = kinds.find(kind => kind === query.get("message")) ?? (query.has("remind") ? "reminder" : "invitation");
			linked = query.has("message") || query.has("remind");
		},
	};
}
