/** The parts of the companion that every view shares: full-page screens, error messages and toasts. */

import { Refused } from "../../lib/api.js";
import { setTitle } from "../../lib/brand.js";
import { button, dismissErrors, withAction } from "../../lib/ui/action.js";
import { h, mount, redraw } from "../../lib/ui/draw.js";
import { locale } from "../../lib/words.js";
import words from "../../words/companion.js";
import tradeWords from "../../words/trading.js";
import { setNavigation } from "./navigation.js";

/**
 * @import { Action, ButtonOptions } from "../../lib/ui/action.js"
 * @import { Child, Description, Props } from "../../lib/ui/draw.js"
 */
/**
 * @typedef {object} View a screen of a signed-in wearer
 * @property {() => Description} draw describes one element
 * @property {(signal: AbortSignal) => unknown} [open] is called when the screen appears, with a signal that aborts when it disappears
 * @property {() => void} [update] is called after open, after each change of the store and every few seconds, for requests and store writes
 * @property {string} [title] replaces the name in words.views
 */

const toastMs = 10_000;

/** The sessionStorage key that makes the next page load confirm an erasure. */
export const erasedFlag = "pinfold erased";

/** Returns an element of index.html. @param {string} selector */
export const find = selector => /** @type {HTMLElement} */ (document.querySelector(selector));

/** Formats a time for the reader. @param {number | string} ms */
export const dateTime = ms => new Date(Number(ms)).toLocaleString(locale, { dateStyle: "medium", timeStyle: "short" });

/** Replaces the whole page, including the navigation. @param {() => Child} view */
export function screen(view) {
	setNavigation(undefined);
	mount(find("main"), () => h("section", { className: "welcome" }, h("pinfold-trio"), view()));
	setTitle("");
}

/** Shows a message on its own screen until its button is pressed. @param {string} title @param {string} text @param {string} [label] @returns {Promise<void>} */
export const announce = (title, text, label = words.proceed) => new Promise(resolve => screen(() => [
	h("h1", {}, title),
	h("p", {}, text),
	button(label, { className: "act", run: () => resolve() }),
]));

/** Describes a trading refusal that ends with time. @param {Record<string, string>} metadata */
function tradeWait({ refusal, due_ms: dueMs, wait_ms: waitMs }) {
	if (refusal === "YOUNG_SESSION") return tradeWords.sparesOnly({ date: dateTime(dueMs) });
	const n = Math.ceil(Number(waitMs) / 60_000);
	return refusal === "JUST_DECLINED" ? tradeWords.justDeclined({ n }) : tradeWords.offersPaused({ n });
}

/** An error is described at each redraw, but logged once. @type {unknown} */
let lastLogged;

/** Describes an error in the reader's language. The technical message goes to the console only. @param {unknown} error */
export function describe(error) {
	if (error instanceof Refused) {
		if (error.reason === "YOUNG_SESSION") return words.waits({ date: dateTime(error.metadata.due_ms) });
		if (error.metadata.refusal && error.metadata.wait_ms) return tradeWait(error.metadata);
		if (error.metadata.moved) return words.moved;
		const known = words.poster[/** @type {"full"} */ (error.metadata.poster)] ?? tradeWords.refusals[/** @type {"OFF"} */ (error.metadata.refusal)]
			?? words.problems[/** @type {"STALE"} */ (error.reason)];
		if (known || error.passes) return known ?? words.unavailable;
	}
	if (error !== lastLogged) console.warn(error);
	lastLogged = error;
	return words.problem;
}

/** An ended session has its own screen, and NotFoundError means that the Bluetooth chooser was cancelled. @param {unknown} error */
const needsMessage = error => error instanceof Refused ? error.reason !== "SESSION_ENDED" : !!error && !(error instanceof DOMException && error.name === "NotFoundError");

/** An action's error, for the place below its controls. @param {Action} action */
export const failure = ({ error }) => needsMessage(error)
	&& h("p", { className: "failure", role: "alert", onmount: message => message.scrollIntoView({ block: "nearest" }) }, describe(error));

/** A button, with its error below it. @param {Child} label @param {ButtonOptions} options */
export const actionButton = (label, options) => withAction(action => [button(label, { ...options, action }), failure(action)], options.key);

/** A row of buttons that share one action, with its error below the row. @param {(action: Action) => Child} buttons @param {Props<HTMLMenuElement>} [props] */
export const actionMenu = (buttons, props = {}) => withAction(action => [h("menu", props, buttons(action)), failure(action)], props.key);

/** The error at the top of the page, and the element that had the focus. @type {{ error: unknown, focused: HTMLElement | null } | undefined} */
let shownProblem;
/** @type {Description | undefined} */
let shownToast;

/** Shows an error at the top of the page. @param {unknown} error */
export function problem(error) {
	if (!needsMessage(error)) return;
	shownProblem = { error, focused: /** @type {HTMLElement | null} */ (document.activeElement) };
	redraw();
}

/** Removes the error at the top of the page. */
export function clearProblem() {
	shownProblem = undefined;
	redraw();
}

/** Removes all error messages. */
export function clearProblems() {
	clearProblem();
	dismissErrors();
}

function drawProblem() {
	if (!shownProblem) return undefined;
	const { error, focused } = shownProblem;
	function close() {
		clearProblem();
		focused?.focus();
	}
	return [describe(error), " ", button(words.close, { run: close })];
}

export const hasToast = () => !!shownToast;

/** Shows an element at the bottom of the page, in place of any other. @param {Description} element @param {number} [ms] @returns {() => void} removes it sooner */
export function showToast(element, ms = toastMs) {
	function remove() {
		if (shownToast === element) shownToast = undefined;
		redraw();
	}
	shownToast = element;
	setTimeout(remove, ms);
	redraw();
	return remove;
}

/** Shows a link as a toast. @param {string} href @param {...Child} content @returns {() => void} removes it sooner */
export function toast(href, ...content) {
	const remove = showToast(h("a", { key: href, href, onclick: () => remove() }, content));
	return remove;
}

export function mountMessages() {
	mount(find("#problem"), drawProblem);
	mount(find("#met"), () => shownToast);
}
