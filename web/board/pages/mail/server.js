/** The mail server's settings, and the test message. */

import { Action, button, form, submitButton } from "../../../lib/ui/action.js";
import { confirmDanger } from "../../../lib/ui/dialog.js";
import { focus, focusIfLost, h } from "../../../lib/ui/draw.js";
import { bind } from "../../../lib/ui/edits.js";
import { Resource } from "../../../lib/ui/resource.js";
import words from "../../../words/board/mail.js";
import { Editor } from "../../editor.js";
import { field, FieldErrors, fieldErrors, parseCount, revealInvalid } from "../../field.js";
import { actions, announce, callout, find, linkButton, more, pageURL, progress, technical } from "../../parts.js";
import { foldedCard } from "../../folded.js";
import { errorCallout, fieldAtFault, inOwnWords, mailCallout, mailCallouts, noticeText } from "./notices.js";

/** @import { MailSetup, Notice } from "../../../lib/messages.js" */

const own = words.server;
const maxRate = 1_000_000;
const cardID = "mail-settings";
/** The properties of a field for text that is not prose. */
const verbatim = /** @type {const} */ ({ autocomplete: "off", autocapitalize: "none", spellcheck: false });
const labels = {
	address: own.address,
	user: own.user,
	password: own.password,
	sender: own.sender,
	reply_to: own.replyTo,
	rate: own.rate,
	passwordVersion: own.password, // it has no control, and lets the editor report that someone else has changed the password
};

const fieldID = (/** @type {string} */ name) => `mail-server-${name}`;

/** @param {string} text @returns {number} 0 for the default */
function parseRate(text) {
	const rate = parseCount(text, maxRate);
	if (text.trim() && !rate) throw new FieldErrors({ rate: own.badRate });
	return rate;
}

/** @param {import("../../router.js").Board} board */
export function serverCard(board) {
	const { api, store, may } = board;
	const source = store.resource("MailService/GetMailSetup");
	const editor = new Editor(board, { name: "mail-server", labels, secrets: ["password"], source, read, save });
	/** The result of the test message, by its recipient. Each load sends a message, so it must never be polled. */
	const result = new Resource((/** @type {string} */ to) => api.call("MailService/SendTestMail", { to }));
	const testing = new Action();
	let recipient = { text: "", error: "" };
	/** The guests that the address names, as JSON. */
	let selection = "";

	const isFinished = () => source.value?.announcementProblem?.code === "event_finished";
	const isLocked = () => isFinished() || !may("support");

	function read() {
		if (!source.value?.server) return undefined;
		const { server: { address, user, sender, replyTo, rate }, serverVersion, passwordVersion } = source.value;
		const values = { address, user, password: "", sender, reply_to: replyTo, rate: String(rate), passwordVersion };
		return { version: String(serverVersion), values };
	}

	/** @param {import("../../../lib/messages.js").Methods["MailService/SaveMailServer"]["request"]} request */
	function write(request) {
		result.clear();
		testing.dismiss();
		return source.save(() => api.call("MailService/SaveMailServer", request), setup => setup);
	}

	/** @param {import("../../editor.js").Values} values @param {string} version */
	async function save(values, version) {
		const server = { address: values.address, user: values.user, sender: values.sender, replyTo: values.reply_to, rate: parseRate(values.rate) };
		await write({ server, password: values.password, version: Number(version) }).catch(error => Promise.reject(inOwnWords(error)));
	}

	/** @param {MailSetup} setup */
	async function removeServer({ hasFlags, serverVersion }) {
		const n = store.get("AttendeeMailService/GetAttendeeMail")?.contactsChosen;
		const lines = [own.removeEffect, hasFlags ? own.removeToFlags : own.removeToNone, ...n && !hasFlags ? [own.removeContacts({ n })] : []];
		if (!await confirmDanger({ title: own.removeTitle, lines, confirm: own.remove, cancel: words.cancel })) return;
		await write({ version: serverVersion });
		focusIfLost(`#${fieldID("address")}`);
		announce(own.removed);
	}

	/** The field that may resolve a problem, if this organiser can change it. @param {Notice} problem */
	function fieldToCorrect(problem) {
		const name = fieldAtFault(problem);
		return name === "to" || !isLocked() ? name : undefined;
	}

	/** @param {Record<string, string>} errors by the name of the field */
	function setErrors({ to = "", ...settings }) {
		recipient.error = to;
		editor.errors = settings;
	}

	/** @param {string} to */
	async function sendTest(to) {
		result.clear();
		if (!to) throw new FieldErrors({ to: own.noTo });
		const { problem } = await result.open(to) ?? {};
		if (result.error) throw result.error;
		const name = problem && fieldToCorrect(problem);
		if (name) throw new FieldErrors({ [name]: noticeText(problem) });
	}

	/** @param {string} to */
	async function saveAndTest(to) {
		if (!isLocked() && !await editor.saveEdits()) return; // the form explains why
		setErrors({});
		try {
			await sendTest(to);
		} catch (error) {
			setErrors(fieldErrors(inOwnWords(error)));
			if (!revealInvalid(cardID) && !(error instanceof FieldErrors)) throw error;
		}
	}

	/** @param {MailSetup} setup */
	function drawNotes({ serverSaved, hasFlags, server, announcementProblem: problem }) {
		return h("div", { className: "stack" },
			h("p", { className: "quiet" }, own.intro),
			hasFlags && server?.address && callout("info", h("p", {}, serverSaved ? own.overrides : own.fromFlags)),
			!may("support") && !isFinished() && callout("info", h("p", {}, own.needsSupport)),
			problem && problem.code !== "mail_not_configured" && !server?.address && !isFinished() && mailCallout("warning", problem));
	}

	/** @param {string} name @param {Partial<import("../../field.js").Options>} options */
	const drawField = (name, options) => editor.field(name, { id: fieldID(name), ...verbatim, ...options });

	function drawFields() {
		const { address, user, passwordVersion } = editor.values;
		const passwordNote = passwordVersion && address === source.value?.server?.address ? own.passwordSaved : "";
		return [
			h("div", { className: "field-row" },
				drawField("address", { hint: own.addressHint, inputMode: "url" }),
				drawField("user", { hint: own.userHint }),
				drawField("password", { hint: own.passwordHint, type: "password", autocomplete: "new-password", placeholder: passwordNote })),
			h("div", { className: "field-row" },
				drawField("sender", { hint: own.senderHint, placeholder: user.includes("@") ? user : "" }),
				drawField("reply_to", { hint: own.replyToHint, inputMode: "email" }),
				drawField("rate", { hint: own.rateHint, inputMode: "numeric" })),
		];
	}

	function drawResult() {
		if (!result.value) return errorCallout(testing.error);
		const { problem, notices } = result.value;
		if (problem && fieldToCorrect(problem)) return technical(problem.text);
		return [
			problem ? mailCallout("error", problem) : callout("info", h("p", {}, own.tested({ to: result.key ?? "" }))),
			mailCallouts("warning", notices.filter(({ code }) => code !== source.value?.problem?.code)),
		];
	}

	const drawTest = () => form({ className: "stack mail-test", noValidate: true, action: testing, run: () => saveAndTest(recipient.text.trim()) },
		field({
			...verbatim, id: fieldID("to"), label: own.to, hint: own.toHint, error: recipient.error, inputMode: "email", autocomplete: "email",
			...bind(recipient.text, text => recipient = { text, error: "" }),
		}),
		actions(submitButton(own.test, { action: testing, className: "" })),
		progress(result.loading ? own.testing : ""),
		h("div", { className: "stack", role: "status" }, drawResult()));

	/** @param {MailSetup} setup */
	const drawContent = setup => [
		drawNotes(setup),
		h("fieldset", { ariaLabel: own.title, disabled: isLocked() }, editor.draw(drawFields, { saveLabel: own.save })),
		more(own.helpTitle, h("p", {}, own.help), h("p", {}, own.helpLimits)),
		setup.serverSaved && may("support") && actions(button(own.remove, { run: () => removeServer(setup) })),
		!isFinished() && drawTest(),
		!setup.server?.address && setup.problem?.code !== "event_closed" &&
			actions(h("span", {}, words.sending.withoutServer), linkButton(words.sending.print, pageURL("print", { selection }))),
	];

	return {
		/** @param {MailSetup} setup */
		draw: setup => foldedCard({
			id: cardID,
			title: own.title,
			content: drawContent(setup),
			needed: !isFinished() && (!setup.server?.address || editor.isEdited || setup.announcementProblem?.code === "mail_saver_revoked"),
		}),
		/** @param {URLSearchParams} query */
		open(query) {
			selection = query.get("selection") ?? "";
		},
		/** Moves to the field that may resolve a problem. @param {Notice} problem */
		focus(problem) {
			const name = problem.code === "mail_quota" ? "rate" : fieldAtFault(problem);
			const setting = name && name !== "to" ? name : "address";
			/** @type {HTMLDetailsElement} */ (find(`#${cardID}`)).open = true;
			focus(`#${fieldID(isLocked() ? "to" : setting)}`);
		},
	};
}
