/** The parts that show a friend: their pins, their contacts and the actions on the friendship. */

import { button } from "../../lib/ui/action.js";
import { confirmDanger } from "../../lib/ui/dialog.js";
import { h } from "../../lib/ui/draw.js";
import { pinImage } from "../../lib/ui/pins.js";
import words from "../../words/friends.js";
import { teamOf } from "../model/album.js";
import { report, reportLabel } from "./complaint.js";
import { contacts, met, nameOf } from "./contact.js";
import { noPin } from "./likeness.js";
import { friendPin, serialPlate, wornCopy } from "./worn-copy.js";

/**
 * @import { Friend } from "../../lib/messages.js"
 * @import { Action } from "../../lib/ui/action.js"
 * @import { Visit } from "../model/visit.js"
 * @typedef {{ together: boolean }} Occasion together means that the two have just met or scanned each other
 */

/** @param {Visit} visit @param {Friend} friend */
export const pinOf = (visit, friend) => friend.erased ? noPin() : pinImage(friendPin(visit, friend));

/** A friend's pin, with their team's pin at its edge. @param {Visit} visit @param {Friend} friend */
export function pinsOf(visit, friend) {
	const team = teamOf(friend);
	return h("span", { className: "pins" }, serialPlate(wornCopy(visit, friend.worn)), pinOf(visit, friend), team && pinImage({ team }));
}

/**
 * Says why a friend has no contacts. Ghost mode and a suspension read like a card that shares nothing.
 * @param {Visit} visit @param {Friend} friend @param {Occasion} occasion
 */
function whyNoContacts({ finished, store: { state } }, { card, erased }, { together }) {
	if (erased) return words.hasLeftMeans;
	if (card) return together && !finished ? words.askForContact : words.noContact;
	if (state.games?.finished) return words.cardsDeleted;
	return state.friends?.withoutCards && !finished ? words.cardsLater : words.noContact;
}

/** A friend's contacts, or why there are none. @param {Visit} visit @param {Friend} friend @param {Occasion} occasion */
export function sharedContacts(visit, friend, occasion) {
	if (friend.card?.handles?.length) return contacts(friend);
	return h("p", { className: "no-contact" }, whyNoContacts(visit, friend, occasion));
}

/** @param {Visit} visit @param {Friend} friend */
function reportFriend(visit, friend) {
	const { wearer, card, design, erased } = friend;
	if (card) return report(visit, { wearer, card });
	const likeness = { title: nameOf(friend), pin: erased ? undefined : { wearer, design }, times: [met(friend)], note: visit.note(friend) };
	return report(visit, { wearer, card: {} }, { likeness });
}

/** @param {Visit} visit @param {Friend} friend @param {Action} action */
export const reportFriendButton = (visit, friend, action) =>
	button(reportLabel, { className: "danger report", action, run: () => reportFriend(visit, friend) });

/** The buttons that end a friendship. @param {Visit} visit @param {Friend} friend @param {Action} action */
export function partingButtons(visit, friend, action) {
	const name = `\u2068${nameOf(friend)}\u2069`; // isolated, so that its direction does not affect the sentence around it

	async function unfriend() {
		const question = { title: words.unfriendAsk({ name }), lines: [words.unfriendMeans], confirm: words.unfriend, cancel: words.no };
		if (await confirmDanger(question)) await visit.actions.unfriend(friend);
	}

	async function block() {
		const question = { title: words.blockAsk({ name }), lines: [words.blockMeans], confirm: words.block, cancel: words.no };
		if (await confirmDanger(question)) await visit.actions.block(friend);
	}

	return [
		button(words.unfriend, { className: "danger", action, run: unfriend }),
		button(words.block, { className: "danger", action, run: block }),
	];
}
