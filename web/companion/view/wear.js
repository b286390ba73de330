/** Wear my pin: pictures with the wearer's pin, name, medal and badge code, for a lock screen or a display badge. */

import { Refused } from "../../lib/api.js";
import { badgeLink } from "../../lib/badge.js";
import { brand, collectible } from "../../lib/brand.js";
import { button, withAction } from "../../lib/ui/action.js";
import { h } from "../../lib/ui/draw.js";
import { bind } from "../../lib/ui/edits.js";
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
import { describe } from "./screen.js";
import { isLoading } from "./subpage.js";
import { drawLockScreen, drawRoundCode, drawRoundPin } from "./wear-colour.js";
import { drawLargePaper, drawSmallPaper } from "./wear-paper.js";
import { ownCopy, shownPin } from "./wearing.js";

/**
 * @import { Visit } from "../model/visit.js"
 * @import { Outfit } from "./wear-code.js"
 * @typedef {keyof typeof words.displays} Display
 */
/**
 * @typedef {object} Format
 * @property {keyof typeof words.pictures} id
 * @property {Display} display
 * @property {string} ending
 * @property {(outfit: Outfit) => Promise<HTMLCanvasElement>} paint
 * @property {boolean} [needsCode]
 */

const { problems } = companionWords;

/** @type {Display[]} */
const displays = ["phone", "round", "paper"];
/** @type {Format[]} */
const formats = [
	{ id: "lock", display: "phone", ending: "lock-screen.jpg", paint: drawLockScreen },
	{ id: "roundPin", display: "round", ending: "round-1.png", paint: drawRoundPin },
	{ id: "roundCode", display: "round", ending: "round-2.png", paint: drawRoundCode, needsCode: true },
	{ id: "smallPaper", display: "paper", ending: "e-paper-296x128.png", paint: drawSmallPaper },
	{ id: "largePaper", display: "paper", ending: "e-paper-400x300.png", paint: drawLargePaper },
];

export const wearLink = () => h("a", { href: "#wear", className: "button" }, words.title);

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
	const pin = shownPin(visit);
	const medal = bestMedal(visit);
	const badge = wornBadge(visit);
	return {
		event: eventName(visit), logo: brand.logo, logoHasName: brand.logoHasName, name: named ? visit.sharedCard.name : "",
		pin, serial: ownCopy(visit)?.serial ?? "",
		motif: pin.edition ? brand.editions?.[pin.edition] : collectible(pin.design?.background)?.picture,
		medal, medalName: medal ? awardWords.medals[medal] : "",
		link: badge ? badgeLink(badge) : "", caption: words.scanMe,
	};
}

/** Says why the code was not created. @param {Visit} visit @param {unknown} error */
function creationProblem({ app }, error) {
	if (!(error instanceof Refused)) return describe(error);
	if (error.reason === "SESSION_ENDED") return ""; // has its own screen
	if (error.reason === "TOO_MANY_BADGES") return words.tooMany;
	return app.online ? words.notCreated : words.offline;
}

/** Explains the code, or why the pictures have none, and offers to create it. @param {Visit} visit */
const codeNotice = visit => withAction(action => {
	const { error } = action;
	const reason = whyNoCode(visit);
	const canAdd = !reason && !wornBadge(visit);
	return h("div", { className: "code-notice" },
		h("p", { role: "status" }, reason || (canAdd ? words.noCode : words.isPublic)),
		canAdd && button(words.addCode, { action, className: "act", subject: "new badge", run: () => createBadge(visit) }),
		h("p", { className: "error", role: "alert" }, canAdd && !!error && creationProblem(visit, error)));
});

/** @param {Format} format @param {Outfit} outfit */
function altText({ id, needsCode }, { link, name, medalName, serial }) {
	const code = link && id !== "roundPin" ? words.code : "";
	const parts = needsCode ? [words.code, name] : [words.pin, serial, name, medalName, code];
	return new Intl.ListFormat(lang).format(parts.filter(Boolean));
}

/** @param {Format} format @param {() => Outfit} summarise */
function formatPanel(format, summarise) {
	const { id, display, ending, paint, needsCode } = format;
	const label = words.pictures[id];
	const isAvailable = () => !needsCode || !!summarise().link;
	const picture = savablePicture({
		ending,
		summarise,
		paint,
		alt: outfit => altText(format, outfit),
		placeholder: words.drawing,
		labels: { share: words.share({ picture: label }), save: words.save({ picture: label }) },
	});
	const draw = () => h("div", { className: id, hidden: !isAvailable() },
		h("h2", { className: id === "lock" ? "unseen" : "" }, label),
		picture.draw());
	return { display, picture, isAvailable, draw };
}

/** @param {Visit} visit @returns {import("./screen.js").View} */
export function wearPin(visit) {
	let named = true;
	let chosen = displays[0];
	const panels = formats.map(format => formatPanel(format, () => outfitOf(visit, named)));

	function update() {
		if (isLoading(visit)) return; // the badges are not known yet
		for (const panel of panels) {
			if (panel.display === chosen && panel.isAvailable()) panel.picture.update();
		}
	}

	/** @param {boolean} checked */
	function setNamed(checked) {
		named = checked;
		update();
	}

	/** @param {Display} display */
	function choose(display) {
		chosen = display;
		update();
	}

	/** @param {Display} display */
	const drawTab = display => button(words.displays[display], { ariaPressed: String(display === chosen), run: () => choose(display) });

	/** @param {Display} display */
	const drawPictures = display => h("div", { className: `pictures ${display}`, hidden: display !== chosen },
		panels.map(panel => panel.display === display && panel.draw()));

	function drawContent() {
		const badge = wornBadge(visit);
		return h("div", {},
			codeNotice(visit),
			h("div", { className: "switcher" }, displays.map(drawTab)),
			displays.map(drawPictures),
			visit.sharedCard.name
				? h("label", {}, h("input", { type: "checkbox", ...bind(named, setNamed) }), recapWords.named)
				: h("small", {}, words.noName),
			h("small", {}, words.help[chosen]),
			h("small", {}, recapWords.hold),
			h("small", {}, badge && words.source({ badge: badgeName(badge) })));
	}

	return {
		title: words.title,
		draw: () => h("section", { className: "wear" }, h("h1", {}, words.title), !isLoading(visit) && drawContent()),
		open(signal) {
			for (const { picture } of panels) signal.addEventListener("abort", picture.close);
		},
		update,
	};
}
