/** The mail server's settings, and the test message. */

import { sleep } from "../../../lib/api.js";
import { button, confirmDanger, fill, make } from "../../../lib/dom.js";
import words from "../../../words/board/mail.js";
import { editor } from "../../editor.js";
import { field, FieldErrors, parseCount, showFieldErrors } from "../../field.js";
import { actions, announce, callout, linkButton, more, pageURL, progress, technical } from "../../parts.js";
import { foldedCard } from "../../folded.js";
import { errorCallout, fieldAtFault, inOwnWords, mailCallout, noticeText } from "./notices.js";

/** @typedef {import("../../../lib/messages.js").MailSetup} MailSetup */

const own = words.server;
const maxRate = 1_000_000;

/** @param {Partial<HTMLInputElement>} [properties] */
const input = properties => make("input", { autocomplete: "off", autocapitalize: "none", spellcheck: false, ...properties });

/** @param {string} text @returns {number} 0 for the default */
function parseRate(text) {
	const rate = parseCount(text, maxRate);
	if (text.trim() && !rate) throw new FieldErrors({ rate: own.badRate });
	return rate;
}

/** A field without a control. It lets the editor report that someone else has changed the password. @returns {import("../../field.js").Field} */
function passwordVersion() {
	let version = 0;
	return { element: make("span"), label: own.password, get: () => version, set: value => void (version = value), setError() {}, focus() {} };
}

/** @param {import("../../router.js").Board} board */
export function serverCard(board) {
	const { api, store, may } = board, current = () => store.get("MailService/GetMailSetup");
	const password = input({ type: "password", autocomplete: "new-password" }), sender = input();
	const fields = {
		address: field(own.address, input({ inputMode: "url" }), own.addressHint),
		user: field(own.user, input(), own.userHint),
		password: field(own.password, password, own.passwordHint),
		sender: field(own.sender, sender, own.senderHint),
		reply_to: field(own.replyTo, input({ inputMode: "email" }), own.replyToHint),
		rate: field(own.rate, input({ inputMode: "numeric" }), own.rateHint),
	};
	const row = (/** @type {(keyof typeof fields)[]} */ ...names) => make("div", { className: "field-row" }, ...names.map(name => fields[name].element));
	const to = field(own.to, input({ inputMode: "email", autocomplete: "email" }), own.toHint);
	const source = make("div", { className: "stack" }), result = make("div", { className: "stack", role: "status" }), working = progress();
	/** The latest attempt to save. @type {Promise<unknown>} */
	let saving = Promise.resolve();

	/** @param {import("../../editor.js").Values} values @param {string} version */
	async function save(values, version) {
		const server = { address: values.address, user: values.user, sender: values.sender, replyTo: values.reply_to, rate: parseRate(values.rate) };
		result.replaceChildren();
		await api.call("MailService/SaveMailServer", { server, password: values.password, version: Number(version) }).catch(error => Promise.reject(inOwnWords(error)));
	}

	const form = editor(board, {
		name: "mail-server", fields: { ...fields, passwordVersion: passwordVersion() }, saveLabel: own.save,
		layout: [row("address", "user", "password"), row("sender", "reply_to", "rate")],
		read() {
			const setup = current();
			if (!setup?.server) return undefined;
			const { address, user, sender, replyTo, rate } = setup.server, { passwordVersion } = setup;
			return { version: String(setup.serverVersion), values: { address, user, password: "", sender, reply_to: replyTo, rate: String(rate), passwordVersion } };
		},
		save: (values, version) => saving = save(values, version),
		changed(values) {
			sender.placeholder = values.user.includes("@") ? values.user : "";
			password.placeholder = values.passwordVersion && values.address === current()?.server?.address ? own.passwordSaved : "";
		},
	});
	const controls = make("fieldset", { ariaLabel: own.title }, form.element);

	async function test() {
		while (form.element.querySelector('[aria-disabled="true"]')) await sleep(50); // the form is being saved
		if (form.isEdited() && !controls.disabled) {
			form.element.requestSubmit();
			if (!await saving.then(() => true, () => false)) return; // the form explains why
		}
		const all = { ...fields, to }, address = to.get().trim();
		result.replaceChildren();
		working.show(own.testing);
		try {
			showFieldErrors(all, undefined);
			if (!address) throw new FieldErrors({ to: own.noTo });
			const { problem, notices } = await api.call("MailService/SendTestMail", { to: address }), name = problem && fieldAtFault(problem);
			if (problem && name && (name === "to" || !controls.disabled)) {
				result.replaceChildren(technical(problem.text));
				throw new FieldErrors({ [name]: noticeText(problem) });
			}
			result.replaceChildren(problem ? mailCallout("error", problem) : callout("info", make("p", {}, own.tested({ to: address }))),
				...notices.filter(notice => notice.code !== current()?.problem?.code).map(notice => mailCallout("warning", notice)));
		} catch (error) {
			if (!showFieldErrors(all, inOwnWords(error))) result.replaceChildren(errorCallout(error));
		} finally {
			working.show("");
		}
	}

	/** @param {MailSetup} setup */
	async function reset({ hasFlags, serverVersion }) {
		const n = store.get("AttendeeMailService/GetAttendeeMail")?.contactsChosen;
		const effects = hasFlags ? [own.removeToFlags] : [own.removeToNone, ...n ? [own.removeContacts({ n })] : []];
		if (!await confirmDanger(own.removeTitle, [own.removeEffect, ...effects], own.remove, words.cancel)) return;
		await api.call("MailService/SaveMailServer", { version: serverVersion }).finally(() => store.refresh());
		fields.address.focus();
		announce(own.removed);
	}

	const send = button(own.test, test), remove = button(own.remove, () => reset(/** @type {MailSetup} */ (current())));
	const testForm = make("form", { className: "stack mail-test", noValidate: true }, to.element, actions(send), working.element, result);
	testForm.addEventListener("submit", event => {
		event.preventDefault();
		send.click();
	});
	const removal = actions(remove), print = linkButton(words.sending.print, pageURL("print")), otherWays = actions(make("span", {}, words.sending.withoutServer), print);
	const fold = foldedCard(own.title, source, controls, more(own.helpTitle, make("p", {}, own.help), make("p", {}, own.helpLimits)), removal, testForm, otherWays);

	/** @param {MailSetup | undefined} setup */
	function render(setup) {
		if (!setup) return;
		const { serverSaved, hasFlags, server, problem, announcementProblem } = setup, finished = announcementProblem?.code === "event_finished";
		[controls.disabled, testForm.hidden, removal.hidden] = [finished || !may("support"), finished, !serverSaved || !may("support")];
		otherWays.hidden = !!server?.address || problem?.code === "event_closed";
		const lines = [
			hasFlags && server?.address ? serverSaved ? own.overrides : own.fromFlags : "",
			may("support") || finished ? "" : own.needsSupport,
		].filter(Boolean);
		const trouble = !server?.address && !finished && announcementProblem?.code !== "mail_not_configured" && announcementProblem;
		fill(source, [lines, trouble], () => [
			make("p", { className: "quiet" }, own.intro), ...lines.map(line => callout("info", make("p", {}, line))), ...trouble ? [mailCallout("warning", trouble)] : [],
		]);
		form.render();
		fold.openIf(!finished && (!server?.address || form.isEdited() || announcementProblem?.code === "mail_saver_revoked"));
	}

	return {
		element: fold.element, render,
		/** @param {URLSearchParams} query */
		open(query) {
			print.href = pageURL("print", { selection: query.get("selection") ?? "" });
			fold.reset();
			render(current());
		},
		/** Moves to the field that may resolve a problem. @param {import("./notices.js").Notice} problem */
		focus(problem) {
			const name = problem.code === "mail_quota" ? "rate" : fieldAtFault(problem);
			fold.element.open = true;
			(controls.disabled ? to : fields[name && name !== "to" ? name : "address"]).focus();
		},
	};
}
