/** The Trade tab: news and offers, the packs, a suggested swap and the album. */

import { button, fill, make } from "../../lib/dom.js";
import words from "../../words/trading.js";
import { bestSwap } from "../model/editions.js";
import { setText } from "./screen.js";
import { tradingAlbum } from "./trade-album.js";
import { freeFriends, tradeCards } from "./trade-offers.js";
import { openPack, packPicture } from "./trade-reveal.js";

/** @import { Visit } from "../model/visit.js" */

/** The title of the packs' panel, and the line that says when the next pack comes. @param {Visit} visit */
function packTexts({ store, trading }) {
	const { packs: waiting = 0, packsLeftToday = 0 } = store.state.holdings ?? {}, { packs } = trading;
	if (packs) return [words.packs({ n: packs }), waiting >= (store.state.editions?.waitingPacks ?? 0) ? words.full : words.earn];
	if (waiting) return [words.packsWait({ n: waiting }), trading.hasSeries ? words.refusals.DAILY_LIMIT : words.refusals.NO_EDITIONS];
	return [words.noPacks, packsLeftToday ? words.earn : words.earnForTomorrow];
}

/** @param {Visit} visit @returns {import("./screen.js").View} */
export function trade(visit) {
	const { app, signs, store, trading } = visit, urgent = tradeCards(visit), others = tradeCards(visit), album = tradingAlbum(visit);
	const packs = make("div", { className: "packs panel", hidden: true }), status = make("p", { className: "status", role: "status" });
	/** The completed trades that the tab has shown. Leaving the tab dismisses them. @type {import("../../lib/messages.js").TradeOffer[]} */
	let shown = [];
	let opened = false;

	/** The best swap with the first friend for whom there is one, unless the wearer has already asked for that pin. */
	function suggestion() {
		const asked = trading.offers.filter(offer => offer.sender === app.wearer).map(offer => offer.wanted);
		for (const spares of freeFriends(visit, trading.spares.get(""))) {
			const swap = bestSwap(trading.entries, { ...spares, has: spares.has.filter(id => !asked.includes(id)) });
			if (swap) return [others.suggestion(spares.wearer, swap)];
		}
		return [];
	}

	function render() {
		album.render();
		if (visit.finished) return;
		const { barred, received } = trading, texts = packTexts(visit), ready = trading.packs > 0;
		setText(status, signs.waiting ? words.signWaits : barred ? words.refusals[barred] : "");
		shown = trading.news;
		urgent.render([...shown.toReversed().map(urgent.done), ...received.map(urgent.open)]);
		others.render(barred ? [] : [...trading.offers.filter(offer => !received.includes(offer)).map(others.open), ...suggestion()]);
		packs.hidden = !!barred || !store.state.editions?.series.length;
		packs.classList.toggle("ready", ready);
		fill(packs, [texts, ready], () => [packPicture(), make("div", {}, make("h2", {}, texts[0]), make("small", {}, texts[1]),
			ready && button(words.open, () => openPack(visit), { className: "act" }))]);
		if (barred) return;
		trading.loadSpares("", opened);
		opened = false;
	}

	return {
		element: make("section", { className: "trading" }, make("h1", {}, words.title), status, urgent.element, packs, others.element, album.element),
		render,
		open(signal) {
			opened = true;
			signal.addEventListener("abort", () => { if (!visit.signal.aborted) trading.dismiss(shown.splice(0)); });
		},
	};
}
