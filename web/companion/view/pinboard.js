/** The pin board of friends and the album of teams. */

import { h } from "../../lib/ui/draw.js";
import { pinImage } from "../../lib/ui/pins.js";
import words from "../../words/friends.js";
import { albumOf, isCollected } from "../model/album.js";
import { idOf, isWaiting } from "../model/waiting.js";
import { nameOf } from "./contact.js";
import { pinOf } from "./friend.js";
import { openPerson } from "./person.js";
import { openSheet } from "./sheet.js";
import { emptyPin, waitingLabel, waitingName } from "./waiting.js";
import { wornCopy } from "./worn-copy.js";

/**
 * @import { Friend } from "../../lib/messages.js"
 * @import { Child, Description } from "../../lib/ui/draw.js"
 * @import { Visit } from "../model/visit.js"
 * @import { Person, Waiting } from "../model/waiting.js"
 * @typedef {ReturnType<typeof albumOf>["teams"][number]} AlbumPage
 */

/** The store never modifies a friend, so a redraw of a large board skips these tiles. @type {WeakMap<Friend, Description>} */
const friendTiles = new WeakMap();

/** @param {{ key: string, className?: string, pin: Child, name: string, detail?: string, onclick: () => void }} options */
const tile = ({ key, className, pin, name, detail, onclick }) => h("li", { key, className },
	h("button", { type: "button", onclick }, pin, h("bdi", {}, name), detail && h("small", {}, detail)));

/** @param {Visit} visit @param {Friend} friend */
function friendTile(visit, friend) {
	if (!friendTiles.has(friend) || friend.worn) { // a worn pin also depends on the editions
		const key = idOf(friend);
		const detail = wornCopy(visit, friend.worn)?.number;
		friendTiles.set(friend, tile({ key, pin: pinOf(visit, friend), name: nameOf(friend), detail, onclick: () => openPerson(visit, key) }));
	}
	return friendTiles.get(friend);
}

/** @param {Visit} visit @param {Waiting} person */
const waitingTile = (visit, person) => tile({
	key: idOf(person),
	className: "waiting",
	pin: emptyPin(person),
	name: waitingName(person),
	detail: waitingLabel(visit, person),
	onclick: () => openPerson(visit, idOf(person)),
});

/** A board of friends' pins, and of empty places for waiting people. @param {Visit} visit @param {Person[]} people */
export const pinBoard = (visit, people) => h("ul", { className: "pinboard felt" },
	people.map(person => isWaiting(person) ? waitingTile(visit, person) : friendTile(visit, person)));

/** @param {AlbumPage} page */
function teamHint({ own, members }) {
	if (members.length > 0) return words.metInTeam({ n: members.length });
	return own ? words.ownTeam : words.howToCollect;
}

/** Opens a team's sheet, with the members whom the wearer has met. @param {Visit} visit @param {string} id */
function openTeam(visit, id) {
	openSheet(visit, () => {
		const page = albumOf(visit.store).teams.find(({ team }) => team.id === id);
		if (!page) return undefined;
		const { team, members } = page;
		const content = [
			h("div", { className: isCollected(page) ? "portrait" : "portrait locked" },
				h("span", { className: "pins" }, pinImage({ team })),
				h("strong", {}, h("bdi", {}, team.name))),
			h("p", { className: "status" }, teamHint(page)),
			pinBoard(visit, members),
		];
		return { name: team.name, content };
	});
}

/** @param {Visit} visit @param {AlbumPage} page */
function teamTile(visit, page) {
	const { team, own, members } = page;
	const count = members.length > 0 ? words.count({ n: members.length }) : words.missing;
	return tile({
		key: team.id,
		className: isCollected(page) ? undefined : "locked",
		pin: pinImage({ team }),
		name: team.name,
		detail: own ? words.ownTeam : count,
		onclick: () => openTeam(visit, team.id),
	});
}

/** The album, with the collected and the missing team pins. @param {Visit} visit @param {AlbumPage[]} pages */
export const teamAlbum = (visit, pages) => h("ul", { className: "pinboard album felt" }, pages.map(page => teamTile(visit, page)));
