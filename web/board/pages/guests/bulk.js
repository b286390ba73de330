/** The selected guests, and the bar with the actions for them. */

import { button, make } from "../../../lib/dom.js";
import words from "../../../words/board/guests.js";
import { actions, linkButton, pageURL } from "../../parts.js";
import { applyAction, confirmAction, confirmDeletion, guestActions } from "./actions.js";
import { filters, matching, total } from "./status.js";

/** @import { Guest, GuestCount, ListGuestsResponse } from "../../../lib/messages.js" */

/** The limit of a GuestSelection. */
const maxIDs = 500;

/**
 * @param {import("../../client.js").API} api
 * @param {{ changed: () => void, work: (text: string, task: () => Promise<unknown>) => Promise<void> }} view
 */
export function bulkBar(api, { changed, work }) {
	/** @type {Map<string, Guest>} */
	const picked = new Map();
	let everyone = false;
	/** @type {import("./status.js").Selection} */
	let selection = {};
	/** @type {GuestCount[]} */
	let counts = [];

	function clear() {
		picked.clear();
		everyone = false;
		changed();
	}

	const label = make("strong", { role: "status" }), print = linkButton(words.print, "#"), send = linkButton(words.send, "#", true);
	print.ariaLabel = words.printSelected; // the menu has a link named Print
	const widen = button("", () => {
		everyone = true;
		changed();
		none.focus();
	}, { className: "plain" });
	const none = button(words.selectNone, clear, { className: "plain" });
	const buttons = guestActions.map(([action, applies]) => button(words.actions[action].many, async () => {
		const chosen = selection;
		if (!await confirmAction(action, words.appliesTo({ n: total(counts, applies) }))) return;
		await work(words.changing, () => applyAction(api, action, chosen).then(clear));
	}));
	const remove = button(words.delete.many, async () => {
		const deleteThem = await confirmDeletion(api, selection);
		if (deleteThem) await work(words.changing, () => deleteThem().then(clear));
	});
	const element = make("div", { className: "bulk", hidden: true }, actions(label, widen, none), actions(...buttons, remove, print, send));

	return {
		element, clear,
		/** @param {Guest} guest */
		has: guest => everyone || picked.has(guest.id),
		/** The selected guests, or undefined if there are none. */
		selection: () => element.hidden ? undefined : selection,

		/** @param {Guest[]} guests @param {boolean} checked @param {Guest[]} page */
		pick(guests, checked, page) {
			if (everyone) picked.clear();
			for (const guest of everyone ? page : []) picked.set(guest.id, guest);
			everyone = false;
			for (const guest of guests) {
				if (!checked) picked.delete(guest.id);
				else if (picked.size < maxIDs) picked.set(guest.id, guest);
			}
			changed();
		},

		/** @param {ListGuestsResponse} page @param {import("./status.js").Selection} filter @param {boolean} closed */
		show(page, filter, closed) {
			for (const guest of page.guests) if (picked.has(guest.id)) picked.set(guest.id, guest);
			selection = everyone ? filter : { ids: Array.from(picked.keys()) };
			counts = everyone ? matching(page.counts, filter) : Array.from(picked.values(), ({ state, mail }) => ({ state, mail, problem: false, guests: 1 }));
			const n = total(counts), text = (!everyone && n === maxIDs ? words.selectedMost : words.selected)({ n });
			if (label.textContent !== text) label.textContent = text;
			[element.hidden, widen.hidden, widen.textContent] = [!n, n >= page.total, words.selectAll({ n: page.total })];
			buttons.forEach((one, i) => { one.hidden = closed || !total(counts, guestActions[i][1]); });
			remove.hidden = closed || n === total(counts, filters.joined);
			const query = { selection: JSON.stringify(selection) };
			[print.href, send.href] = [pageURL("print", query), pageURL("mail", query)];
			send.hidden = !counts.some(({ state, mail }) => state !== "GUEST_STATE_CANCELLED" && mail !== "MAIL_STATE_NO_ADDRESS");
		},
	};
}
