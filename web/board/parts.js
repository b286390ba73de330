/** The elements and formats that the board's pages share. console.css has their styles. */

import { h, redraw } from "../lib/ui/draw.js";
import { locale } from "../lib/words.js";
import words from "../words/board/console.js";

/** @typedef {import("../lib/ui/draw.js").Child} Child */

export const find = (/** @type {string} */ selector) => /** @type {HTMLElement} */ (document.querySelector(selector));

export const count = (/** @type {number | string} */ n) => Number(n).toLocaleString(locale);

/** Whether a link works only on this computer. @param {string} link */
export const isLocal = link => /(^|\.)localhost$|^127(\.\d+){3}$|^\[::1\]$/.test(new URL(link).hostname);

/** The address of a page. Empty values are left out. @param {import("./router.js").PageName} page @param {Record<string, string>} [query] */
export function pageURL(page, query = {}) {
	const text = String(new URLSearchParams(Object.entries(query).filter(([, value]) => value)));
	return `#${page}${text && `?${text}`}`;
}

/** Shows someone on the Help desk page. @param {string} wearer a wearer's or an invitation's id */
export const openPerson = wearer => location.assign(pageURL("desk", { wearer }));

/** A link that looks like a button. @param {string} text @param {string} href @param {boolean} [main] whether it is the main action */
export const linkButton = (text, href, main = false) => h("a", { href, className: main ? "button act" : "button" }, text);

/** A page's title and actions. @param {Child} title @param {...Child} actions */
export const pageHeader = (title, ...actions) => h("header", { className: "page-header" }, h("h1", {}, title), h("div", { className: "actions" }, ...actions));

/** A card with a heading. @param {string} title @param {...Child} content */
export const card = (title, ...content) => h("section", { className: "card" }, h("h2", {}, title), ...content);

/** A row of buttons. @param {...Child} controls */
export const actions = (...controls) => h("div", { className: "actions" }, ...controls);

/** A status label. @param {string} text @param {"" | "good" | "bad"} [tone] */
export const chip = (text, tone = "") => h("span", { className: `chip ${tone}` }, text);

/** A highlighted message. @param {"info" | "warning" | "error"} tone @param {...Child} content */
export const callout = (tone, ...content) => h("div", { className: `callout callout-${tone}` }, ...content);

/** Content that is folded away behind a link. @param {string} label "" for "Learn more" @param {...Child} content */
export const more = (label, ...content) => h("details", { className: "more" }, h("summary", {}, label || words.more), h("div", { className: "stack" }, ...content));

/** Technical text in English, such as a server's error, folded away for the volunteer. @param {...string} lines */
export const technical = (...lines) => more(words.technical, ...lines.map(line => h("p", { lang: "en", className: "technical" }, line)));

/** A progress bar with a label. @param {string} text "" hides the bar @param {number} [part] from 0 to 1, if it is known */
export const progress = (text, part) => h("div", { className: "working", hidden: !text },
	h("progress", { ariaLabel: text, value: part }),
	h("span", { role: "status" }, text));

const announceMs = 6_000;
let announceTimer = 0;

/** The confirmation that is shown now, or "". */
export let announced = "";

/** Confirms a finished action for a few seconds, also to a screen reader. @param {string} text */
export function announce(text) {
	announced = text;
	redraw();
	clearTimeout(announceTimer);
	if (text) announceTimer = setTimeout(announce, announceMs, "");
}
