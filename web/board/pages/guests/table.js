/** One page of guests as a table, and which of them are selected. */

import { h } from "../../../lib/ui/draw.js";
import { bind } from "../../../lib/ui/edits.js";
import words from "../../../words/board/guests.js";
import { knownName, nameOf, originOf, statusChip, statusOf, statusText } from "./status.js";

/** @import { Guest } from "../../../lib/messages.js" */
/**
 * @typedef {object} Options
 * @property {number} now
 * @property {(guest: Guest) => unknown} open
 * @property {(guest: Guest) => boolean} isPicked
 * @property {(guests: Guest[], checked: boolean) => void} pick
 */

/** @param {import("../../parts.js").Child} label @param {import("../../../lib/ui/draw.js").Props<HTMLInputElement>} props */
const checkboxCell = (label, props) => h("td", {}, h("label", { className: "pick" }, h("input", { type: "checkbox", ...props }), label));

/** @param {string} text @param {string} [className] */
const cell = (text, className) => h("td", {}, text && h("bdi", { className }, text));

/** @param {Guest} guest @param {string} label @param {Options} options */
function drawRow(guest, label, { now, open, isPicked, pick }) {
	const { email = "", organisation = "" } = guest.attendee ?? {};
	const className = knownName(guest) ? undefined : "nameless";
	return h("tr", { key: guest.id || guest.wearer },
		checkboxCell(h("span", { className: "unseen" }, words.select({ name: label })), bind(isPicked(guest), checked => pick([guest], checked))),
		h("th", { scope: "row" }, h("button", { type: "button", ariaLabel: label, dir: "auto", className, onclick: () => open(guest) }, nameOf(guest))),
		cell(email, "breakable"),
		guest.team ? cell(guest.team) : cell(organisation, "quiet"),
		originOf(guest) ? cell(knownName(guest) && originOf(guest), "quiet") : cell(guest.lists.join(", ")),
		h("td", {}, statusChip(statusOf(guest), statusText(guest, now))));
}

/** @param {Guest[]} guests @param {Options} options */
export function guestTable(guests, options) {
	const names = guests.map(nameOf);
	const rows = guests.map((guest, i) => {
		const hasNamesake = names.indexOf(names[i]) !== names.lastIndexOf(names[i]);
		return drawRow(guest, hasNamesake ? `${names[i]} (${guest.attendee?.email ?? ""} ${i + 1})` : names[i], options);
	});
	const allPicked = guests.every(options.isPicked);
	const pickPage = checkboxCell(h("span", {}, words.selectPage), {
		...bind(allPicked, checked => options.pick(guests, checked)),
		indeterminate: !allPicked && guests.some(options.isPicked),
	});
	return h("table", { className: "data guest-table", ariaLabel: words.title },
		h("thead", {}, h("tr", {}, pickPage, words.columns.map(text => h("th", { scope: "col" }, text)))),
		h("tbody", {}, rows));
}
