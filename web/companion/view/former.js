/** The lists of people whose names the wearer no longer sees: blocked people, former friends and earlier requests. Each can be reported. */

import { button, fill, make } from "../../lib/dom.js";
import { enamelPin } from "../../lib/enamel.js";
import companionWords from "../../words/companion.js";
import formerWords from "../../words/former.js";
import { report, reportLabel } from "./complaint.js";
import { dateTime } from "./screen.js";

/**
 * @import { FormerContact } from "../model/former.js"
 * @import { Visit } from "../model/visit.js"
 */

const words = { ...companionWords, ...formerWords };

/** @param {FormerContact} person */
const nameOf = ({ wearer }) => words.blockedPerson({ id: wearer.slice(0, 4).toUpperCase() });

/** What helps the wearer to recognise a person: the default pin, the times and the wearer's own note. @param {FormerContact} person */
function portrait(person) {
	const { wearer, friend, request } = person;
	return make("div", { className: "former-person" }, enamelPin({ wearer }), make("div", {}, make("strong", {}, nameOf(person)),
		friend && make("small", {}, friend.metMs ? words.metAt({ time: dateTime(friend.metMs) }) : words.wasFriend),
		request && !friend && make("small", {}, words.requestAt({ time: dateTime(request.seenMs) })),
		!!friend?.note && make("small", { className: "note" }, words.ownNote, make("bdi", {}, friend.note))));
}

/** @param {Visit} visit @param {FormerContact} person @param {...HTMLElement} actions besides Report */
function row(visit, person, ...actions) {
	const complain = () => report(visit, { wearer: person.wearer, card: {} }, undefined, portrait(person));
	return make("li", {}, portrait(person),
		make("menu", {}, ...actions, button(reportLabel, complain, { className: "danger", ariaLabel: `${reportLabel}: ${nameOf(person)}` })));
}

/** @param {Visit} visit */
export function blockedPeople(visit) {
	const { actions, complaints, store } = visit, list = make("ul", { className: "rows" });
	const element = make("section", { className: "blocked", hidden: true }, make("h2", {}, words.blocked), list);
	return {
		element,
		render() {
			const blocked = (store.state.account?.blocked ?? []).map(pair => ({ pair, person: complaints.former.find(pair.wearer) ?? { wearer: pair.wearer } }));
			element.hidden = !blocked.length;
			fill(list, blocked, () => blocked.map(({ pair, person }) => row(visit, person,
				button(words.unblock, () => actions.unblock(pair), { ariaLabel: `${words.unblock}: ${nameOf(person)}` }))));
		},
	};
}

/** It is closed at first, so that nobody is confronted with a person who has gone. @param {Visit} visit */
export function formerContacts(visit) {
	const { complaints, store, taps } = visit, list = make("ul", { className: "rows" });
	const element = make("details", { className: "former", hidden: true, ontoggle: render }, make("summary", {}, words.formerTitle), make("p", {}, words.formerMeans), list);

	function render() {
		const listed = new Set([...store.friends, ...store.state.account?.blocked ?? [], ...taps?.state.received ?? []].map(({ wearer }) => wearer));
		const people = complaints.former.all.filter(({ wearer }) => !listed.has(wearer)), shown = element.open ? people : [];
		element.hidden = !people.length;
		fill(list, shown, () => shown.map(person => row(visit, person)));
	}

	return { element, render };
}
