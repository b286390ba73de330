/** The lists of people whose names the wearer no longer sees: blocked people, former friends and earlier requests. Each can be reported. */

import { button } from "../../lib/ui/action.js";
import { component, h } from "../../lib/ui/draw.js";
import companionWords from "../../words/companion.js";
import formerWords from "../../words/former.js";
import { setNote } from "../model/outbox.js";
import { report, reportLabel } from "./complaint.js";
import { labelOf, portrait } from "./likeness.js";
import { actionMenu, dateTime } from "./screen.js";

/**
 * @import { Pair } from "../../lib/messages.js"
 * @import { FormerContact } from "../model/former.js"
 * @import { Visit } from "../model/visit.js"
 * @import { Likeness } from "./likeness.js"
 */

const words = { ...companionWords, ...formerWords };

/** @param {FormerContact} person */
function titleOf({ friend, request }) {
	if (friend) return words.wasFriend;
	return request ? words.wasRequest : words.blockedPerson;
}

/** When the two met or the request arrived, or "". @param {FormerContact} person */
function contactTime({ friend, request }) {
	if (friend?.metMs) return words.metAt({ time: dateTime(friend.metMs) });
	return request ? words.requestAt({ time: dateTime(request.seenMs) }) : "";
}

/**
 * It never shows a default pin that the wearer has not seen, because the wall may show that pin with a name.
 * @param {Visit} visit @param {FormerContact} person @param {Pair} [block] @returns {Likeness}
 */
function likenessOf(visit, person, block) {
	const { wearer, friend, pin } = person;
	const blockedMs = Number(block?.blockedMs);
	return {
		title: titleOf(person),
		pin: friend && pin?.design ? { wearer, design: pin.design } : undefined,
		times: [contactTime(person), blockedMs ? words.blockedAt({ time: dateTime(blockedMs) }) : ""],
		note: visit.outbox.get(setNote, wearer)?.request.text ?? friend?.note ?? "",
	};
}

/**
 * @param {Visit} visit @param {FormerContact} person
 * @param {{ number: number, block?: Pair }} options number tells apart the buttons of people who were met in the same minute
 */
function row(visit, person, { number, block }) {
	const { wearer } = person;
	const likeness = likenessOf(visit, person, block);
	const name = `${labelOf(likeness)} (${number})`;
	return h("li", { key: wearer }, portrait(likeness), actionMenu(action => [
		block && button(words.unblock, {
			action,
			ariaLabel: `${words.unblock}: ${name}`,
			subject: `${wearer} ${block.lastBlock}`,
			run: () => visit.actions.unblock(block),
		}),
		button(reportLabel, {
			className: "danger",
			ariaLabel: `${reportLabel}: ${name}`,
			run: () => report(visit, { wearer, card: {} }, { likeness }),
		}),
	]));
}

/** @param {Visit} visit */
export function blockedPeople(visit) {
	const blocked = visit.store.state.account?.blocked ?? [];
	const rows = blocked.map((block, i) => {
		const person = visit.complaints.former.find(block.wearer) ?? { wearer: block.wearer };
		return row(visit, person, { number: i + 1, block });
	});
	return h("section", { className: "blocked", hidden: !blocked.length }, h("h2", {}, words.blocked), h("ul", { className: "rows" }, rows));
}

const formerSection = component((/** @type {{ visit: Visit }} */ { visit }) => {
	const { complaints, store, taps } = visit;
	let open = false;

	/** @param {{ target: HTMLDetailsElement }} event */
	function ontoggle({ target }) {
		open = target.open;
	}

	return () => {
		const blocked = store.state.account?.blocked ?? []; // their rows come first on the same page
		const listed = new Set([...store.friends, ...blocked, ...taps?.state.received ?? []].map(({ wearer }) => wearer));
		const people = complaints.former.all.filter(({ wearer, friend, request }) => (friend || request) && !listed.has(wearer));
		return h("details", { className: "former", hidden: !people.length, ontoggle },
			h("summary", {}, words.formerTitle),
			h("p", {}, words.formerMeans),
			h("ul", { className: "rows" }, open && people.map((person, i) => row(visit, person, { number: blocked.length + i + 1 }))));
	};
});

/** It is closed at first, so that nobody is confronted with a person who has gone. @param {Visit} visit */
export const formerContacts = visit => formerSection({ visit });
