/** The screens of the phone preview. They have the markup of the companion's views, for an attendee who has just won the bronze medal. */

import { explained } from "../../companion/view/explained.js";
import { eventLinks } from "../../companion/view/links.js";
import "../../lib/face.js";
import { h } from "../../lib/ui/draw.js";
import { medalImage, pinImage } from "../../lib/ui/pins.js";
import { qrImage } from "../../lib/ui/qr.js";
import awardWords from "../../words/awards.js";
import companion from "../../words/companion.js";
import designWords from "../../words/design.js";
import friendWords from "../../words/friends.js";
import meetingWords from "../../words/meeting.js";
import words from "../../words/board/preview.js";

/**
 * @import { Child } from "../../lib/ui/draw.js"
 * @typedef {{ id: string, name: string, picture?: string }} Pictured a collectible or a team
 * @typedef {object} Setup
 * @property {string} name
 * @property {string} logo its URL, or ""
 * @property {boolean} logoHasName
 * @property {{ bronze: number, silver: number, gold: number }} medals the friends that each needs
 * @property {number} friendsPerCollectible
 * @property {number} starterCollectibles
 * @property {Pictured[]} collectibles
 * @property {Pictured[]} teams
 * @property {import("../../lib/brand.js").Link[]} links
 * @typedef {(setup: Setup, spotlight: string) => Child} Screen
 */

const shelfLength = 5;
const columns = 3;
const tabs = /** @type {const} */ (["tap", "friends", "collection", "me"]);
const sections = /** @type {const} */ (["awards", "teams", "ranking"]);

/** Pin 0 is the attendee's own. The seed 1 is skipped, because its pin has the same motif. */
const samplePin = (/** @type {number} */ n) => pinImage({ wearer: `preview ${n && n + 1}` });
const unlocked = (/** @type {Setup} */ setup) =>
	Math.min(setup.starterCollectibles + Math.floor(setup.medals.bronze / setup.friendsPerCollectible), setup.collectibles.length);
const teamsMet = (/** @type {Setup} */ setup) => Math.min(Math.ceil(setup.teams.length * 2 / 3), setup.medals.bronze);
const bar = (/** @type {number} */ part) => h("i", { className: "bar", style: { "--part": part } });

/**
 * The phone does not scroll, so a list is centred on the spotlight if that would be out of view.
 * @param {Pictured[]} all @param {{ spotlight: string, rows: number, earned: number }} view the rows that fit, and how many items are unlocked
 */
function inView(all, { spotlight, rows, earned }) {
	const row = Math.floor(all.findIndex(({ id }) => id === spotlight) / columns);
	const from = row < rows ? 0 : (row - Math.floor(rows / 2)) * columns;
	return all.slice(from, from + (rows + 1) * columns).map((item, i) => ({ item, open: from + i < earned || item.id === spotlight }));
}

/** Each picture gets its own element, so a slow one cannot replace a later one. @param {Pictured} collectible @param {{ open: boolean }} state */
function background({ id, name, picture }, { open }) {
	/** @param {{ image?: HTMLImageElement, redraw: () => void }} element */
	function loadPicture(element) {
		if (!picture) return;
		const image = new Image();
		image.onload = () => {
			element.image = image;
			element.redraw();
		};
		image.src = picture;
	}
	return h("pinfold-background", { key: picture ?? "", sport: id, name, locked: open ? undefined : "", onmount: loadPicture });
}

/** Lays out a screen below the event's name. @param {Setup} setup @param {"" | typeof tabs[number]} tab "" hides the navigation @param {Child} section */
function layout({ name, logo, logoHasName }, tab, section) {
	const logoOnly = !!logo && logoHasName;
	const links = tabs.map(one => h("a", { href: `#${one}`, ariaCurrent: one === tab ? "page" : undefined }, companion.views[one]));
	return [
		h("p", { className: "brand" }, logo && h("img", { src: logo, alt: logoOnly ? name : "" }), h("bdi", { hidden: logoOnly }, name)),
		h("header", { hidden: !tab }, h("nav", {}, links)),
		h("main", {}, section),
	];
}

/** @type {Screen} */
function join(setup) {
	const text = companion.redeem.CODE_KIND_JOIN;
	return layout(setup, "", h("section", { className: "welcome" },
		h("pinfold-trio", {}, samplePin(1), samplePin(0), samplePin(2)),
		h("h1", {}, companion.hello({ name: words.firstName })),
		h("p", {}, text.about),
		h("small", {}, companion.deskFinds),
		h("button", { className: "act" }, text.action),
		eventLinks(setup.links),
		explained(companion.goodToKnow)));
}

/** @param {Child} image @param {{ what: string, more: number, of: number }} goal */
const drawWay = (image, { what, more, of }) => h("li", {}, image, companion.next({ n: more, what }), bar((of - more) / of));

/** The next collectible and the next medal. @param {Setup} setup */
function drawWays(setup) {
	const { bronze: friends, silver } = setup.medals;
	const next = setup.collectibles[unlocked(setup)];
	const step = setup.friendsPerCollectible;
	return h("ul", { className: "ways" },
		next && drawWay(background(next, { open: true }), { what: next.name, more: step - friends % step, of: step }),
		silver > friends && drawWay(medalImage("silver"), { what: awardWords.medals[2], more: silver - friends, of: silver }));
}

/** @param {Setup} setup */
function drawShelf(setup) {
	const friends = setup.medals.bronze;
	const all = setup.teams.length;
	return h("div", { className: "shelf" },
		h("data", {}, meetingWords.pins({ n: friends })),
		h("small", {}, all > 0 && meetingWords.teamCount({ n: teamsMet(setup), all })),
		h("span", { className: "slots" }, Array.from({ length: shelfLength }, (_, i) => i < friends ? samplePin(i + 1) : h("i"))));
}

const drawOffer = () => h("div", { className: "offer" },
	h("div", { className: "pass" },
		h("p", { className: "owner" }, words.fullName),
		h("div", { className: "my-pin" }, h("span", { className: "own-pin" }, samplePin(0)), h("span", {}, designWords.editPin)),
		h("div", { className: "frame" }, qrImage({ text: location.origin, label: companion.myQR }))),
	h("p", { className: "hint" }, companion.scanMe),
	h("menu", {},
		h("a", { href: "#scan", className: "act" }, meetingWords.scan),
		h("button", { role: "switch" }, meetingWords.groupMode)));

/** @type {Screen} */
const home = setup => layout(setup, "tap", h("section", { className: "tap" },
	drawOffer(),
	h("div", { className: "news" }, h("div", { className: "progress felt" }, drawShelf(setup), drawWays(setup)))));

/** @param {Setup} setup */
function drawMedals({ medals }) {
	const friends = medals.bronze;
	return Object.entries(medals).map(([medal, needed], i) => h("li", {},
		medalImage(medal, needed <= friends),
		h("strong", {}, h("bdi", {}, awardWords.medals[i + 1])),
		needed > friends
			? h("span", {}, bar(friends / needed), awardWords.left({ n: needed - friends }))
			: h("div", {}, h("button", { className: "act" }, awardWords.share))));
}

/** @param {{ item: Pictured, open: boolean }} tile */
function drawCollectible({ item, open }) {
	const content = [background(item, { open }), h("bdi", {}, item.name)];
	return h("li", { key: item.id }, open ? h("button", {}, content) : content);
}

/** Lays out a section of the Collection tab. @param {Setup} setup @param {"awards" | "teams"} current @param {Child} section */
function collection(setup, current, section) {
	const links = sections.filter(one => one !== "teams" || setup.teams.length > 0)
		.map(one => h("a", { ariaCurrent: one === current ? "page" : undefined }, companion.views[one]));
	const head = h("div", { className: "collection-head" }, h("h1", {}, companion.views.collection), h("div", { className: "sections" }, links));
	return layout(setup, "collection", [head, section]);
}

/** @type {Screen} */
function awards(setup, spotlight) {
	const earned = unlocked(setup);
	return collection(setup, "awards", h("section", { className: "awards" },
		h("ul", { className: "medals panel" }, drawMedals(setup)),
		h("h2", {}, awardWords.backgrounds, " ", h("small", {}, `${earned} / ${setup.collectibles.length}`)),
		h("ul", { className: "gallery felt" }, inView(setup.collectibles, { spotlight, rows: 1, earned }).map(drawCollectible))));
}

/** @param {{ item: Pictured, open: boolean }} tile */
const drawTeam = ({ item: team, open }) => h("li", { key: team.id, className: open ? "" : "locked" },
	h("button", {},
		pinImage({ team }),
		h("bdi", {}, team.name),
		h("small", {}, open ? friendWords.count({ n: 1 }) : friendWords.missing)));

/** @param {string} name @param {number} index */
const drawFriend = (name, index) => h("li", {}, h("button", {}, samplePin(index + 1), h("bdi", {}, name)));

/** @param {Setup} setup */
function friendsScreen(setup) {
	const friends = setup.medals.bronze;
	const layouts = Object.entries(friendWords.layouts).map(([value, text]) => h("button", { value, ariaPressed: String(value === "people") }, text));
	return layout(setup, "friends", h("section", { className: "collection" },
		h("div", { className: "title" }, h("h1", {}, companion.views.friends), h("p", {}, friendWords.count({ n: friends }))),
		h("div", { className: "switcher" }, layouts),
		h("ul", { className: "pinboard felt" }, words.friends.slice(0, friends).map(drawFriend))));
}

/** Without teams, the preview shows the friends instead. @type {Screen} */
function teams(setup, spotlight) {
	const all = setup.teams.length;
	if (!all) return friendsScreen(setup);
	const earned = teamsMet(setup);
	return collection(setup, "teams", h("section", { className: "team-pins" },
		h("p", { className: "status" }, friendWords.teamPins({ n: earned, all })),
		h("div", { className: "album-progress" }, bar(earned / all)),
		h("ul", { className: "pinboard felt" }, inView(setup.teams, { spotlight, rows: 3, earned }).map(drawTeam))));
}

export const screens = { join, home, awards, teams };
