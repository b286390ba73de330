/** Wear my pin: pictures with the wearer's pin, name, medal and badge code, for a lock screen or a display badge. */

import { Refused } from "../../lib/api.js";
import { badgeLink } from "../../lib/badge.js";
import { brand, collectible } from "../../lib/brand.js";
import { button, make } from "../../lib/dom.js";
import { lang } from "../../lib/words.js";
import awardWords from "../../words/awards.js";
import companionWords from "../../words/companion.js";
import recapWords from "../../words/recap.js";
import words from "../../words/wear.js";
import { createBadge, ownBadges } from "../model/badges.js";
import { badgeName } from "./badges.js";
import { savablePicture } from "./picture.js";
import { bestMedal, eventName } from "./recap-summary.js";
import { untilClosingMs } from "./schedule.js";
import { setText } from "./screen.js";
import { drawLockScreen, drawRoundCode, drawRoundPin } from "./wear-colour.js";
import { drawLargePaper, drawSmallPaper } from "./wear-paper.js";
import { wornDesign } from "./wearing.js";

/**
 * @import { Visit } from "../model/visit.js"
 * @import { Outfit } from "./wear-code.js"
 * @typedef {{ id: keyof typeof words.pictures, ending: string, draw: (outfit: Outfit) => Promise<HTMLCanvasElement>, needsCode?: boolean }} Format
 */

const { problems } = companionWords, { named: showName, hold } = recapWords;

/** The pictures for each kind of display. @type {[keyof typeof words.displays, Format[]][]} */
const displays = [
	["phone", [{ id: "lock", ending: "lock-screen.jpg", draw: drawLockScreen }]],
	["round", [{ id: "roundPin", ending: "round-1.png", draw: drawRoundPin }, { id: "roundCode", ending: "round-2.png", draw: drawRoundCode, needsCode: true }]],
	["paper", [{ id: "smallPaper", ending: "e-paper-296x128.png", draw: drawSmallPaper }, { id: "largePaper", ending: "e-paper-400x300.png", draw: drawLargePaper }]],
];

export const wearLink = () => make("a", { href: "#wear", className: "button" }, words.title);

/** Says why nobody could use the wearer's badge, or returns "". A badge is useful before the event opens. @param {Visit} visit */
function whyNoCode(visit) {
	const { games } = visit.store.state;
	if (games?.finished || untilClosingMs(visit) <= 0) return words.ended;
	if (visit.store.restriction === "suspended") return problems.SUSPENDED;
	if (games && !games.qrTaps) return problems.QR_TAPS_OFF;
	return visit.taps || ownBadges(visit).length > 0 ? "" : words.needsPhonePin;
}

/** The oldest badge, so that adding one does not change the pictures. @param {Visit} visit @returns {string | undefined} */
const wornBadge = visit => whyNoCode(visit) ? undefined : ownBadges(visit)[0]?.id;

/** @param {Visit} visit @param {boolean} named @returns {Outfit} */
function outfitOf(visit, named) {
	const design = wornDesign(visit), medal = bestMedal(visit), badge = wornBadge(visit);
	return {
		event: eventName(visit), logo: brand.logo, logoHasName: brand.logoHasName, name: named ? visit.sharedCard.name : "",
		pin: { design, wearer: visit.app.wearer ?? "" }, motif: collectible(design?.background)?.picture,
		medal, medalName: medal ? awardWords.medals[medal] : "",
		link: badge ? badgeLink(badge) : "", caption: words.scanMe,
	};
}

/** Explains the code, or why the pictures have none, and offers to create it. @param {Visit} visit */
function codeNotice(visit) {
	const text = make("p", { role: "status" }), failure = make("p", { className: "error", role: "alert" });
	const add = button(words.addCode, async () => {
		setText(failure, "");
		try {
			await createBadge(visit);
		} catch (error) {
			if (!(error instanceof Refused) || error.reason === "SESSION_ENDED") throw error;
			setText(failure, error.reason === "TOO_MANY_BADGES" ? words.tooMany : visit.app.online ? words.notCreated : words.offline);
		}
	}, { className: "act" });
	return {
		element: make("div", { className: "code-notice" }, text, add, failure),
		render() {
			const reason = whyNoCode(visit);
			add.hidden = !!reason || !!wornBadge(visit);
			if (add.hidden) setText(failure, "");
			setText(text, reason || (add.hidden ? words.isPublic : words.noCode));
		},
	};
}

/** @param {Format} format @param {() => Outfit} summarise */
function formatPanel({ id, ending, draw, needsCode }, summarise) {
	const label = words.pictures[id];
	const picture = savablePicture({
		ending, summarise, draw, placeholder: words.drawing, labels: { share: words.share({ picture: label }), save: words.save({ picture: label }) },
		alt: ({ link, name, medalName }) => new Intl.ListFormat(lang).format(
			(needsCode ? [words.code, name] : [words.pin, name, medalName, link && id !== "roundPin" ? words.code : ""]).filter(part => part)),
	});
	const element = make("div", { className: id }, make("h2", { className: id === "lock" ? "unseen" : "" }, label), picture.figure, picture.menu);
	return {
		element, close: picture.close,
		render() {
			element.hidden = !!needsCode && !summarise().link;
			if (!element.hidden) picture.render();
		},
	};
}

/** @param {Visit} visit @returns {import("./screen.js").View} */
export function wearPin(visit) {
	const named = make("input", { type: "checkbox", checked: true, onchange: render }), naming = make("label", {}, named, showName);
	const notice = codeNotice(visit), noName = make("small", {}, words.noName), help = make("small"), source = make("small");
	let chosen = displays[0][0];
	const groups = displays.map(([display, formats]) => {
		const panels = formats.map(format => formatPanel(format, () => outfitOf(visit, named.checked)));
		const tab = button(words.displays[display], () => {
			chosen = display;
			render();
		});
		return { display, panels, tab, element: make("div", { className: `pictures ${display}` }, ...panels.map(panel => panel.element)) };
	});
	const content = make("div", { hidden: true }, notice.element, make("div", { className: "switcher" }, ...groups.map(group => group.tab)),
		...groups.map(group => group.element), naming, noName, help, make("small", {}, hold), source);

	/** @returns {void} */
	function render() {
		content.hidden = !visit.store.state.position && visit.app.online; // the badges are not known yet
		if (content.hidden) return;
		const badge = wornBadge(visit);
		notice.render();
		naming.hidden = !visit.sharedCard.name;
		noName.hidden = !naming.hidden;
		setText(help, words.help[chosen]);
		setText(source, badge ? words.source({ badge: badgeName(badge) }) : "");
		for (const { display, panels, tab, element } of groups) {
			[tab.ariaPressed, element.hidden] = [String(display === chosen), display !== chosen];
			if (display === chosen) for (const panel of panels) panel.render();
		}
	}

	return {
		title: words.title,
		element: make("section", { className: "wear" }, make("h1", {}, words.title), content),
		render,
		open(signal) {
			for (const panel of groups.flatMap(group => group.panels)) signal.addEventListener("abort", panel.close);
		},
	};
}
