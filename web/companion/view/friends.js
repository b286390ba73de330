/** The Friends screen: the pin board or the list, with a search. The newest person comes first. */

import { kindOf } from "../../lib/contact.js";
import { searchable, terms } from "../../lib/search.js";
import { button } from "../../lib/ui/action.js";
import { h } from "../../lib/ui/draw.js";
import companionWords from "../../words/companion.js";
import words from "../../words/friends.js";
import waitingWords from "../../words/waiting.js";
import { teamOf } from "../model/album.js";
import { friendsCSV } from "../model/csv.js";
import { everyone, isContact, isWaiting, noteAbout } from "../model/waiting.js";
import { saveButton } from "./contact.js";
import { download, downloadHelp } from "./download.js";
import { earlierContacts } from "./earlier.js";
import { formerContacts } from "./former.js";
import { friendList } from "./friendlist.js";
import { pinBoard } from "./pinboard.js";
import { closingNotice, recapLink, whenDeleted } from "./schedule.js";
import { actionMenu } from "./screen.js";
import { searchField } from "./searchfield.js";
import { ownPin } from "./wearing.js";

/**
 * @import { Visit } from "../model/visit.js"
 * @import { Person } from "../model/waiting.js"
 * @typedef {ReturnType<typeof select>} Selection
 */

const layouts = /** @type {const} */ (["people", "list"]);
/** Each person's searchable text, and the note that it includes. @type {WeakMap<Person, { note: string, text: string }>} */
const indexed = new WeakMap();

/** @param {Visit} visit @param {Person} person */
function searchText(visit, person) {
	const note = noteAbout(visit, person);
	const entry = indexed.get(person);
	if (entry?.note === note) return entry.text;
	const { card } = person;
	const team = isWaiting(person) ? undefined : teamOf(person);
	const handles = (card?.handles ?? []).flatMap(one => [one.label, kindOf(one), one.text, one.kind === "KIND_PHONE" ? one.link : ""]);
	const text = searchable(card?.name ?? "", [card?.organisation ?? "", team?.name ?? "", card?.note ?? "", note, ...handles]);
	indexed.set(person, { note, text });
	return text;
}

/** Returns the layout, and the people who match a search. @param {Visit} visit @param {string} query */
function select(visit, query) {
	const all = everyone(visit);
	const layout = layouts.find(name => name === visit.store.state.layout?.name) ?? "people"; // earlier releases also stored "teams"
	const isEmpty = !all.length;
	const wanted = isEmpty ? [] : terms(query);
	const found = all.filter(person => wanted.every(term => searchText(visit, person).includes(term)));
	return { layout, isEmpty, searching: wanted.length > 0, all, found };
}

/** @param {Visit} visit @param {Selection} selection */
function countText({ store }, { searching, all, found }) {
	if (searching) return words.found({ n: found.length });
	const friends = store.friends.length;
	const waiting = all.length - friends;
	return [friends && words.count({ n: friends }), waiting && waitingWords.awaited.count({ n: waiting })].filter(Boolean).join(" · ");
}

/** @param {Visit} visit */
function drawExports(visit) {
	const place = "friends";
	const closing = closingNotice(visit, "friends notice"); // it has two of the buttons
	const saveCSV = () => download(place, { name: "friends.csv", type: "text/csv", content: friendsCSV(visit) });
	return [
		closing,
		actionMenu(action => [
			!closing && saveButton(visit, { place, action }),
			button(words.exportCSV, { action, run: saveCSV }),
			!closing && visit.store.friends.length > 0 && recapLink(),
		], { className: "exports" }),
		downloadHelp(place),
	];
}

/** @param {Visit} visit @param {Selection} selection */
const drawSwitcher = ({ store }, { layout }) => h("div", { className: "switcher", role: "group", ariaLabel: words.layout },
	layouts.map(name => h("button", {
		type: "button",
		value: name,
		ariaPressed: String(name === layout),
		onclick: () => store.set({ layout: { name } }),
	}, words.layouts[name])));

/** @param {Visit} visit */
const drawEmpty = visit => h("div", { className: "empty felt" },
	h("div", { className: "slots" }, h("i"), ownPin(visit), h("i")),
	h("p", {}, visit.finished ? words.count({ n: 0 }) : words.noFriends),
	!visit.finished && h("a", { href: "#tap", className: "act" }, words.showCode));

/** @param {Visit} visit @returns {import("./screen.js").View} */
export function friends(visit) {
	const { store } = visit;
	let query = "";

	function drawFriends() {
		const selection = select(visit, query);
		const { layout, isEmpty, all, found } = selection;
		return [
			h("div", { className: "title" }, h("h1", {}, companionWords.views.friends), h("p", { role: "status" }, countText(visit, selection))),
			all.some(person => isContact(visit, person)) && drawExports(visit),
			!isEmpty && drawSwitcher(visit, selection),
			!isEmpty && searchField(words.search, query, text => { query = text; }),
			isEmpty && drawEmpty(visit),
			pinBoard(visit, layout === "people" ? found : []),
			friendList({ visit, all, found: layout === "list" ? found : [] }),
			store.friends.length > 0 && h("small", {}, store.state.friends?.withoutCards ? words.cardsLater : whenDeleted(visit)),
			formerContacts(visit),
		];
	}

	return { draw: () => h("section", { className: "collection" }, store.state.friends && drawFriends(), earlierContacts()) };
}
