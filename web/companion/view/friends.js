/** The Friends screen: the pin board, the album of teams or the list, with a search. The newest person comes first. */

import { kindOf } from "../../lib/contact.js";
import { searchable, terms } from "../../lib/search.js";
import { button } from "../../lib/ui/action.js";
import { h } from "../../lib/ui/draw.js";
import { bind } from "../../lib/ui/edits.js";
import words from "../../words/friends.js";
import waitingWords from "../../words/waiting.js";
import { albumOf, teamOf } from "../model/album.js";
import { friendsCSV } from "../model/csv.js";
import { everyone, isContact, isWaiting, noteAbout } from "../model/waiting.js";
import { bar } from "./bar.js";
import { saveButton } from "./contact.js";
import { download, downloadHelp } from "./download.js";
import { earlierContacts } from "./earlier.js";
import { formerContacts } from "./former.js";
import { friendList } from "./friendlist.js";
import { pinBoard, teamAlbum } from "./pinboard.js";
import { closingNotice, recapLink, whenDeleted } from "./schedule.js";
import { actionMenu } from "./screen.js";
import { ownPin } from "./wearing.js";

/**
 * @import { Visit } from "../model/visit.js"
 * @import { Person } from "../model/waiting.js"
 * @typedef {ReturnType<typeof select>} Selection
 */

const layouts = /** @type {const} */ (["people", "teams", "list"]);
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

/** Returns the layout, and the people or teams that match a search. @param {Visit} visit @param {string} query */
function select(visit, query) {
	const all = everyone(visit);
	const { teams, collected } = albumOf(visit.store);
	const chosen = visit.store.state.layout?.name ?? "people";
	const layout = chosen === "teams" && !teams.length ? "people" : chosen;
	const inAlbum = layout === "teams";
	const isEmpty = !all.length && !inAlbum;
	const wanted = isEmpty ? [] : terms(query);
	const found = inAlbum ? [] : all.filter(person => wanted.every(term => searchText(visit, person).includes(term)));
	const foundTeams = inAlbum ? teams.filter(({ team }) => wanted.every(term => searchable(team.name, []).includes(term))) : [];
	return { layout, inAlbum, isEmpty, searching: wanted.length > 0, all, found, teams, collected, foundTeams };
}

/** @param {Visit} visit @param {Selection} selection */
function countText({ store }, { inAlbum, searching, all, found, teams, collected, foundTeams }) {
	if (searching) return inAlbum ? words.teamsFound({ n: foundTeams.length }) : words.found({ n: found.length });
	if (inAlbum) return words.teamPins({ n: collected.length, all: teams.length });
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
const drawSwitcher = ({ store }, { layout, teams }) => h("div", { className: "switcher", role: "group", ariaLabel: words.layout },
	layouts.map(name => h("button", {
		type: "button",
		value: name,
		ariaPressed: String(name === layout),
		hidden: name === "teams" && !teams.length,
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

	/** @param {string} label */
	const drawSearch = label => h("label", { className: "search" },
		h("span", { className: "unseen" }, label),
		h("input", { type: "search", autocomplete: "off", dir: "auto", placeholder: label, ...bind(query, text => { query = text; }) }));

	function drawCollection() {
		const selection = select(visit, query);
		const { layout, inAlbum, isEmpty, all, found, teams, collected, foundTeams } = selection;
		return [
			h("div", { className: "title" }, h("h1", {}, words.myPins), h("p", { role: "status" }, countText(visit, selection))),
			all.some(person => isContact(visit, person)) && drawExports(visit),
			(all.length > 0 || teams.length > 0) && drawSwitcher(visit, selection),
			!isEmpty && drawSearch(inAlbum ? words.searchTeams : words.search),
			h("div", { className: "album-progress" }, inAlbum && bar(collected.length / teams.length)),
			isEmpty && drawEmpty(visit),
			pinBoard(visit, layout === "people" ? found : []),
			teamAlbum(visit, foundTeams),
			friendList({ visit, all, found: layout === "list" ? found : [] }),
			store.friends.length > 0 && !inAlbum && h("small", {}, store.state.friends?.withoutCards ? words.cardsLater : whenDeleted(visit)),
			formerContacts(visit),
		];
	}

	return { draw: () => h("section", { className: "collection" }, store.state.friends && drawCollection(), earlierContacts()) };
}
