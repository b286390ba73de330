/** Form controls and error messages that the card editor, the introduction and notes share. */

import { make } from "../../lib/dom.js";
import { format } from "../../lib/message.js";
import words from "../../words/friends.js";

/** @import { Refusal } from "../model/outbox.js" */
/** @typedef {HTMLInputElement | HTMLTextAreaElement} Input */

export const onlyMe = "AUDIENCE_UNSPECIFIED", friends = "AUDIENCE_FRIENDS", everyone = "AUDIENCE_EVERYONE";
/** Keeps phone keyboards from changing addresses and usernames. */
export const verbatim = { autocapitalize: "none", spellcheck: false, inputMode: "email", dir: "auto" };

/** A checkbox with its label. @param {string} text @param {boolean} [checked] */
export function box(text, checked = false) {
	const input = make("input", { type: "checkbox", checked });
	return { input, row: make("label", { className: "box" }, input, " ", text) };
}

/** Shows an error below an input, until its text changes. @param {Input} input @param {string} text */
export function showMessage(input, text) {
	const message = make("small", { className: "invalid", role: "alert", id: `problem-${crypto.randomUUID()}` }, text);
	clearProblem(input);
	input.after(message);
	input.ariaInvalid = "true";
	input.setAttribute("aria-describedby", message.id);
	input.addEventListener("input", () => clearProblem(input), { once: true });
}

/** Shows why the gateway refused an input's text. @param {Input} input @param {Refusal} refusal */
export function showProblem(input, { metadata: { problem, limit } }) {
	showMessage(input, format(words.problems[/** @type {"too_long"} */ (problem)] ?? words.problems.other, { n: Number(limit) }));
}

/** @param {Element} input */
export function clearProblem(input) {
	if (input.ariaInvalid) input.nextElementSibling?.remove();
	input.ariaInvalid = null;
	input.removeAttribute("aria-describedby");
}

/** Shows a SetCard error at its input and returns whether there is one. @param {Refusal} refusal @param {Record<string, Input>} inputs by field path */
export function showAtField(refusal, inputs) {
	const input = inputs[refusal.metadata.field];
	if (!input) return false;
	showProblem(input, refusal);
	input.focus();
	return true;
}
