/** The pin board of friends and the album of teams. */

import { arrange, fill, make } from "../../lib/dom.js";
import { enamelPin } from "../../lib/enamel.js";
import { inLanguage } from "../../lib/words.js";
import * as languages from "../../words/friends.js";
import { albumOf } from "../model/album.js";
import { nameOf } from "./contact.js";
import { openFriend } from "./friend.js";
import { openSheet } from "./sheet.js";
import { setText } from "./screen.js";

/**
 * @import { Friend } from "../../lib/messages.js"
 * @import { Visit } from "../model/visit.js"
 * @typedef {ReturnType<typeof albumOf>["teams"][number]} AlbumPage
 */

const words = inLanguage(languages);

/** @param {HTMLElement} pin @param {string} name @param {() => void} onclick @param {string} [detail] */
const tile = (pin, name, onclick, detail) =>
	make("li", {}, make("button", { type: "button", onclick }, pin, make("bdi", {}, name), detail !== undefined && make("small", {}, detail)));

/** A board of friends' pins. @param {Visit} visit */
export function pinBoard(visit) {
	const element = make("ul", { className: "pinboard felt" });
	/** @type {Friend[]} */
	let shown = [];
	return {
		element,
		/** @param {Friend[]} friends */
		render(friends) {
			if (friends.length === shown.length && friends.every((friend, i) => friend === shown[i])) return;
			shown = friends;
			arrange(element, friends.map(friend => {
				const { wearer, design } = friend, name = nameOf(friend);
				return [JSON.stringify([wearer, design, name]), () => tile(enamelPin({ design, wearer }), name, () => openFriend(visit, wearer))];
			}));
		},
	};
}

/** Opens a team's sheet, with the members whom the wearer has met. @param {Visit} visit @param {string} id */
function openTeam(visit, id) {
	const head = make("div", { className: "portrait" }), hint = make("p", { className: "status" }), members = pinBoard(visit);
	openSheet(visit, [head, hint, members.element], () => {
		const page = albumOf(visit.store.friends).teams.find(({ team }) => team.id === id);
		if (!page) return undefined;
		const { team } = page, count = page.members.length;
		head.classList.toggle("locked", !count);
		fill(head, team, () => [make("span", { className: "pins" }, enamelPin({ team })), make("strong", {}, make("bdi", {}, team.name))]);
		setText(hint, count ? words.metInTeam(count) : words.howToCollect);
		members.render(page.members);
		return team.name;
	});
}

/** The album, with the collected and the missing team pins. @param {Visit} visit */
export function teamAlbum(visit) {
	const element = make("ul", { className: "pinboard album felt" });
	return {
		element,
		/** @param {AlbumPage[]} pages */
		render(pages) {
			arrange(element, pages.map(({ team, members: { length } }) => [JSON.stringify([team, length]), () =>
				Object.assign(tile(enamelPin({ team }), team.name, () => openTeam(visit, team.id), length ? words.count(length) : words.missing), { className: length ? "" : "locked" })]));
		},
	};
}
