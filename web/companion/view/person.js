/** One friend or waiting person, in a row, a card or a sheet. Both have one structure, so an accepted request changes it in place. */

import { Action, button } from "../../lib/ui/action.js";
import { component, h, withProps } from "../../lib/ui/draw.js";
import words from "../../words/friends.js";
import { findPerson, isWaiting } from "../model/waiting.js";
import { met, nameOf, saveButton } from "./contact.js";
import { downloadHelp } from "./download.js";
import { partingButtons, pinsOf, reportFriendButton, sharedContacts } from "./friend.js";
import { noteField } from "./note.js";
import { actionMenu, failure } from "./screen.js";
import { openSheet } from "./sheet.js";
import { friendTrade } from "./trade-offers.js";
import { emptyPin, waitingChoices, waitingLabel, waitingName, waitingStatus } from "./waiting.js";

/**
 * @import { Friend } from "../../lib/messages.js"
 * @import { Visit } from "../model/visit.js"
 * @import { Person, Waiting } from "../model/waiting.js"
 */
/**
 * @typedef {object} Context
 * @property {string} place as in downloadHelp
 * @property {boolean} [scanned] whether the wearer has just scanned the person
 * @property {boolean} [collapsed] whether the details are hidden. They then do not request the friend's spares
 */

/** @param {Person} person */
export const shownName = person => isWaiting(person) ? waitingName(person) : nameOf(person);

/** A person's pin and name. @param {Visit} visit @param {Person} person */
export function personHead(visit, person) {
	const organisation = person.card?.organisation;
	const when = [isWaiting(person) && waitingLabel(visit, person), met(person)].filter(Boolean).join(" · ");
	return [
		isWaiting(person) ? h("span", { className: "pins" }, emptyPin(person)) : pinsOf(visit, person),
		h("div", {},
			h("strong", {}, h("bdi", {}, shownName(person))),
			organisation && h("span", {}, h("bdi", {}, organisation)),
			when && h("small", {}, when)),
	];
}

/** @param {Visit} visit @param {Friend} friend @param {Context} context */
const aboutFriend = (visit, friend, { scanned = false, collapsed }) => [
	h("div", {},
		friend.card?.note && h("p", { className: "note", dir: "auto" }, friend.card.note),
		sharedContacts(visit, friend, { together: scanned })),
	!collapsed && visit.trading.hasAlbum && friendTrade(visit, friend.wearer),
];

/** @param {Visit} visit @param {Waiting} person */
const aboutWaiting = (visit, person) => h("p", { className: "no-contact", role: "status" }, waitingStatus(visit, person));

/** Save contact and Report work offline, so they do not wait for a slow Unfriend or Block. */
const friendMenu = component((/** @type {Context & { visit: Visit, friend: Friend }} */ _) => {
	const saving = new Action();
	const parting = new Action();
	const reporting = new Action();

	return ({ visit, friend, place, scanned }) => [
		h("menu", {},
			!friend.erased && saveButton(visit, { place, friend, action: saving }),
			!scanned && !visit.finished && [partingButtons(visit, friend, parting), reportFriendButton(visit, friend, reporting)]),
		[saving, parting, reporting].map(failure),
	];
});

/** @param {Visit} visit @param {Waiting} person */
function waitingMenu(visit, person) {
	const choices = waitingChoices(visit, person);
	return actionMenu(action => choices.map(({ label, ...options }) => button(label, { ...options, action })));
}

/** A person's contacts or state, the note about them, and the actions. @param {Visit} visit @param {Person} person @param {Context} context */
export const personDetails = (visit, person, context) => [
	isWaiting(person) ? aboutWaiting(visit, person) : aboutFriend(visit, person, context),
	noteField({
		visit,
		person,
		layout: ({ input, status }) => h("div", { className: "private" }, h("label", {}, words.privateNote, input), status),
	}),
	isWaiting(person) ? waitingMenu(visit, person) : friendMenu({ visit, friend: person, ...context }),
	downloadHelp(context.place),
];

/** @param {Visit} visit @param {Person} person */
const portrait = (visit, person) => h("div", { className: isWaiting(person) ? "portrait waiting" : "portrait" }, personHead(visit, person));

/** The card that scanning a friend shows. @param {Visit} visit @param {Friend} friend */
export const friendCard = (visit, friend) => h("div", { key: friend.wearer, className: "known panel" },
	portrait(visit, friend),
	personDetails(visit, friend, { place: "scanned friend", scanned: true }));

/** Opens a person's sheet, which closes if the request or the friendship ends. @param {Visit} visit @param {string} id as in findPerson */
export function openPerson(visit, id) {
	let wasFriend = false;
	openSheet(visit, () => {
		const person = findPerson(visit, id);
		if (!person || wasFriend && isWaiting(person)) return undefined; // a former friend is listed as waiting while a note is unsent
		const ondraw = () => { wasFriend = !isWaiting(person); };
		const content = [withProps(portrait(visit, person), { ondraw }), personDetails(visit, person, { place: "sheet" })];
		return { name: shownName(person), content };
	});
}
