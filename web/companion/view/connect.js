/** The screen that a scanned QR code or badge opens. Nothing is signed before the person presses Connect. */

import { button } from "../../lib/ui/action.js";
import { focusIfLost, h } from "../../lib/ui/draw.js";
import badgeWords from "../../words/badge.js";
import companionWords from "../../words/companion.js";
import meetingWords from "../../words/meeting.js";
import waitingWords from "../../words/waiting.js";
import { hasOffer, isBadge, offerFragment, takeOffer } from "../model/address.js";
import { ownBadges } from "../model/badges.js";
import { Lookup } from "../model/lookup.js";
import { badgePicture } from "./badges.js";
import { reportButton } from "./complaint.js";
import { friendCard } from "./person.js";
import { whyNoTaps } from "./schedule.js";
import { actionButton } from "./screen.js";
import { addPhonePin } from "./tap.js";
import { ownPin } from "./wearing.js";

/**
 * @import { Child } from "../../lib/ui/draw.js"
 * @import { Visit } from "../model/visit.js"
 */
/**
 * @typedef {object} Obstacle why Connect cannot work
 * @property {string} title
 * @property {Child} [picture]
 * @property {string} [text]
 * @property {Child[]} [instead] what the screen offers. The default is a link to the home screen
 */

const words = { ...companionWords, ...meetingWords, ...badgeWords, ...waitingWords };

/** @param {string} href @param {string} text */
const linkTo = (href, text) => h("a", { key: href, href, className: "back" }, h("bdi", {}, text));
const homeLink = () => linkTo("#tap", words.showMyQR);
const notNowLink = () => linkTo("#tap", words.notNow);

/** Opens the next scan, or else the home screen. @param {Lookup} lookup */
const leave = ({ following: [next] }) => location.replace(next ? offerFragment(next) : "#tap");

/** @param {Lookup} lookup */
function claimButton(lookup) {
	async function run() {
		await lookup.claim();
		focusIfLost(".connect h1");
	}
	return actionButton(words.badge.claim, { key: lookup.id, className: "act", subject: lookup.id, run });
}

/** @param {Visit} visit @param {Lookup} lookup @returns {Obstacle | undefined} */
function badgeObstacle(visit, lookup) {
	const { badge, preview, refusal } = lookup;
	const texts = words.badge;
	const manageLink = linkTo("#me/badge", texts.title);
	if (!badge) return { title: texts.damaged, picture: badgePicture("void") };
	if (refusal === "UNKNOWN_BADGE") return { title: texts.unknown, picture: badgePicture("void"), text: texts.unknownMeans };
	if (preview.relation === "RELATION_SELF" || ownBadges(visit).some(({ id }) => id === badge)) {
		return { title: texts.own, picture: badgePicture(), text: texts.ownMeans, instead: [manageLink, homeLink()] };
	}
	if (refusal === "BADGE_TAKEN") return { title: texts.taken, picture: badgePicture("void") };
	if (refusal === "TOO_MANY_BADGES") return { title: texts.tooMany, picture: badgePicture("blank"), instead: [manageLink] };
	if (preview.state === "BADGE_STATE_BLANK") {
		return { title: texts.blank, picture: badgePicture("blank"), text: texts.blankMeans, instead: [claimButton(lookup), notNowLink()] };
	}
	const checking = visit.taps && !preview.state && refusal === undefined;
	return checking ? { title: texts.checking, picture: badgePicture(), instead: [notNowLink()] } : undefined;
}

/** @param {Visit} visit @param {Lookup} lookup @returns {Obstacle | undefined} */
function tapObstacle(visit, { offer, preview: { relation, name }, refusal }) {
	if (!visit.taps) return { title: words.connectTitle, instead: [addPhonePin(visit)] };
	if (offer?.pin === visit.taps.pin || relation === "RELATION_SELF") return { title: words.ownOffer };
	const noTaps = whyNoTaps(visit) || { QR_TAPS_OFF: words.problems.QR_TAPS_OFF, CLOSED: words.closed }[refusal ?? ""];
	if (noTaps) return { title: noTaps };
	if (relation === "RELATION_FRIEND") return { title: words.alreadyFriends, instead: [linkTo("#friends", name || words.views.friends)] };
	if (relation === "RELATION_BLOCKED") return { title: words.youBlocked, instead: [linkTo("#me/people", words.blocked)] };
	return refusal === "UNKNOWN_PEER" ? { title: words.problems.UNKNOWN_PEER } : undefined;
}

/** @param {Visit} visit @param {Lookup} lookup @returns {Obstacle | undefined} */
function findObstacle(visit, lookup) {
	const { friend, link, offer } = lookup;
	if (friend && visit.store.restriction !== "suspended") {
		return { title: words.alreadyFriends, instead: [friendCard(visit, friend), homeLink()] };
	}
	if (isBadge(link)) return badgeObstacle(visit, lookup) ?? tapObstacle(visit, lookup);
	return offer ? tapObstacle(visit, lookup) : { title: words.damagedOffer };
}

/** Why a badge's request cannot be sent at once, or "". @param {Lookup} lookup */
function whyLater({ badge, preview, refusal }) {
	if (!badge || preview.state === "BADGE_STATE_READY") return "";
	if (preview.state) return words.badge.notJoined;
	return refusal === "RATE_LIMITED" ? words.badge.limited : words.badge.unchecked;
}

/** Says what a new friend will see of the wearer's card. @param {Visit} visit */
function sharedText({ sharedCard: card, store }) {
	const shared = [card.name, card.organisation, ...card.handles.map(handle => handle.text), card.note && "…"].filter(Boolean);
	if (shared.length > 0) return words.youShare({ details: shared.map(text => `\u2068${text}\u2069`).join(" · ") });
	return store.state.card ? words.youShareNoContact : "";
}

/** Skipping a scan discards it. @param {Lookup} lookup */
function nextButton(lookup) {
	const n = lookup.following.length;
	return n > 0 && button(words.awaited.nextScan({ n }), { className: "next", subject: lookup.id, run: () => leave(lookup) });
}

/**
 * Connect opens the home screen once the friend has arrived, or with the waiting person if that takes long.
 * Leaving at once would delay the tap, because drawing the home screen blocks the page.
 * @param {Lookup} lookup
 */
function connectButton(lookup) {
	const { id, preview } = lookup;
	async function run() {
		const { hash } = location;
		if (!hasOffer()) return; // the button stays on screen for a moment after the page has left
		await lookup.connect(preview);
		if (location.hash === hash) leave(lookup);
	}
	return actionButton(words.connect, { key: id, className: "act", subject: id, run });
}

/** @param {Visit} visit @param {Lookup} lookup */
function drawRequest(visit, lookup) {
	const { offer, badge, refusal, preview: { relation, wearer, organisation } } = lookup;
	const pending = visit.app.online && !relation && refusal === undefined;
	const name = pending ? "" : lookup.name;
	const stranger = badge ? words.badge.owner : words.scannedPerson;
	const reported = { wearer: wearer || undefined, pin: offer?.pin, card: { name, organisation } };
	return [
		h("div", { className: "trade" }, ownPin(visit), h("i")),
		h("h1", {}, words.connectTitle),
		h("p", { className: "who", role: "status" },
			h("strong", { dir: "auto" }, name),
			h("span", { dir: "auto" }, organisation || (name || pending ? "" : stranger))),
		h("p", { className: "shares" }, sharedText(visit)),
		connectButton(lookup),
		h("p", { className: "status" }, whyLater(lookup)),
		h("small", {}, words.connectMeans),
		nextButton(lookup),
		notNowLink(),
		(!badge || wearer) && reportButton(visit, reported, { blocked: () => leave(lookup) }),
	];
}

/** @param {Obstacle} obstacle @param {Lookup} lookup */
const drawObstacle = ({ picture, title, text, instead = [homeLink()] }, lookup) => [
	picture,
	h("h1", { tabIndex: -1 }, title),
	text && h("p", {}, text),
	instead,
	nextButton(lookup),
];

/** @param {Visit} visit @param {Lookup} lookup */
function drawLookup(visit, lookup) {
	const obstacle = findObstacle(visit, lookup);
	return [obstacle && drawObstacle(obstacle, lookup), !obstacle && drawRequest(visit, lookup)];
}

/** @param {Visit} visit @returns {import("./screen.js").View} */
export function connect(visit) {
	/** @type {Lookup | undefined} */
	let lookup;
	return {
		draw: () => h("section", { className: "connect", ariaLive: "polite" }, lookup && drawLookup(visit, lookup)),
		open(signal) {
			lookup = new Lookup(visit, takeOffer(), signal);
		},
	};
}
