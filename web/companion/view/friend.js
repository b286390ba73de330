/** One friend: their pin, their row in the list, and the sheet that their pin opens. */

import { button, confirmDanger, fill, make } from "../../lib/dom.js";
import { enamelPin } from "../../lib/enamel.js";
import { lang } from "../../lib/words.js";
import words from "../../words/friends.js";
import { teamOf } from "../model/album.js";
import { reportButton } from "./complaint.js";
import { contacts, met, nameOf, noteField, saveButton } from "./contact.js";
import { openSheet } from "./sheet.js";

/**
 * @import { Friend } from "../../lib/messages.js"
 * @import { Visit } from "../model/visit.js"
 */

export const shortTime = new Intl.DateTimeFormat(lang, { weekday: "short", day: "numeric", month: "short", hour: "numeric", minute: "2-digit" });

/** The name, isolated so that its direction does not affect the sentence around it. @param {Friend} friend */
const inSentence = friend => `\u2068${nameOf(friend)}\u2069`;

/** A friend's pin, with their team's pin at its edge. @param {Friend} friend */
export function pinsOf(friend) {
	const team = teamOf(friend), { design, wearer } = friend;
	return make("span", { className: "pins" }, enamelPin({ design, wearer }), team && enamelPin({ team }));
}

/**
 * A friend's pin and name, and their contacts, note and actions. Updates keep a half-typed note.
 * @param {Visit} visit @param {Friend} friend @param {HTMLElement} head receives the pin and name @param {boolean} [canPart] whether to offer Remove friend, Block and Report
 */
function friendParts(visit, friend, head, canPart = !visit.finished) {
	const { actions, store } = visit, { wearer } = friend, shared = make("div"), note = noteField(visit);
	return {
		body: [shared, make("div", { className: "private" }, make("label", {}, words.privateNote, note.input), note.status),
			make("menu", {}, saveButton(visit, wearer), ...!canPart ? [] : [
				button(words.unfriend, async () => {
					if (await confirmDanger(words.unfriendAsk({ name: inSentence(friend) }), [words.unfriendMeans], words.unfriend, words.no)) await actions.unfriend(friend);
				}, { className: "danger" }),
				button(words.block, async () => {
					if (await confirmDanger(words.blockAsk({ name: inSentence(friend) }), [words.blockMeans], words.block, words.no)) await actions.block(friend);
				}, { className: "danger" }),
				reportButton(visit, () => ({ wearer, card: friend.card ?? {} }))])],
		/** @param {Friend} latest */
		update(latest) {
			const { card, design } = friend = latest, when = met(friend, shortTime), { withoutCards } = store.state.friends ?? {};
			fill(head, [card, design, teamOf(friend), when], () => [pinsOf(friend), make("div", {}, make("strong", {}, make("bdi", {}, nameOf(friend))),
				card?.organisation && make("span", {}, make("bdi", {}, card.organisation)), when && make("small", {}, when))]);
			fill(shared, [card, withoutCards], () => [...card?.note ? [make("p", { className: "note", dir: "auto" }, card.note)] : [], contacts(friend, withoutCards)]);
			note.update(friend);
		},
	};
}

/** @param {Visit} visit @param {Friend} friend */
export function friendRow(visit, friend) {
	const summary = make("summary"), { body, update } = friendParts(visit, friend, summary);
	return { element: make("li", {}, make("details", { name: "friend" }, summary, ...body)), update };
}

/** The card that scanning a friend shows. @param {Visit} visit @param {Friend} friend */
export function friendCard(visit, friend) {
	const head = make("div", { className: "portrait" }), { body, update } = friendParts(visit, friend, head, false);
	return { element: make("div", { className: "known panel" }, head, ...body), update };
}

/** Opens a friend's sheet, which closes if the friendship ends. @param {Visit} visit @param {string} wearer */
export function openFriend(visit, wearer) {
	const current = () => visit.store.friends.find(friend => friend.wearer === wearer), friend = current();
	if (!friend) return;
	const head = make("div", { className: "portrait" }), { body, update } = friendParts(visit, friend, head);
	openSheet(visit, [head, ...body], () => {
		const latest = current();
		if (latest) update(latest);
		return latest && nameOf(latest);
	});
}
