/** The card below the QR code that shows whom the wearer has just met. */

import { button, fill, make } from "../../lib/dom.js";
import { inLanguage } from "../../lib/words.js";
import * as friendLanguages from "../../words/friends.js";
import * as languages from "../../words/meeting.js";
import { recentlyMet } from "../model/sync.js";
import { avatar, contacts, nameOf, noteField, saveButton } from "./contact.js";
import { find, setText } from "./screen.js";

/** @import { Visit } from "../model/visit.js" */

const words = inLanguage(languages);
/** For this long after a touch or keystroke, the next friend does not replace the card. */
const inUseMs = 15_000;

/** @param {Visit} visit */
export function meeting(visit) {
	const { store } = visit;
	const who = make("div", { className: "person" }), shared = make("div"), controls = make("div");
	const mine = make("p", { className: "no-contact" }, words.youShareNoContact, " ", make("a", { href: "#me" }, words.editCard));
	const next = button("", () => {
		[held, usedMs] = [false, 0];
		render();
	}, { className: "next" });
	const close = button("×", () => {
		store.set({ met: { wearers: [], atMs: 0 } });
		find("main").focus({ preventScroll: true });
	}, { className: "close", ariaLabel: words.close });
	const element = make("div", { className: "meeting", hidden: true }, close, who, shared, controls, mine, next);
	/** @type {{ wearer: string, note: ReturnType<typeof noteField> } | undefined} */
	let shown;
	let usedMs = 0, held = false;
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
		fill(who, [wearer, card, met.length], () => [avatar(wearer, card?.name), make("div", {},
			make("h2", {}, met.length > 1 ? make("a", { href: "#friends" }, words.newFriends(met.length)) : words.newFriend),
			make("strong", {}, make("bdi", {}, nameOf(friend))), " ", make("small", {}, make("bdi", {}, card?.organisation ?? "")))]);
		fill(shared, [card, withoutCards], () => [contacts(friend, withoutCards)]);
		shown.note.update(friend);
		mine.hidden = !store.state.card || visit.sharedCard.handles.length > 0;
		next.hidden = !held;
		setText(next, words.nextFriend(nameOf(met[0])));
	}

	return { element, render };
}
