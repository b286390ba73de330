/** Trading on the home screen: the next step with a new friend, and the offers that wait for an answer. */

import { focus, h } from "../../lib/ui/draw.js";
import words from "../../words/trading.js";
import { openSheet } from "./sheet.js";
import { doneCard, offerCard, tradeCards } from "./trade-offers.js";
import { friendName, naming, pinPicture } from "./trade-pin.js";
import { openPack, packPicture } from "./trade-reveal.js";

/** @import { Visit } from "../model/visit.js" */

/** The trade is at the end of the friend's card, which a small screen cuts off. */
const tradeSelector = ".meeting .trade-cards";
const scrollToTrade = () => document.querySelector(tradeSelector)?.scrollIntoView({ block: "nearest" });

function goToTrade() {
	focus(tradeSelector, { preventScroll: true });
	scrollToTrade();
}

/** A button that opens a pack, or else leads to the trade. Its line has a fixed height, so the contact never moves. @param {Visit} visit */
export function nextStep(visit) {
	const { trading } = visit;
	if (trading.barred) return undefined;
	const step = trading.packs > 0
		? { className: "open-pack", label: [packPicture(), words.open], onclick: () => openPack(visit).then(scrollToTrade) }
		: trading.owned.length > 0 && { className: "to-trade", label: words.tradeNow, onclick: goToTrade };
	return h("div", { className: "next-step" },
		step && h("button", { type: "button", className: step.className, onclick: step.onclick }, h("span", {}, step.label)),
		trading.earnedPack && h("b", {}, words.earned));
}

/** Lists the received offers and the trades that result, until none is left. Closing it dismisses those trades. @param {Visit} visit */
function openOffers(visit) {
	const { app, trading } = visit;
	const earlier = trading.news.map(({ id }) => id);
	const accepted = () => trading.news.filter(({ id, recipient }) => recipient === app.wearer && !earlier.includes(id));

	/** @param {HTMLElement} _ @param {AbortSignal} removed */
	const onmount = (_, removed) => removed.addEventListener("abort", () => trading.dismiss(accepted()), { signal: visit.signal });

	openSheet(visit, () => {
		const cards = [...accepted().map(trade => doneCard(visit, trade)), ...trading.received.map(offer => offerCard(visit, offer))];
		if (!cards.length) return undefined;
		return { name: words.offersTitle, content: [h("h2", { className: "offers-title" }, words.offersTitle), tradeCards({ visit, cards, onmount })] };
	});
}

/** One line for all received offers, or undefined if there is none. @param {Visit} visit */
export function offersLine(visit) {
	const { received, entries } = visit.trading;
	const newest = received.at(-1);
	if (!newest) return undefined;
	const entry = entries.get(newest.copy?.edition ?? 0);
	const sentence = newest.wanted ? words.offerFrom : words.giftFrom;
	return h("button", { type: "button", className: "offers-line", onclick: () => openOffers(visit) },
		entry && pinPicture(entry),
		h("strong", {}, received.length > 1 ? words.offers({ n: received.length }) : naming(sentence, friendName(visit, newest.sender))),
		h("b", {}, words.view));
}
