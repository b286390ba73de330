/** The card below the QR code that shows whom the wearer has just met, and their pin. */

import { button, fill, make } from "../../lib/dom.js";
import { enamelPin } from "../../lib/enamel.js";
import { inLanguage } from "../../lib/words.js";
import * as friendLanguages from "../../words/friends.js";
import * as languages from "../../words/meeting.js";
import { albumOf, teamOf } from "../model/album.js";
import { recentlyMet } from "../model/sync.js";
import { contacts, nameOf, noteField, saveButton } from "./contact.js";
import { pinsOf } from "./friend.js";
import { find, setText } from "./screen.js";
import { swapPins } from "./swap.js";
import { wornDesign } from "./wearing.js";

/**
 * @import { Friend } from "../../lib/messages.js"
 * @import { Visit } from "../model/visit.js"
 */

const words = inLanguage(languages);
/** For this long after a touch or keystroke, the next friend does not replace the card. */
const inUseMs = 15_000;

/** Says that a friend brought a team's pin, or returns "". @param {Friend} friend @param {Friend[]} friends newest first */
function teamNews(friend, friends) {
	if (!teamOf(friend) || friends.findLast(other => other.team === friend.team) !== friend) return "";
	const { collected, teams } = albumOf(friends.slice(friends.indexOf(friend)));
	return words.newTeamPin(collected, teams.length);
}

/** @param {Visit} visit @param {HTMLElement} [ownPin] from where the wearer's pin leaves */
export function meeting(visit, ownPin) {
	const { store } = visit;
	const theirs = make("div", { className: "arrival" }), who = make("div"), shared = make("div"), controls = make("div");
	const mine = make("p", { className: "no-contact" }, words.youShareNoContact, " ", make("a", { href: "#me" }, words.editCard));
	const next = button("", () => {
		[held, usedMs] = [false, 0];
		render();
	}, { className: "next" });
	const close = button("×", () => {
		store.set({ met: { wearers: [], atMs: 0 } });
		find("main").focus({ preventScroll: true });
	}, { className: "close", ariaLabel: words.close });
	const element = make("div", { className: "meeting", hidden: true }, close, make("div", { className: "person" }, theirs, who), shared, controls, mine, next);
	/** @type {{ wearer: string, note: ReturnType<typeof noteField> } | undefined} */
	let shown;
	let usedMs = 0, held = false, swappedMs = store.state.met?.atMs ?? 0;
	for (const type of ["pointerdown", "input"]) element.addEventListener(type, () => { usedMs = Date.now(); });

	function render() {
		const expires = !element.contains(document.activeElement); // not while a note is being written
		const wearers = new Set(expires ? recentlyMet(store.state) : store.state.met?.wearers), met = store.friends.filter(friend => wearers.has(friend.wearer));
		element.hidden = !met.length;
		if (!met.length) return;
		const previous = met.slice(1).find(friend => friend.wearer === shown?.wearer);
		held = !!previous && (held || Date.now() - usedMs < inUseMs);
		const friend = held && previous || met[0], { wearer, card } = friend, { withoutCards } = store.state.friends ?? {};
		if (shown?.wearer !== wearer) {
			const note = noteField(visit, wearer), label = inLanguage(friendLanguages).privateNote;
			Object.assign(note.input, { rows: 1, ariaLabel: label, placeholder: label });
			controls.replaceChildren(make("menu", {}, make("div", {}, note.input), saveButton(visit, wearer)), note.status);
			shown = { wearer, note };
		}
		const number = store.friends.length - store.friends.indexOf(friend), news = teamNews(friend, store.friends);
		const organisation = card?.organisation ?? "", others = met.filter(other => other !== friend).slice(0, 2).map(other => ({ design: other.design, wearer: other.wearer }));
		fill(theirs, [wearer, friend.design, teamOf(friend), others], () => [...others.map(enamelPin), pinsOf(friend)]);
		fill(who, [wearer, card, met.length, number, news], () => [
			make("div", { className: "eyebrow" }, make("h2", {}, met.length > 1 ? make("a", { href: "#friends" }, words.newFriends(met.length)) : words.newFriend), " ",
				make("span", {}, words.pinNumber(number))),
			make("strong", {}, make("bdi", {}, nameOf(friend))),
			make("small", {}, make("bdi", {}, organisation), !!organisation && !!news && " · ", !!news && make("b", {}, news))]);
		fill(shared, [card, withoutCards], () => [contacts(friend, withoutCards)]);
		shown.note.update(friend);
		mine.hidden = !store.state.card || visit.sharedCard.handles.length > 0;
		next.hidden = !held;
		setText(next, words.nextFriend(nameOf(met[0])));

		const atMs = store.state.met?.atMs ?? 0;
		if (atMs > swappedMs && !held && ownPin) swapPins(ownPin, enamelPin({ design: wornDesign(visit), wearer: visit.app.wearer ?? "" }), theirs);
		swappedMs = atMs;
	}

	return { element, render };
}
