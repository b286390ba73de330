/** The list of friends and waiting people, in which one row can be open. */

import { brand } from "../../lib/brand.js";
import { component, h, memo } from "../../lib/ui/draw.js";
import words from "../../words/friends.js";
import { setNote } from "../model/outbox.js";
import { findPerson, idOf, isWaiting } from "../model/waiting.js";
import { personDetails, personHead } from "./person.js";

/**
 * @import { Visit } from "../model/visit.js"
 * @import { Person } from "../model/waiting.js"
 */

/** How many rows the list adds at a time. */
const pageSize = 50;

const row = component((/** @type {{ visit: Visit, person: Person, onopen: () => void }} */ { visit, onopen }) => {
	let open = false;

	/** @param {{ target: HTMLDetailsElement }} event */
	function ontoggle({ target }) {
		open = target.open;
		if (open) onopen();
	}

	/** @param {Person} person @param {...unknown} _inputs the other state that an idle row depends on */
	const draw = (person, ..._inputs) => h("li", { className: isWaiting(person) ? "waiting" : undefined },
		h("details", { name: "friend", ontoggle },
			h("summary", {}, personHead(visit, person)),
			personDetails(visit, person, { place: `row ${idOf(person)}`, collapsed: !open })));
	const drawIdle = memo(draw);

	return ({ person }) => {
		const inUse = open || visit.outbox.get(setNote, idOf(person));
		return inUse ? draw(person) : drawIdle(person, brand.teams, visit.store.state.games);
	};
});

/** Shows the people who were found. A row that is being edited stays, even if it no longer matches the search. */
export const friendList = component((/** @type {{ visit: Visit, all: Person[], found: Person[] }} */ { visit }) => {
	let limit = pageSize;
	/** The key of the row that was opened last. The row keeps it when the owner of a scanned code becomes known. */
	let openedKey = "";

	function showMore() {
		limit += pageSize;
	}

	return ({ all, found }) => {
		const opened = openedKey && findPerson(visit, openedKey);
		const keyOf = (/** @type {Person} */ person) => opened && idOf(opened) === idOf(person) ? openedKey : idOf(person);
		const editing = document.activeElement?.matches(".friends textarea");
		const page = new Set(found.slice(0, limit));
		const shown = all.filter(person => page.has(person) || editing && keyOf(person) === openedKey);
		return [
			h("ul", { className: "friends" }, shown.map(person => {
				const key = keyOf(person);
				return row({ key, visit, person, onopen: () => { openedKey = key; } });
			})),
			h("button", { type: "button", className: "more", hidden: found.length <= limit, onclick: showMore }, words.more),
		];
	};
});
