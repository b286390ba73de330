/** The screens of the phone preview. They have the markup of the companion's views, for an attendee who has just won the bronze medal. */

import { explained } from "../../companion/view/explained.js";
import { arrange, bar, fill, make } from "../../lib/dom.js";
import { enamelMedal, enamelPin } from "../../lib/enamel.js";
import { picture } from "../../lib/face.js";
import { MEDAL_IDS } from "../../lib/medals.js";
import { qrCode } from "../../lib/qr.js";
import awardWords from "../../words/awards.js";
import companion from "../../words/companion.js";
import designWords from "../../words/design.js";
import friendWords from "../../words/friends.js";
import meetingWords from "../../words/meeting.js";
import words from "../../words/board/preview.js";

/**
 * @typedef {{ id: string, name: string, picture?: string }} Pictured a collectible or a team
 * @typedef {object} Setup
 * @property {string} name
 * @property {string} logo its URL, or ""
 * @property {boolean} logoHasName
 * @property {number[]} medals the friends that bronze, silver and gold need
 * @property {number} friendsPerCollectible
 * @property {number} starterCollectibles
 * @property {Pictured[]} collectibles
 * @property {Pictured[]} teams
 * @typedef {(body: HTMLElement) => (setup: Setup, spotlight: string) => void} Screen fills the body, and returns the function that updates it
 */

const shelfLength = 5, columns = 3;

/** Pin 0 is the attendee's own. The seed 1 is skipped, because its pin has the same motif. */
const samplePin = (/** @type {number} */ n) => enamelPin({ wearer: `preview ${n && n + 1}` });
const unlocked = (/** @type {Setup} */ setup) =>
	Math.min(setup.starterCollectibles + Math.floor(setup.medals[0] / setup.friendsPerCollectible), setup.collectibles.length);
const teamsMet = (/** @type {Setup} */ setup) => Math.min(Math.ceil(setup.teams.length * 2 / 3), setup.medals[0]);

/** The phone does not scroll, so a list starts at the row before the spotlight if that would be out of view. @param {Pictured[]} all @param {string} spotlight @param {number} rows in view */
function inView(all, spotlight, rows) {
	const row = Math.floor(all.findIndex(({ id }) => id === spotlight) / columns), from = row < rows ? 0 : (row - 1) * columns;
	return all.slice(from, from + (rows + 1) * columns).map((one, i) => ({ one, index: from + i }));
}

/** @param {Pictured} collectible @param {boolean} open */
function background({ id, name, picture: src }, open) {
	const made = /** @type {HTMLElement & { image?: HTMLImageElement, redraw: () => void }} */ (picture("pinfold-background", { sport: id, name, ...!open && { locked: "" } }));
	if (src) {
		const image = make("img", { src, onload: () => Object.assign(made, { image }).redraw() });
	}
	return made;
}

/**
 * Lays out a screen below the event's name.
 * @param {HTMLElement} body @param {"" | "tap" | "friends" | "awards"} tab "" hides the navigation @param {HTMLElement} section
 * @param {(setup: Setup, spotlight: string) => void} update
 * @returns {ReturnType<Screen>}
 */
function layout(body, tab, section, update) {
	const heading = make("p", { className: "brand" }), tabs = /** @type {const} */ (["tap", "friends", "awards", "me"]);
	const links = tabs.map(name => make("a", { href: `#${name}`, ariaCurrent: name === tab ? "page" : null }, companion.views[name]));
	body.replaceChildren(heading, make("header", { hidden: !tab }, make("nav", {}, ...links)), make("main", {}, section));
	return (setup, spotlight) => {
		const { name, logo: src } = setup, alone = !!src && setup.logoHasName;
		fill(heading, [name, src, alone], () => [...src ? [make("img", { src, alt: alone ? name : "" })] : [], make("bdi", { hidden: alone }, name)]);
		update(setup, spotlight);
	};
}

/** @type {Screen} */
function join(body) {
	const text = companion.redeem.CODE_KIND_JOIN, trio = document.createElement("pinfold-trio");
	trio.append(samplePin(1), samplePin(0), samplePin(2));
	return layout(body, "", make("section", { className: "welcome" }, trio, make("h1", {}, companion.hello({ name: words.firstName })), make("p", {}, text.about),
		make("small", {}, companion.deskFinds), make("button", { className: "act" }, text.action), explained(companion.goodToKnow)), () => {});
}

/** The next collectible and the next medal. @param {Setup} setup */
function ways(setup) {
	const [friends, silver] = setup.medals, next = setup.collectibles[unlocked(setup)], step = setup.friendsPerCollectible;
	/** @param {HTMLElement} shown @param {string} what @param {number} more @param {number} of */
	const way = (shown, what, more, of) => make("li", {}, shown, companion.next({ n: more, what }), bar((of - more) / of));
	return [
		...next ? [way(background(next, true), next.name, step - friends % step, step)] : [],
		...silver > friends ? [way(enamelMedal("silver"), awardWords.medals[2], silver - friends, silver)] : [],
	];
}

/** @type {Screen} */
function home(body) {
	const shelf = make("div", { className: "shelf" }), next = make("ul", { className: "ways" });
	const pass = make("div", { className: "pass" }, make("p", { className: "owner" }, words.fullName),
		make("div", { className: "my-pin" }, make("span", { className: "own-pin" }, samplePin(0)), make("span", {}, designWords.editPin)),
		make("div", { className: "frame" }, qrCode(location.origin, companion.myQR)));
	const offer = make("div", { className: "offer" }, pass, make("p", { className: "hint" }, companion.scanMe),
		make("menu", {}, make("a", { href: "#scan", className: "act" }, meetingWords.scan), make("button", { role: "switch" }, meetingWords.groupMode)));
	return layout(body, "tap", make("section", { className: "tap" }, offer, make("div", { className: "news" }, make("div", { className: "progress felt" }, shelf, next))), setup => {
		const [friends] = setup.medals, teams = setup.teams.length ? meetingWords.teamCount({ n: teamsMet(setup), all: setup.teams.length }) : "";
		fill(shelf, [friends, teams], () => [make("data", {}, meetingWords.pins({ n: friends })), make("small", {}, teams),
			make("span", { className: "slots" }, ...Array.from({ length: shelfLength }, (_, i) => i < friends ? samplePin(i + 1) : make("i")))]);
		fill(next, [setup.medals, setup.friendsPerCollectible, setup.collectibles[unlocked(setup)]], () => ways(setup));
	});
}

/** @type {Screen} */
function awards(body) {
	const medals = make("ul", { className: "medals panel" }), gallery = make("ul", { className: "gallery felt" }), collected = make("small");
	const section = make("section", { className: "awards" }, make("h1", {}, companion.views.awards), medals, make("h2", {}, awardWords.backgrounds, " ", collected), gallery);
	return layout(body, "awards", section, (setup, spotlight) => {
		const [friends] = setup.medals;
		arrange(medals, setup.medals.map((needed, i) => [`${i} ${needed} ${friends}`, () => {
			const left = needed - friends;
			return make("li", {}, enamelMedal(MEDAL_IDS[i + 1], left <= 0), make("strong", {}, make("bdi", {}, awardWords.medals[i + 1])), left > 0
				? make("span", {}, bar(friends / needed), awardWords.left({ n: left })) : make("div", {}, make("button", { className: "act" }, awardWords.share)));
		}]));
		collected.textContent = `${unlocked(setup)} / ${setup.collectibles.length}`;
		arrange(gallery, inView(setup.collectibles, spotlight, 2).map(({ one, index }) => {
			const open = index < unlocked(setup) || one.id === spotlight;
			return [JSON.stringify([index, one, open]), () => {
				const parts = [background(one, open), make("bdi", {}, one.name)];
				return make("li", {}, ...open ? [make("button", {}, ...parts)] : parts);
			}];
		}));
	});
}

/** Without teams, the companion shows the friends' pins instead of an album. @type {Screen} */
function teams(body) {
	const status = make("p"), progress = make("div", { className: "album-progress" }), board = make("ul", { className: "pinboard felt" });
	const layouts = Object.entries(friendWords.layouts).map(([value, text]) => make("button", { value }, text));
	const section = make("section", { className: "collection" }, make("div", { className: "title" }, make("h1", {}, friendWords.myPins), status),
		make("div", { className: "switcher" }, ...layouts), progress, board);
	return layout(body, "friends", section, (setup, spotlight) => {
		const all = setup.teams.length, met = teamsMet(setup), [friends] = setup.medals;
		for (const one of layouts) [one.ariaPressed, one.hidden] = [String(one.value === (all ? "teams" : "people")), one.value === "teams" && !all];
		status.textContent = all ? friendWords.teamPins({ n: met, all }) : meetingWords.pins({ n: friends });
		fill(progress, [met, all], () => all ? [bar(met / all)] : []);
		if (!all) return arrange(board, words.friends.slice(0, friends).map((name, i) => [name, () => make("li", {}, make("button", {}, samplePin(i + 1), make("bdi", {}, name)))]));
		arrange(board, inView(setup.teams, spotlight, 3).map(({ one: team, index }) => {
			const open = index < met || team.id === spotlight;
			return [JSON.stringify([index, team, open]), () => make("li", { className: open ? "" : "locked" },
				make("button", {}, enamelPin({ team }), make("bdi", {}, team.name), make("small", {}, open ? friendWords.count({ n: 1 }) : friendWords.missing)))];
		}));
	});
}

export const screens = { join, home, awards, teams };
