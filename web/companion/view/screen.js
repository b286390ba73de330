/** The parts of the companion that every view shares: full-page screens, error messages and toasts. */

import { Refused } from "../../lib/api.js";
import { setTitle } from "../../lib/brand.js";
import { button, make } from "../../lib/dom.js";
import { locale } from "../../lib/words.js";
import words from "../../words/companion.js";
import tradeWords from "../../words/trading.js";

/**
 * A screen of a signed-in wearer. render draws the store, and must be cheap if nothing changed.
 * open is called when the screen appears, with a signal that aborts when it disappears. title replaces the name in words.views.
 * @typedef {{ element: HTMLElement, render: () => void, open?: (signal: AbortSignal) => unknown, title?: string }} View
 */

/** The sessionStorage key that makes the next page load confirm an erasure. */
export const erasedFlag = "pinfold erased";

/** Returns an element of index.html. @param {string} selector */
export const find = selector => /** @type {HTMLElement} */ (document.querySelector(selector));

/** Sets text only if it differs, because screen readers announce every change. @param {Element} element @param {string} text */
export function setText(element, text) {
	if (element.textContent !== text) element.textContent = text;
}

/** Formats a time for the reader. @param {number | string} ms */
export const dateTime = ms => new Date(Number(ms)).toLocaleString(locale, { dateStyle: "medium", timeStyle: "short" });

/** Replaces the whole page, including the navigation. @param {...(Node | string | false | undefined)} content */
export function screen(...content) {
	find("header").hidden = true;
	find("main").replaceChildren(make("section", { className: "welcome" }, document.createElement("pinfold-trio"), ...content));
	setTitle("");
}

/** Shows a message on its own screen until its button is pressed. @param {string} title @param {string} text @param {string} [action] @returns {Promise<void>} */
export const announce = (title, text, action = words.proceed) =>
	new Promise(resolve => screen(make("h1", {}, title), make("p", {}, text), button(action, resolve, { className: "act" })));

/** Describes an error in the reader's language. The technical message goes to the console only. @param {unknown} error */
export function describe(error) {
	if (error instanceof Refused) {
		if (error.reason === "YOUNG_SESSION") return words.waits({ date: dateTime(error.metadata.due_ms) });
		if (error.metadata.moved) return words.moved;
		const known = words.poster[/** @type {"full"} */ (error.metadata.poster)] ?? tradeWords.refusals[/** @type {"OFF"} */ (error.metadata.refusal)]
			?? words.problems[/** @type {"STALE"} */ (error.reason)];
		if (known || error.passes) return known ?? words.unavailable;
	}
	console.warn(error);
	return words.problem;
}

/** Removes the error messages. */
export function clearProblems() {
	find("#problem").replaceChildren();
	for (const message of document.querySelectorAll(".failure")) message.remove();
}

/** Shows an error: below the control that caused it, or else at the top of the page. @param {unknown} error @param {EventTarget | null} [source] */
export function problem(error, source) {
	const ended = error instanceof Refused && error.reason === "SESSION_ENDED"; // has its own screen
	if (ended || error instanceof DOMException && error.name === "NotFoundError") return; // the Bluetooth chooser was cancelled
	clearProblems();
	if (source instanceof HTMLElement && source.getClientRects().length && !source.closest(".gallery")) {
		const message = make("p", { className: "failure", role: "alert" }, describe(error));
		(source.closest("menu, label") ?? source).after(message);
		message.scrollIntoView({ block: "nearest" });
		return;
	}
	const focused = /** @type {HTMLElement | null} */ (document.activeElement);
	find("#problem").replaceChildren(describe(error), " ", button(words.close, () => focused?.focus()));
}

/** Shows a link at the bottom of the page for ten seconds. @param {string} href @param {...(Node | string)} content */
export function toast(href, ...content) {
	const link = make("a", { href }, ...content);
	link.addEventListener("click", () => link.remove());
	find("#met").replaceChildren(link);
	setTimeout(() => link.remove(), 10_000);
	return link;
}
