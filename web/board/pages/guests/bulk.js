/** The selected guests, and the bar with the actions for them. */

import { button } from "../../../lib/ui/action.js";
import { focus, h, withProps } from "../../../lib/ui/draw.js";
import words from "../../../words/board/guests.js";
import { same } from "../../merge.js";
import { actions, linkButton, pageURL } from "../../parts.js";
import { applyAction, confirmAction, confirmDeletion, guestActions } from "./actions.js";
import { filters, isClosed, matching, total } from "./status.js";

/**
 * @import { Guest, GuestCount } from "../../../lib/messages.js"
 * @import { Listing } from "./list.js"
 * @import { Selection } from "./status.js"
 * @typedef {{ selection: Selection, counts: GuestCount[] }} Selected
 * @typedef {{ byID: Map<string, Guest>, filter?: Selection }} Picks with a filter, all its matches are selected
 */

/** The limit of a GuestSelection. */
const maxIDs = 500;
/** @type {Picks} */
const noPicks = { byID: new Map() };

/** @param {import("../../router.js").Board} board @param {(write: () => Promise<unknown>) => Promise<void>} change changes the guest list */
export function bulkBar({ api, store }, change) {
	let picks = noPicks;

	/** @param {Listing} listing */
	const hasEveryone = ({ selection }) => same(selection, picks.filter);

	function clear() {
		picks = noPicks;
	}

	/** @param {Listing} listing @returns {Selected} */
	function selectedIn(listing) {
		if (hasEveryone(listing)) return { selection: listing.selection, counts: matching(listing.page.counts, listing.selection) };
		const counts = Array.from(picks.byID.values(), ({ state, mail }) => ({ state, mail, problem: false, guests: 1 }));
		return { selection: { ids: Array.from(picks.byID.keys()) }, counts };
	}

	/** @param {Listing} listing */
	function selectEveryone({ selection }) {
		picks = { ...picks, filter: selection };
		focus(".bulk .plain");
	}

	/** Changes the selected guests, and deselects them. Guests who are selected meanwhile stay selected. @param {() => Promise<unknown>} write */
	function changeSelected(write) {
		const before = picks;
		return change(async () => {
			await write();
			if (picks === before) clear();
			else picks = { ...picks, byID: new Map(Array.from(picks.byID).filter(([id]) => !before.byID.has(id))) };
		});
	}

	/** @param {import("./actions.js").GuestAction} name @param {Selection} selection @param {number} n */
	async function apply(name, selection, n) {
		if (await confirmAction(name, words.appliesTo({ n }))) await changeSelected(() => applyAction(api, name, selection));
	}

	/** @param {Selection} selection */
	async function deleteGuests(selection) {
		const deleteThem = await confirmDeletion(api, selection);
		if (deleteThem) await changeSelected(deleteThem);
	}

	/** @param {Selected} selected */
	const drawChanges = ({ selection, counts }) => [
		guestActions.map(({ name, appliesTo }) => {
			const n = total(counts, appliesTo);
			return n > 0 && button(words.actions[name].many, { run: () => apply(name, selection, n) });
		}),
		total(counts) > total(counts, filters.joined) && button(words.delete.many, { run: () => deleteGuests(selection) }),
	];

	/** @param {Selected} selected */
	function drawLinks({ selection, counts }) {
		const query = { selection: JSON.stringify(selection) };
		const canMail = counts.some(({ state, mail }) => state !== "GUEST_STATE_CANCELLED" && mail !== "MAIL_STATE_NO_ADDRESS");
		return [
			withProps(linkButton(words.print, pageURL("print", query)), { ariaLabel: words.printSelected }), // the menu has a link named Print
			canMail && linkButton(words.send, pageURL("mail", query), true),
		];
	}

	return {
		clear,

		/** Each choice replaces this object. */
		picks: () => picks,

		/** @param {Listing} listing @param {Guest} guest */
		has: (listing, guest) => hasEveryone(listing) || picks.byID.has(guest.id),

		/** The selected guests, or all that match if none is selected. @param {Listing} listing */
		selection: listing => picks.byID.size ? selectedIn(listing).selection : listing.selection,

		/** @param {Listing} listing @param {Guest[]} guests @param {boolean} checked */
		pick(listing, guests, checked) {
			const byID = new Map(hasEveryone(listing) ? listing.page.guests.map(guest => [guest.id, guest]) : picks.byID);
			for (const guest of guests) {
				if (!checked) byID.delete(guest.id);
				else if (byID.size < maxIDs) byID.set(guest.id, guest);
			}
			picks = { byID };
		},

		/** Updates the states of the selected guests. @param {Listing} listing */
		follow({ page }) {
			for (const guest of page.guests) {
				if (picks.byID.has(guest.id)) picks.byID.set(guest.id, guest);
			}
		},

		/** @param {Listing} listing */
		draw(listing) {
			const selected = selectedIn(listing);
			const n = total(selected.counts);
			const all = listing.page.total;
			const atLimit = !hasEveryone(listing) && n === maxIDs;
			return h("div", { className: "bulk", hidden: !n },
				actions(
					h("strong", { role: "status" }, atLimit ? words.selectedMost({ n }) : words.selected({ n })),
					n < all && button(words.selectAll({ n: all }), { className: "plain", run: () => selectEveryone(listing) }),
					button(words.selectNone, { className: "plain", run: clear })),
				actions(!isClosed(store) && drawChanges(selected), drawLinks(selected)));
		},
	};
}
