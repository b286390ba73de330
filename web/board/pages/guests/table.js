/** One page of guests as a table, and which of them are selected. */

import { arrange, button, make } from "../../../lib/dom.js";
import words from "../../../words/board/guests.js";
import { knownName, nameOf, originOf, statusChip, statusOf, statusText } from "./status.js";

/** @import { Guest } from "../../../lib/messages.js" */

/** @param {string} label @param {(checked: boolean) => void} changed @param {string} [className] of the label's text */
function checkbox(label, changed, className = "") {
	const input = make("input", { type: "checkbox", onchange: () => changed(input.checked) });
	return { input, element: make("label", { className: "pick" }, input, make("span", { className }, label)) };
}

/** @param {{ open: (guest: Guest) => unknown, pick: (guests: Guest[], checked: boolean) => void }} on */
export function guestTable({ open, pick }) {
	/** @type {Guest[]} */
	let shown = [];
	const all = checkbox(words.selectPage, checked => pick(shown, checked)), body = make("tbody");
	const head = make("tr", {}, make("td", {}, all.element), ...words.columns.map(text => make("th", { scope: "col" }, text)));

	/** @param {Guest} guest @param {string} label @param {string} status */
	function row(guest, label, status) {
		const { email = "", organisation = "" } = guest.attendee ?? {};
		const cell = (/** @type {string} */ text, className = "") => make("td", {}, text && make("bdi", { className }, text));
		return make("tr", {}, make("td", {}, checkbox(words.select({ name: label }), checked => pick([guest], checked), "unseen").element),
			make("th", { scope: "row" }, button(nameOf(guest), () => open(guest), { ariaLabel: label, dir: "auto", className: knownName(guest) ? "" : "nameless" })),
			cell(email, "breakable"), cell(guest.team || organisation, guest.team ? "" : "quiet"),
			originOf(guest) ? cell(knownName(guest) && originOf(guest), "quiet") : cell(guest.lists.join(", ")),
			make("td", {}, statusChip(statusOf(guest), status)));
	}

	return {
		element: make("table", { className: "data guest-table", ariaLabel: words.title }, make("thead", {}, head), body),

		/** @param {Guest[]} guests @param {(guest: Guest) => boolean} isPicked @param {number} now */
		show(guests, isPicked, now) {
			const names = guests.map(nameOf), focus = document.activeElement;
			const focusedID = shown[Array.from(body.rows).findIndex(one => one.contains(focus))]?.id;
			shown = guests;
			arrange(body, guests.map((guest, i) => {
				const namesake = names.indexOf(names[i]) !== names.lastIndexOf(names[i]), status = statusText(guest, now);
				const label = namesake ? `${names[i]} (${guest.attendee?.email ?? ""} ${i + 1})` : names[i];
				return [JSON.stringify([guest, label, status]), () => row(guest, label, status)];
			}));
			if (document.activeElement === body) { // the focused row was replaced or has gone
				(body.rows[guests.findIndex(({ id }) => id === focusedID)]?.querySelector("button") ?? all.input).focus();
				body.removeAttribute("tabindex");
			}
			const picked = guests.map(isPicked);
			body.querySelectorAll("input").forEach((input, i) => { input.checked = picked[i]; });
			[all.input.checked, all.input.indeterminate] = [!picked.includes(false), picked.includes(true) && picked.includes(false)];
		},
	};
}
