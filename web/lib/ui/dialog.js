/** Modal dialogs. They are redrawn with the page. */

import { attach, drawNow, h, rememberFocus, withProps } from "./draw.js";

/** @import { Child, Description } from "./draw.js" */

/** @type {(() => Promise<void>) | undefined} */
let watcher;
let lastID = 0;

/** Sets a function that is called after a dialog has opened or closed. @param {() => Promise<void>} listener */
export function watchDialogs(listener) {
	watcher = listener;
}

/**
 * Shows a dialog. It resolves with the answer once the dialog is removed and the watcher has finished.
 * @param {(close: (answer?: string) => void) => Description | undefined} view describes a dialog element, or returns undefined to close it
 * @returns {Promise<string>} "" if the dialog was dismissed
 */
export async function showDialog(view) {
	/** @type {HTMLDialogElement | undefined} */
	let dialog;
	/** @type {Description | undefined} */
	let shown;
	const close = (answer = "") => dialog?.close(answer);

	/** @param {HTMLElement} element */
	function onmount(element) {
		dialog = /** @type {HTMLDialogElement} */ (element);
		dialog.showModal();
		void watcher?.();
	}

	function draw() {
		const wanted = view(close);
		shown = wanted ?? shown;
		return shown && withProps(shown, { onmount, ondraw: () => wanted || close() });
	}

	const restoreFocus = rememberFocus();
	const removed = new AbortController();
	attach(draw, { signal: removed.signal });
	drawNow();
	if (dialog) await new Promise(resolve => dialog?.addEventListener("close", resolve));
	removed.abort();
	drawNow();
	restoreFocus(); // the control that opened the dialog may have gone
	await watcher?.();
	return dialog?.returnValue ?? "";
}

/**
 * @typedef {object} Question
 * @property {string} title
 * @property {string[]} [lines] paragraphs below the title
 * @property {() => Child} [content] fields or other content. Without it, the cancel button has the focus
 * @property {Record<string, string>} [answers] the label of each answer, by its name
 * @property {string} cancel
 * @property {boolean} [danger] whether the answers are destructive
 * @property {boolean} [focusCancel] gives the cancel button the focus although there is content
 */

/** Asks a question. @param {Question} question @returns {Promise<string>} the name of the answer, or "" */
export function ask({ title, lines = [], content, answers = {}, cancel, danger = false, focusCancel = !content }) {
	const id = `asked-${++lastID}`;
	const className = danger ? "act danger" : "act";
	return showDialog(close => h("dialog", { "aria-labelledby": id },
		h("form", { method: "dialog" },
			h("h2", { id }, title),
			lines.map(line => h("p", {}, line)),
			content?.(),
			h("menu", {},
				h("button", { type: "button", autofocus: focusCancel, onclick: () => close() }, cancel),
				Object.entries(answers).map(([value, label]) => h("button", { value, className, subject: value }, label))))));
}

/** Asks for confirmation of a destructive action. @param {Omit<Question, "answers" | "danger"> & { confirm: string }} question */
export async function confirmDanger({ confirm, ...question }) {
	return await ask({ ...question, answers: { yes: confirm }, danger: true }) === "yes";
}
