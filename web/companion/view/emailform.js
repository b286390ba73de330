/** The dialog in which people enter an email address or the digits from a message. */

import { Refused } from "../../lib/api.js";
import { slot, withNode } from "../../lib/message.js";
import { Action, button, form } from "../../lib/ui/action.js";
import { showDialog } from "../../lib/ui/dialog.js";
import { drawNow, focus, h } from "../../lib/ui/draw.js";
import { bind } from "../../lib/ui/edits.js";
import companionWords from "../../words/companion.js";
import emailWords from "../../words/email.js";
import { Invalid } from "./invalid.js";
import { dateTime, describe } from "./screen.js";

/** @import { Child, Props } from "../../lib/ui/draw.js" */
/**
 * @typedef {object} Step a form with one text field
 * @property {string} title
 * @property {() => Child} about
 * @property {string} label
 * @property {Props<HTMLInputElement>} input its name identifies the step, and its value is the initial text
 * @property {(typed: string) => unknown} submit
 * @property {() => Child} controls what follows the field, including the submit button
 */

const words = emailWords.mail;

/**
 * The gateway validates the address, and accepts more spellings than type="email" does.
 * @param {string} value @returns {Props<HTMLInputElement>}
 */
export const addressInput = value =>
	({ name: "address", value, autocomplete: "email", inputMode: "email", autocapitalize: "none", spellcheck: false, dir: "ltr" });

/** Describes an error of EmailService. @param {unknown} error */
function describeMail(error) {
	if (error instanceof Invalid) return error.message;
	if (!(error instanceof Refused)) return describe(error);
	const { reason, metadata: { field, mail, due_ms: dueMs } } = error;
	if (reason === "YOUNG_SESSION") return words.wait({ date: dateTime(dueMs) });
	if (field === "address") return reason === "RATE_LIMITED" ? words.tooMany : words.badAddress;
	if (field === "digits") return words.badDigits;
	if (reason === "NOT_CONFIGURED") return mail ? words.notSent : words.noMail;
	return reason === "CODE_SPENT" ? words.digitsExpired : describe(error);
}

/** Opens an empty dialog, which shows one step at a time. @param {AbortSignal} [signal] closes it */
export function emailDialog(signal) {
	/** The dialog's requests exclude each other. An error appears below the field. */
	const action = new Action();
	/** @type {Step | undefined} */
	let step;
	let typed = "";
	let isOpen = true;

	/** @param {Step} step */
	const drawStep = ({ title, about, label, input, submit, controls }) =>
		form({ key: input.name, action, run: () => submit(typed.trim()), oninput: () => action.dismiss() },
			h("h2", {}, title),
			h("p", {}, about()),
			h("label", {}, label, h("input", { ...input, "aria-describedby": "email-error", ...bind(typed, text => { typed = text; }) })),
			h("p", { id: "email-error", className: "error", role: "alert" }, !!action.error && describeMail(action.error)),
			controls());

	const draw = () => h("dialog", { className: "email", ariaLabel: step?.title },
		button("×", { className: "close", ariaLabel: companionWords.close, run: close }),
		step && drawStep(step));

	const closed = showDialog(() => isOpen && !signal?.aborted ? draw() : undefined);

	/** It resolves when the page's address may be changed. @returns {Promise<void>} */
	async function close() {
		isOpen = false;
		drawNow();
		await closed;
	}

	/** @param {Step} next */
	function show(next) {
		step = next;
		typed = next.input.value ?? "";
		action.dismiss();
		focus(typed ? "dialog.email .close" : "dialog.email input"); // a keyboard would cover the choices
	}

	return { action, show, close };
}

/** A sentence with an address in bold. @param {(values: { address: string }) => string} message @param {string} address */
export const withAddress = (message, address) =>
	h("span", {}, withNode(message({ address: slot }), h("b", { className: "address" }, address)));

/** @typedef {Partial<import("../../lib/messages.js").EmailState>} Pending */

/** @type {Record<string, typeof words.digitsSent | undefined>} */
const unsentDigits = {
	DIGITS_DELIVERY_WAITING: words.digitsWaiting,
	DIGITS_DELIVERY_FAILED: words.digitsFailed,
	DIGITS_DELIVERY_REJECTED: words.digitsRejected,
};

/** @param {Pending} email */
export const areDigitsSent = ({ pendingDelivery }) => !unsentDigits[pendingDelivery ?? ""];

/** Says whether the digits for the pending address have been sent, and what to do. @param {Pending} email */
export const aboutDigits = ({ pendingAddress = "", pendingDelivery }) =>
	withAddress(unsentDigits[pendingDelivery ?? ""] ?? words.digitsSent, pendingAddress);
