/** Form controls and error messages that the card editor, the introduction and notes share. */

import { format } from "../../lib/message.js";
import { Action } from "../../lib/ui/action.js";
import { component, h, withProps } from "../../lib/ui/draw.js";
import { bind } from "../../lib/ui/edits.js";
import words from "../../words/friends.js";
import { clearProblems, failure } from "./screen.js";

/** @import { Description, Props } from "../../lib/ui/draw.js" */

export const onlyMe = "AUDIENCE_UNSPECIFIED";
export const friends = "AUDIENCE_FRIENDS";
export const everyone = "AUDIENCE_EVERYONE";
/** Keeps phone keyboards from changing addresses and usernames. */
export const verbatim = { autocapitalize: "none", spellcheck: false, inputMode: "email", dir: "auto" };

/** A checkbox with its label. @param {string} text @param {Props<HTMLInputElement>} props of the checkbox */
export const box = (text, props) => h("label", { className: "box" }, h("input", { type: "checkbox", ...props }), " ", text);

/** @typedef {{ label: string, subject: string, stored: boolean, save: (checked: boolean) => Promise<unknown> }} SavingBox save must queue */

/** A checkbox that saves at once. It returns to the stored choice if that fails. */
export const savingBox = component((/** @type {SavingBox} */ _) => {
	/** Each press has its own action, so that a press during a save is not dropped. */
	let press = { checked: false, action: new Action() };

	return ({ label, subject, stored, save }) => {
		/** @param {boolean} checked */
		function choose(checked) {
			clearProblems();
			press = { checked, action: new Action() };
			return press.action.run(() => save(checked));
		}
		return [box(label, { subject, ...bind(press.action.busy ? press.checked : stored, choose) }), failure(press.action)];
	};
});

const checkedInput = component((/** @type {{ input: Description, text?: string | false }} */ _) => {
	const id = `problem-${crypto.randomUUID()}`;
	return ({ input, text }) => [
		text ? withProps(input, { ariaInvalid: "true", "aria-describedby": id }) : input,
		text && h("small", { className: "invalid", role: "alert", id }, text),
	];
});

/** An input, with its error below it if it has one. @param {Description} input @param {string | false} [text] */
export const withProblem = (input, text) => checkedInput({ input, text });

/** Says why the gateway refused an input's text. @param {import("../model/outbox.js").Refusal} refusal */
export function problemText({ metadata: { problem, limit } }) {
	return format(words.problems[/** @type {"too_long"} */ (problem)] ?? words.problems.other, { n: Number(limit) });
}
