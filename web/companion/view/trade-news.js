/** Announces offers, completed trades and the pins of places, on any screen. */

import { h, redraw } from "../../lib/ui/draw.js";
import { pressEnded } from "../../lib/ui/press.js";
import words from "../../words/trading.js";
import { keyOf } from "../model/trading.js";
import { find, hasToast, showToast } from "./screen.js";
import { doneSentence, otherParty } from "./trade-offers.js";
import { friendName, naming, pinName } from "./trade-pin.js";
import { showVisit } from "./trade-reveal.js";

/**
 * @import { TradeOffer } from "../../lib/messages.js"
 * @import { Child } from "../../lib/ui/draw.js"
 */

/** The Pins section's cards are on screen until it is scrolled by this many pixels. */
const cardsHeight = 120;
const unseenMs = 5_000;

const offerKey = (/** @type {TradeOffer} */ offer) => `offer ${keyOf(offer)}`;
const tradeKey = (/** @type {TradeOffer} */ trade) => `trade ${keyOf(trade)}`;

/** Shows a link to the top of the Pins section. @param {Child} message @param {string} [className] */
function tradeToast(message, className) {
	const remove = showToast(h("a", { key: "#trade", href: "#trade", className, onclick }, h("span", {}, message)));
	function onclick() {
		remove();
		find("main").focus({ preventScroll: true });
		scrollTo(0, 0);
	}
}

/** Whether the visible part of the home screen shows this kind of news. A toast would cover the new friend's contact. @param {string} [className] */
function isOnHomeScreen(className) {
	if (!className) return false;
	const cards = document.querySelectorAll(className === "trade-done" ? ".meeting .trade-done" : ".offers-line, .meeting .trade-received");
	return Array.from(cards, card => card.getBoundingClientRect()).some(({ top, bottom }) => bottom > 0 && top < innerHeight - cardsHeight);
}

/** If the Pins section's cards are on screen, only screen readers need the message. @param {Child} message @param {string} [className] */
function announce(message, className) {
	const seesCards = document.querySelector(".trading:not([hidden])") && scrollY <= cardsHeight;
	if (seesCards || isOnHomeScreen(className)) showToast(h("span", { className: "unseen" }, message), unseenMs);
	else tradeToast(message, className);
}

/** Returns a function to call after each update. @param {import("../model/visit.js").Visit} visit */
export function tradeNews(visit) {
	const { signs, store, trading, signal } = visit;
	/** The offers and trades that this page has announced. A stored offer was announced when it arrived. */
	let known = new Set(trading.received.map(offerKey));
	let signWaited = false;
	addEventListener("close", () => setTimeout(() => store.notify()), { capture: true, signal }); // news waits until a dialog is removed
	signs.run();

	function announceNewest() {
		const { news, received } = trading;
		const trade = news.findLast(one => !known.has(tradeKey(one)));
		const offer = received.findLast(one => !known.has(offerKey(one)));
		known = new Set([...news.map(tradeKey), ...received.map(offerKey)]);
		if (offer) announce(naming(offer.wanted ? words.offerFrom : words.giftFrom, friendName(visit, offer.sender)), "trade-offered");
		else if (trade) announce(naming(doneSentence(visit, trade), friendName(visit, otherParty(visit, trade))), "trade-done");
		else if (signs.waiting && !signWaited) announce(words.signWaits);
		signWaited = signs.waiting;
	}

	return async () => {
		redraw();
		await pressEnded(); // the messages depend on what the redraw shows
		if (document.querySelector(".reveal[open], .connect:not([hidden])")) return;
		const outcome = store.state.editions && store.state.holdings && signs.outcomes.shift();
		if (outcome) return showVisit(visit, outcome);
		if (document.querySelector("dialog")) return; // a toast would be behind it
		announceNewest();
		const kept = !hasToast() && trading.takeEnded(); // it has no card, so it always needs a toast
		if (kept) tradeToast(naming(words.offerEnded, pinName(kept)), "trade-ended");
	};
}
