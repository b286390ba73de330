/** The card below the QR code that shows whom the wearer has just met or scanned. */

import { h } from "../../lib/ui/draw.js";
import companionWords from "../../words/companion.js";
import friendWords from "../../words/friends.js";
import meetingWords from "../../words/meeting.js";
import { albumOf, teamOf } from "../model/album.js";
import { recentlyMet } from "../model/sync.js";
import { findPerson, idOf, isWaiting } from "../model/waiting.js";
import { hasLeft, nameOf, saveButton } from "./contact.js";
import { downloadHelp } from "./download.js";
import { pinOf, pinsOf, sharedContacts } from "./friend.js";
import { noteField } from "./note.js";
import { actionMenu, find } from "./screen.js";
import { nextStep } from "./trade-home.js";
import { friendTrade } from "./trade-offers.js";
import { emptyPin, waitingName, waitingStatus } from "./waiting.js";

/**
 * @import { Friend } from "../../lib/messages.js"
 * @import { Visit } from "../model/visit.js"
 * @import { Person, Waiting } from "../model/waiting.js"
 */

const words = { ...companionWords, ...meetingWords };
/** For this long after a touch or keystroke, the next friend does not replace the card. */
const inUseMs = 15_000;
/** How long the card shows a scanned person. */
const scannedForMs = 5 * 60_000;

/** Whether a pack or a sheet covers the card. Closing it returns to the same person. */
const isCovered = () => !!document.querySelector(".tap:not([hidden]) .meeting") && !!document.querySelector("dialog.reveal, dialog.sheet");

/** Says that a friend brought a team's pin, or returns "". @param {Friend} friend @param {Visit["store"]} store */
function teamNews(friend, store) {
	const { friends, state: { account } } = store;
	if (!teamOf(friend) || friend.team === account?.team || friends.findLast(other => other.team === friend.team) !== friend) return "";
	const { collected, teams } = albumOf(store, friends.slice(friends.indexOf(friend)));
	return words.newTeamPin({ n: collected.length, all: teams.length });
}

/** The new friends, newest first, or the person who was scanned after them. @param {Visit} visit @returns {Person[]} */
function recentPeople(visit) {
	const { state, friends } = visit.store;
	const { met } = state;
	const expires = !isCovered() && !document.activeElement?.closest(".meeting"); // not while a note is being written
	if (met?.scanned) {
		const person = (!expires || Date.now() - met.scanned.atMs < scannedForMs) && findPerson(visit, met.scanned.id);
		return person ? [person] : [];
	}
	const wearers = new Set(expires ? recentlyMet(state) : met?.wearers);
	return friends.filter(friend => wearers.has(friend.wearer));
}

/** @param {Visit} visit @param {Waiting} person */
const drawWaiting = (visit, person) => [
	h("div", { className: "person" },
		h("div", { className: "arrival" }, emptyPin(person)),
		h("div", {},
			h("div", { className: "eyebrow" }, h("h2", {}, words.sent)),
			h("strong", {}, h("bdi", {}, waitingName(person))),
			h("small", {}, h("bdi", {}, person.card.organisation)))),
	h("div", {}, h("p", { className: "no-contact" }, waitingStatus(visit, person))),
];

/** @param {Visit} visit @param {Friend} friend @param {Person[]} recent */
function drawFriend(visit, friend, recent) {
	const { store } = visit;
	const isNew = !store.state.met?.scanned || recentlyMet(store.state).includes(friend.wearer);
	const relation = isNew ? words.newFriend : words.alreadyFriends;
	const title = recent.length > 1 ? h("a", { href: "#friends" }, words.newFriends({ n: recent.length })) : relation;
	const number = store.friends.length - store.friends.indexOf(friend);
	const organisation = friend.card?.organisation;
	const news = isNew && teamNews(friend, store);
	const others = recent.flatMap(other => isWaiting(other) || other.erased || other.wearer === friend.wearer ? [] : [other]);
	return [
		h("div", { className: "person" },
			h("div", { className: "arrival" }, others.slice(0, 2).map(other => pinOf(visit, other)), pinsOf(visit, friend)),
			h("div", {},
				h("div", { className: "eyebrow" }, h("h2", {}, title), " ", h("span", {}, words.pinNumber({ n: number }))),
				h("strong", {}, h("bdi", {}, nameOf(friend))),
				h("small", {}, h("bdi", {}, organisation), organisation && news && " · ", news && h("b", {}, news)),
				!friend.erased && nextStep(visit))),
		h("div", {}, sharedContacts(visit, friend, { together: true })),
	];
}

/** The note and Save contact. @param {Visit} visit @param {Person} person */
function drawControls(visit, person) {
	const place = `meeting ${idOf(person)}`;
	const friend = !isWaiting(person) && !person.erased && person;
	return noteField({
		visit,
		person,
		inputProps: { rows: 1, ariaLabel: friendWords.privateNote, placeholder: friendWords.privateNote },
		layout: ({ input, status }) => [
			actionMenu(action => [h("div", {}, input), h("span", {}, friend && saveButton(visit, { place, friend, action }))]),
			downloadHelp(place),
			status,
		],
	});
}

/** @param {Visit} visit @param {() => void} onswap is called when the card is about to show a new friend */
export function meeting(visit, onswap) {
	const { store } = visit;
	/** @type {Person[]} */
	let recent = [];
	/** The id with which the card's person first appeared. It stays when a waiting person becomes a friend. */
	let shownID = "";
	/** Whether the card keeps its person although there is a newer one. */
	let held = false;
	let usedMs = 0;
	let swappedMs = store.state.met?.atMs ?? 0;

	const shownPerson = () => shownID && recent.length > 0 ? findPerson(visit, shownID) : undefined;

	function markUsed() {
		usedMs = Date.now();
	}

	function release() {
		held = false;
		usedMs = 0;
	}

	function showNewest() {
		release();
		update();
	}

	function close() {
		store.set({ met: { wearers: [], atMs: 0 } });
		find("main").focus({ preventScroll: true });
	}

	/** Chooses the card's person. */
	function update() {
		recent = recentPeople(visit);
		const [newest] = recent;
		if (!newest) return;
		const shown = shownPerson();
		const isNewest = !!shown && idOf(shown) === idOf(newest);
		const canStay = !!shown && (isWaiting(shown) || recent.includes(shown));
		held = !isNewest && canStay && (held || isCovered() || Date.now() - usedMs < inUseMs);
		if (!isNewest && !held) shownID = idOf(newest);

		const atMs = store.state.met?.atMs ?? 0;
		if (atMs > swappedMs && !held && !isWaiting(newest)) onswap();
		swappedMs = atMs;
	}

	/** It returns undefined if there is nobody to show. */
	function draw() {
		const person = shownPerson();
		if (!person) return undefined;
		const sharesNothing = !hasLeft(person) && store.state.card && !visit.sharedCard.handles.length;
		return h("div", { className: "meeting", onpointerdown: markUsed, onkeydown: markUsed, oninput: markUsed },
			h("button", { type: "button", className: "close", ariaLabel: words.close, onclick: close }, "×"),
			isWaiting(person) ? drawWaiting(visit, person) : drawFriend(visit, person, recent),
			h("div", { key: shownID }, drawControls(visit, person)),
			sharesNothing && h("p", { className: "no-contact" }, words.youShareNoContact, " ", h("a", { href: "#me/card" }, words.editCard)),
			held && h("button", { type: "button", className: "next", onclick: showNewest }, words.nextFriend({ name: nameOf(recent[0]) })),
			!isWaiting(person) && h("div", { key: `trade ${person.wearer}` }, friendTrade(visit, person.wearer)));
	}

	addEventListener("hashchange", release, { signal: visit.signal });
	return { update, draw };
}
