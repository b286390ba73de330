/** One friend: their pin, their row in the list, and the sheet that their pin opens. */

import { button, confirmDanger, fill, make } from "../../lib/dom.js";
import { enamelPin } from "../../lib/enamel.js";
import { locale } from "../../lib/words.js";
import words from "../../words/friends.js";
import { teamOf } from "../model/album.js";
import { report, reportLabel } from "./complaint.js";
import { contacts, met, nameOf, noteField, saveButton } from "./contact.js";
import { noPin } from "./likeness.js";
import { openSheet } from "./sheet.js";
import { friendTrade } from "./trade-offers.js";

/**
 * @import { Friend } from "../../lib/messages.js"
 * @import { Visit } from "../model/visit.js"
 */

export const shortTime = new Intl.DateTimeFormat(locale, { weekday: "short", day: "numeric", month: "short", hour: "numeric", minute: "2-digit" });

/** The name, isolated so that its direction does not affect the sentence around it. @param {Friend} friend */
const inSentence = friend => `\u2068${nameOf(friend)}\u2069`;

/** @param {Friend} friend */
export const pinOf = ({ design, wearer, erased }) => erased ? noPin() : enamelPin({ design, wearer });

/** A friend's pin, with their team's pin at its edge. @param {Friend} friend */
export function pinsOf(friend) {
	const team = teamOf(friend);
	return make("span", { className: "pins" }, pinOf(friend), team && enamelPin({ team }));
}

/**
 * Says why a friend has no contacts. Ghost mode and a suspension read like a card that shares nothing.
 * @param {Visit} visit @param {Friend} friend @param {boolean} together whether the two have just met or scanned each other
 */
function whyNoContacts({ finished, store: { state } }, { card, erased }, together) {
	if (erased) return words.hasLeftMeans;
	if (card) return together && !finished ? words.askForContact : words.noContact;
	return state.games?.finished ? words.cardsDeleted : state.friends?.withoutCards && !finished ? words.cardsLater : words.noContact;
}

/**
 * Returns the arguments with which fill shows a friend's contacts, or why there are none.
 * @param {Visit} visit @param {Friend} friend @param {boolean} together as in whyNoContacts @returns {[unknown, () => HTMLElement[]]}
 */
export function sharedContacts(visit, friend, together) {
	const why = friend.card?.handles?.length ? "" : whyNoContacts(visit, friend, together);
	return [why || friend.card?.handles, () => [why ? make("p", { className: "no-contact" }, why) : contacts(friend)]];
}

/**
 * A friend's pin and name, and their contacts, note and actions. Updates keep a half-typed note.
 * @param {Visit} visit @param {Friend} friend @param {HTMLElement} head receives the pin and name @param {boolean} [scanned] whether the wearer has just scanned them
 */
function friendParts(visit, friend, head, scanned = false) {
	const { actions } = visit, { wearer } = friend, shared = make("div"), note = noteField(visit), save = saveButton(visit, wearer);
	const complain = () => report(visit, { wearer, card: friend.card ?? {} }, undefined, friend.card ? undefined : {
		title: nameOf(friend), pin: friend.erased ? undefined : { wearer, design: friend.design }, times: [met(friend, shortTime)], note: visit.note(friend),
	});
	/** @type {ReturnType<typeof friendTrade> | undefined} */
	let trade;
	return {
		showTrade() {
			if (!trade && visit.trading.hasAlbum) shared.after((trade = friendTrade(visit, wearer)).element);
			trade?.render();
		},
		body: [shared, make("div", { className: "private" }, make("label", {}, words.privateNote, note.input), note.status),
			make("menu", {}, save, ...scanned || visit.finished ? [] : [
				button(words.unfriend, async () => {
					if (await confirmDanger(words.unfriendAsk({ name: inSentence(friend) }), [words.unfriendMeans], words.unfriend, words.no)) await actions.unfriend(friend);
				}, { className: "danger" }),
				button(words.block, async () => {
					if (await confirmDanger(words.blockAsk({ name: inSentence(friend) }), [words.blockMeans], words.block, words.no)) await actions.block(friend);
				}, { className: "danger" }),
				button(reportLabel, complain, { className: "danger report" })])],
		/** @param {Friend} latest */
		update(latest) {
			const { card, design, erased } = friend = latest, when = met(friend, shortTime), [key, draw] = sharedContacts(visit, friend, scanned);
			fill(head, [card, design, erased, teamOf(friend), when], () => [pinsOf(friend), make("div", {}, make("strong", {}, make("bdi", {}, nameOf(friend))),
				card?.organisation && make("span", {}, make("bdi", {}, card.organisation)), when && make("small", {}, when))]);
			fill(shared, [card?.note, key], () => [...card?.note ? [make("p", { className: "note", dir: "auto" }, card.note)] : [], ...draw()]);
			save.hidden = !!erased;
			note.update(friend);
		},
	};
}

/** @param {Visit} visit @param {Friend} friend */
export function friendRow(visit, friend) {
	const summary = make("summary"), { body, update, showTrade } = friendParts(visit, friend, summary), details = make("details", { name: "friend" }, summary, ...body);
	const render = () => { if (details.open) showTrade(); }; // only an open row asks for the friend's spares
	details.addEventListener("toggle", render);
	return {
		element: make("li", {}, details),
		/** @param {Friend} latest */
		update(latest) {
			update(latest);
			render();
		},
	};
}

/** The card that scanning a friend shows. @param {Visit} visit @param {Friend} friend */
export function friendCard(visit, friend) {
	const head = make("div", { className: "portrait" }), { body, update, showTrade } = friendParts(visit, friend, head, true);
	return {
		element: make("div", { className: "known panel" }, head, ...body),
		/** @param {Friend} latest */
		update(latest) {
			update(latest);
			showTrade();
		},
	};
}

/** Opens a friend's sheet, which closes if the friendship ends. @param {Visit} visit @param {string} wearer */
export function openFriend(visit, wearer) {
	const current = () => visit.store.friends.find(friend => friend.wearer === wearer), friend = current();
	if (!friend) return;
	const head = make("div", { className: "portrait" }), { body, update, showTrade } = friendParts(visit, friend, head);
	openSheet(visit, [head, ...body], () => {
		const latest = current();
		if (latest) update(latest);
		showTrade();
		return latest && nameOf(latest);
	});
}
