/** A person's name and contacts, and saving them to the address book. */

import { brand } from "../../lib/brand.js";
import { kindLabels, kindOf, linkOf } from "../../lib/contact.js";
import { withoutMarks } from "../../lib/message.js";
import { button } from "../../lib/ui/action.js";
import { h } from "../../lib/ui/draw.js";
import { copyButton } from "../../lib/ui/share.js";
import { vcard } from "../../lib/vcard.js";
import { locale } from "../../lib/words.js";
import words from "../../words/friends.js";
import waitingWords from "../../words/waiting.js";
import { contactsOf, isWaiting, noteAbout } from "../model/waiting.js";
import { download, shareOnIOS } from "./download.js";

/**
 * @import { Friend, ShownHandle } from "../../lib/messages.js"
 * @import { Action } from "../../lib/ui/action.js"
 * @import { Visit } from "../model/visit.js"
 * @import { Person } from "../model/waiting.js"
 */

const texts = waitingWords.awaited;
const fullTime = new Intl.DateTimeFormat(locale, { dateStyle: "medium", timeStyle: "short" });
const shortTime = new Intl.DateTimeFormat(locale, { weekday: "short", day: "numeric", month: "short", hour: "numeric", minute: "2-digit" });

/** Whether a person has erased their account. @param {Person} person */
export const hasLeft = person => !isWaiting(person) && person.erased;

/** @param {Person} person */
export const nameOf = person => person.card?.name || (hasLeft(person) ? words.hasLeft : words.unnamed);

/** When the two met, or "". @param {Person} person @param {Intl.DateTimeFormat} [format] */
export const met = ({ metMs }, format = shortTime) => Number(metMs) ? words.met({ date: format.format(Number(metMs)) }) : "";

/** The translated name of a contact kind. @param {string} label */
export const kindName = label => words.kinds[/** @type {"Email"} */ (label)] ?? label;

/** A contact as a link, or as text with a copy button. @param {ShownHandle} handle */
function contact(handle) {
	const { label, text } = handle;
	const href = linkOf(handle);
	const isWeb = /^http/i.test(href);
	// A link to elsewhere is not called "Instagram".
	const name = !label || isWeb && kindLabels.includes(label) ? kindOf(handle) || label : label;
	const newTab = isWeb && { target: "_blank", rel: "noopener noreferrer" };
	const value = href
		? h("a", { href, dir: "ltr", ...newTab }, text.replace(/^https?:\/\/|\/$/gi, ""))
		: [h("bdi", { className: "breakable" }, text), copyButton({ label: words.copy, text })];
	// A contact has no identity besides its text.
	return [h("dt", { key: `kind ${text}` }, h("bdi", {}, kindName(name))), h("dd", { key: `value ${text}` }, value)];
}

/** @param {Friend} friend */
export const contacts = ({ card }) => h("dl", { className: "contacts" }, card?.handles.flatMap(contact));

/** The lines of a saved contact's note. Some may be empty. @param {Visit} visit @param {Person} person */
function remarks(visit, person) {
	const event = visit.store.state.games?.name || brand.name;
	const note = noteAbout(visit, person).trim();
	return [
		event ? withoutMarks(texts.metAt({ event })) : "",
		withoutMarks(met(person, fullTime)),
		isWaiting(person) ? texts.unconfirmed : "",
		note && `${words.privateNote}: ${note}`,
	];
}

/** @param {Visit} visit @param {Person} person */
function asText(visit, person) {
	const handles = person.card?.handles?.map(({ label, text }) => label ? `${kindName(label)}: ${text}` : text) ?? [];
	return [nameOf(person), person.card?.organisation, ...handles, ...remarks(visit, person)].filter(Boolean).join("\n");
}

/** @param {Visit} visit @param {Person} person */
function asVCard(visit, person) {
	// Anyone can put a name in a link, so a waiting person gets no UID with which to replace a saved contact. Nor does an erased friend.
	const saved = isWaiting(person) || person.erased ? { card: person.card } : person;
	return vcard(saved, nameOf(person), remarks(visit, person));
}

/**
 * Saves one vCard for each person, even for those who share nothing. It works offline.
 * @param {Visit} visit @param {Person[]} people @param {string} place
 */
async function saveContacts(visit, people, place) {
	const stem = people.length > 1 ? "friends" : people[0]?.card?.name?.replace(/[^\p{L}\p{M}\p{N}]+/gu, " ").trim();
	const name = `${stem || "contact"}.vcf`;
	const type = "text/vcard";
	const content = people.map(person => asVCard(visit, person)).join("");
	// Chrome and Brave on iOS open only the first contact of a download, and Brave's user agent is Safari's.
	if (people.length > 1 && await shareOnIOS(place, new File([content], name, { type }), words.chooseContacts)) return;
	download(place, { name, type, content, text: people.map(person => asText(visit, person)).join("\n\n") });
}

/** @param {Visit} visit */
const allContacts = visit => contactsOf(visit).filter(person => !hasLeft(person) || noteAbout(visit, person).trim());

/**
 * A button that saves one friend, or all friends and the waiting people with a name or note.
 * @param {Visit} visit @param {{ place: string, friend?: Friend, action: Action }} options place is as in downloadHelp
 */
export const saveButton = (visit, { place, friend, action }) => button(friend ? words.saveContact : words.exportVCard, {
	className: "act",
	action,
	run: () => saveContacts(visit, friend ? [friend] : allContacts(visit), place),
});
