/** The Pins section of Collection: news and offers, the packs, a suggested swap and the album. */

import { h } from "../../lib/ui/draw.js";
import words from "../../words/trading.js";
import { bestSwap } from "../model/editions.js";
import { tradingAlbum } from "./trade-album.js";
import { doneCard, freeFriends, offerCard, suggestionCard, tradeCards } from "./trade-offers.js";
import { drawPacks } from "./trade-packs.js";

/** @import { Visit } from "../model/visit.js" */

/** The completed trades, newest first, and the offers that wait for the wearer. @param {Visit} visit */
const urgentCards = visit => [
	...visit.trading.news.toReversed().map(done => doneCard(visit, done)),
	...visit.trading.received.map(offer => offerCard(visit, offer)),
];

/** The wearer's offers, and the best swap with the first friend who has a pin that the wearer has not asked for. @param {Visit} visit */
function otherCards(visit) {
	const { app, trading } = visit;
	const sent = trading.offers.filter(offer => offer.sender === app.wearer);
	const asked = sent.map(offer => offer.wanted);
	const cards = sent.map(offer => offerCard(visit, offer));
	for (const spares of freeFriends(visit, trading.spares)) {
		const swap = bestSwap(trading.entries, { ...spares, has: spares.has.filter(id => !asked.includes(id)) });
		if (swap) return [...cards, suggestionCard(visit, spares.wearer, { swap })];
	}
	return cards;
}

/** The parts above the album, which a keepsake lacks. @param {Visit} visit */
function drawActivity(visit) {
	const { signs, store, trading: { barred } } = visit;
	return [
		h("p", { className: "status", role: "status" }, signs.waiting ? words.signWaits : barred && words.refusals[barred]),
		tradeCards({ visit, cards: urgentCards(visit) }),
		!barred && !!store.state.editions?.series.length && drawPacks(visit),
		tradeCards({ visit, cards: barred ? [] : otherCards(visit) }),
	];
}

/** @param {Visit} visit @returns {import("./screen.js").View} */
export function trade(visit) {
	const { finished, trading } = visit;
	/** The completed trades that the tab has shown. Leaving the tab dismisses them. @type {import("../../lib/messages.js").TradeOffer[]} */
	let shown = [];

	function dismissShown() {
		if (!visit.signal.aborted) trading.dismiss(shown.splice(0));
	}

	return {
		draw: () => h("section", { className: "trading" }, !finished && drawActivity(visit), tradingAlbum(visit)),
		open(signal) {
			if (finished) return;
			trading.loadSpares({ opened: true });
			signal.addEventListener("abort", dismissShown);
		},
		update() {
			if (finished) return;
			shown = trading.news;
			trading.loadSpares();
		},
	};
}
