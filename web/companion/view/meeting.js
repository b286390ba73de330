/** The card below the QR code that shows whom the wearer has just met or scanned. */

import { button, fill, make } from "../../lib/dom.js";
import { enamelPin } from "../../lib/enamel.js";
import companionWords from "../../words/companion.js";
import friendWords from "../../words/friends.js";
import meetingWords from "../../words/meeting.js";
import tradeWords from "../../words/trading.js";
import { albumOf, teamOf } from "../model/album.js";
import { recentlyMet } from "../model/sync.js";
import { findPerson, isWaiting } from "../model/waiting.js";
import { nameOf, noteField, saveButton } from "./contact.js";
import { pinsOf, sharedContacts } from "./friend.js";
import { find, setText } from "./screen.js";
import { swapPins } from "./swap.js";
import { emptyPin, waitingName, waitingStatus } from "./waiting.js";
import { wornDesign } from "./wearing.js";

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

/** Says that a friend brought a team's pin, or returns "". @param {Friend} friend @param {Visit["store"]} store */
function teamNews(friend, store) {
	const { friends, state: { account } } = store;
	if (!teamOf(friend) || friend.team === account?.team || friends.findLast(other => other.team === friend.team) !== friend) return "";
	const { collected, teams } = albumOf(store, friends.slice(friends.indexOf(friend)));
	return words.newTeamPin({ n: collected.length, all: teams.length });
}

/** @param {Visit} visit @param {HTMLElement} [ownPin] from where the wearer's pin leaves */
export function meeting(visit, ownPin) {
	const { store } = visit;
	const theirs = make("div", { className: "arrival" }), who = make("div"), shared = make("div"), controls = make("div");
	const mine = make("p", { className: "no-contact" }, words.youShareNoContact, " ", make("a", { href: "#me/card" }, words.editCard));
	const next = button("", () => {
		[held, usedMs] = [false, 0];
		render();
	}, { className: "next" });
	const close = button("×", () => {
		store.set({ met: { wearers: [], atMs: 0 } });
		find("main").focus({ preventScroll: true });
	}, { className: "close", ariaLabel: words.close });
	const element = make("div", { className: "meeting", hidden: true }, close, make("div", { className: "person" }, theirs, who), shared, controls, mine, next);
	/** @type {{ id: string, note: ReturnType<typeof noteField>, save: HTMLElement } | undefined} */
	let shown;
	let usedMs = 0, held = false, swappedMs = store.state.met?.atMs ?? 0;
	for (const type of ["pointerdown", "input"]) element.addEventListener(type, () => { usedMs = Date.now(); });
	addEventListener("hashchange", () => { [held, usedMs] = [false, 0]; }, { signal: visit.signal });

	/** The new friends, newest first, or the person who was scanned after them. @returns {Person[]} */
	function recent() {
		const { met } = store.state, expires = !element.contains(document.activeElement); // not while a note is being written
		if (met?.scanned) {
			const person = (!expires || Date.now() - met.scanned.atMs < scannedForMs) && findPerson(visit, met.scanned.id);
			return person ? [person] : [];
		}
		const wearers = new Set(expires ? recentlyMet(store.state) : met?.wearers);
		return store.friends.filter(friend => wearers.has(friend.wearer));
	}

	/** @param {Waiting} person */
	function showWaiting(person) {
		const name = waitingName(person), { organisation } = person.card, status = waitingStatus(visit, person);
		fill(theirs, person.card.name, () => [emptyPin(person)]);
		fill(who, [name, organisation], () => [make("div", { className: "eyebrow" }, make("h2", {}, words.sent)),
			make("strong", {}, make("bdi", {}, name)), make("small", {}, make("bdi", {}, organisation))]);
		fill(shared, status, () => [make("p", { className: "no-contact" }, status)]);
	}

	/** @param {Friend} friend @param {Person[]} met */
	function showFriend(friend, met) {
		const { wearer, card, erased } = friend, isNew = !store.state.met?.scanned || recentlyMet(store.state).includes(wearer);
		const number = store.friends.length - store.friends.indexOf(friend), organisation = card?.organisation ?? "";
		const news = isNew ? [teamNews(friend, store), visit.trading.earnedPack && tradeWords.earned].filter(Boolean).join(" · ") : "";
		const others = met.flatMap(other => other === friend || isWaiting(other) || other.erased ? [] : [{ design: other.design, wearer: other.wearer }]).slice(0, 2);
		fill(theirs, [wearer, erased, friend.design, teamOf(friend), others], () => [...others.map(enamelPin), pinsOf(friend)]);
		fill(who, [wearer, erased, card, met.length, number, news, isNew], () => [
			make("div", { className: "eyebrow" },
				make("h2", {}, met.length > 1 ? make("a", { href: "#friends" }, words.newFriends({ n: met.length })) : isNew ? words.newFriend : words.alreadyFriends), " ",
				make("span", {}, words.pinNumber({ n: number }))),
			make("strong", {}, make("bdi", {}, nameOf(friend))),
			make("small", {}, make("bdi", {}, organisation), !!organisation && !!news && " · ", !!news && make("b", {}, news))]);
		fill(shared, ...sharedContacts(visit, friend, true));
	}

	function render() {
		const met = recent(), idOf = (/** @type {Person} */ person) => isWaiting(person) ? person.id : person.wearer;
		element.hidden = !met.length;
		if (!met.length) return;
		const previous = shown && findPerson(visit, shown.id), isPrevious = (/** @type {Person} */ person) => !!previous && idOf(previous) === idOf(person);
		held = !!previous && !isPrevious(met[0]) && (isWaiting(previous) || met.includes(previous)) && (held || Date.now() - usedMs < inUseMs);
		const person = held && previous || met[0];
		if (!shown || !isPrevious(person)) { // the note field stays when a waiting person becomes a friend
			const note = noteField(visit), label = friendWords.privateNote, save = make("span");
			Object.assign(note.input, { rows: 1, ariaLabel: label, placeholder: label });
			controls.replaceChildren(make("menu", {}, make("div", {}, note.input), save), note.status);
			shown = { id: "", note, save };
		}
		shown.id = idOf(person);
		if (isWaiting(person)) showWaiting(person);
		else showFriend(person, met);
		const left = !isWaiting(person) && person.erased, canSave = !isWaiting(person) && !left;
		fill(shown.save, canSave, () => canSave ? [saveButton(visit, person.wearer)] : []);
		shown.note.update(person);
		mine.hidden = left || !store.state.card || visit.sharedCard.handles.length > 0;
		next.hidden = !held;
		setText(next, words.nextFriend({ name: nameOf(met[0]) }));

		const atMs = store.state.met?.atMs ?? 0;
		if (atMs > swappedMs && !held && !isWaiting(person) && ownPin) swapPins(ownPin, enamelPin({ design: wornDesign(visit), wearer: visit.app.wearer ?? "" }), theirs);
		swappedMs = atMs;
	}

	return { element, render };
}
