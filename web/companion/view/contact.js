/** The parts that show one friend: their contacts, the private note, and saving them to the address book. */

import { kindLabels, kindOf, linkOf } from "../../lib/contact.js";
import { button, copy, make } from "../../lib/dom.js";
import { vcard } from "../../lib/vcard.js";
import { inLanguage, lang } from "../../lib/words.js";
import * as languages from "../../words/friends.js";
import { setNote } from "../model/outbox.js";
import { download } from "./download.js";
import { clearProblem, showProblem } from "./form.js";
import { setText } from "./screen.js";

/**
 * @import { Friend, ShownHandle } from "../../lib/messages.js"
 * @import { Visit } from "../model/visit.js"
 */

const words = inLanguage(languages);
const fullTime = new Intl.DateTimeFormat(lang, { dateStyle: "medium", timeStyle: "short" });

export const nameOf = (/** @type {Friend} */ { card }) => card?.name || words.unnamed;

/** When the two met, or "". @param {Friend} friend @param {Intl.DateTimeFormat} format */
export const met = ({ metMs }, format) => Number(metMs) ? words.met(format.format(Number(metMs))) : "";

/** The translated name of a contact kind. @param {string} label */
export const kindName = label => words.kinds[/** @type {"Email"} */ (label)] ?? label;

/** A contact as a link, or as text with a copy button. @param {ShownHandle} handle */
function contact(handle) {
	const { label, text } = handle, href = linkOf(handle), web = /^http/i.test(href);
	const name = !label || web && kindLabels.includes(label) ? kindOf(handle) || label : label; // a link to elsewhere is not called "Instagram"
	const copier = button(words.copy, () => copy(text, copier));
	return [make("dt", {}, make("bdi", {}, kindName(name))), href
		? make("dd", {}, make("a", { href, dir: "ltr", ...web && { target: "_blank", rel: "noopener noreferrer" } }, text.replace(/^https?:\/\/|\/$/gi, "")))
		: make("dd", {}, make("bdi", {}, text), copier)];
}

/** A friend's contacts, or why there are none. @param {Friend} friend @param {boolean} [withoutCards] whether the gateway cannot read cards now */
export const contacts = ({ card }, withoutCards) => card?.handles?.length
	? make("dl", { className: "contacts" }, ...card.handles.flatMap(contact))
	: make("p", { className: "no-contact" }, withoutCards && !card ? words.cardsLater : words.noContact);

/**
 * Saves one vCard for each friend, even for those who share nothing. It works offline.
 * @param {HTMLElement} pressed @param {Friend[]} friends @param {(friend: Friend) => string} noteOf
 */
export function saveContacts(pressed, friends, noteOf) {
	const remarks = (/** @type {Friend} */ friend) => [met(friend, fullTime), noteOf(friend).trim() && `${words.privateNote}: ${noteOf(friend).trim()}`];
	const plain = (/** @type {Friend} */ friend) => [nameOf(friend), friend.card?.organisation,
		...friend.card?.handles?.map(({ label, text }) => label ? `${kindName(label)}: ${text}` : text) ?? [], ...remarks(friend)].filter(Boolean).join("\n");
	const name = friends.length > 1 ? "friends" : friends[0]?.card?.name?.replace(/[^\p{L}\p{M}\p{N}]+/gu, " ").trim() || "contact";
	download(pressed, `${name}.vcf`, "text/vcard", friends.map(friend => vcard(friend, words.unnamed, remarks(friend))).join(""), friends.map(plain).join("\n\n"));
}

/** A button that saves one friend, or all of them. @param {Visit} visit @param {string} [wearer] */
export function saveButton(visit, wearer) {
	const made = button(wearer ? words.saveContact : words.exportVCard, () => {
		saveContacts(made, visit.store.friends.filter(friend => !wearer || friend.wearer === wearer), friend => visit.note(friend));
	}, { className: "act" });
	return made;
}

/** The field for a private note, which is stored at every keystroke, and its status. @param {Visit} visit @param {string} wearer */
export function noteField(visit, wearer) {
	const { outbox } = visit, status = make("small", { role: "status" });
	let edited = false, typedMs = 0;
	const input = make("textarea", {
		rows: 2, maxLength: 500, dir: "auto", placeholder: words.notePlaceholder, onchange: outbox.flush,
		oninput() {
			typedMs = Date.now();
			outbox.put({ method: setNote, request: { wearer, text: input.value }, key: wearer }, true);
		},
	});
	/** @param {Friend} friend */
	function update(friend) {
		const text = visit.note(friend), state = outbox.status(setNote, wearer), refused = outbox.get(setNote, wearer)?.refused;
		const sinceTypedMs = Date.now() - typedMs, focused = input === document.activeElement;
		if (input.value !== text && !(focused && (sinceTypedMs < 30_000 || input.value.trim() === text))) input.value = text;
		edited ||= state !== "saved";
		setText(status, !edited || state === "saving" || state === "unsaved" && !refused && sinceTypedMs < 1000 ? "" : words[state]);
		if (!refused) clearProblem(input);
		else if (!input.ariaInvalid) showProblem(input, refused);
	}
	return { input, status, update };
}
