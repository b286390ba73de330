/** Announces offers, completed trades and the pins of places, on any screen. */

import { make } from "../../lib/dom.js";
import words from "../../words/trading.js";
import { find, toast } from "./screen.js";
import { doneSentence, otherParty } from "./trade-offers.js";
import { friendName, naming } from "./trade-pin.js";
import { showVisit } from "./trade-reveal.js";

/** Returns a function to call after each render. @param {import("../model/visit.js").Visit} visit */
export function tradeNews(visit) {
	const { signs, store, trading, signal } = visit;
	/** The offers and trades that this page has announced. A stored offer was announced when it arrived. */
	let known = new Set(trading.received.map(({ id }) => `offer ${id}`)), waiting = false;
	addEventListener("close", () => store.notify(), { capture: true, signal }); // news waits for dialogs
	signs.run();

	/** If the Trade tab's cards are on screen, only screen readers need the message. @param {string} className @param {(Node | string)[]} parts */
	function announce(className, parts) {
		if (!document.querySelector(".trading:not([hidden])") || scrollY > 120) {
			const link = Object.assign(toast("#trade", make("span", {}, ...parts)), { className });
			return link.addEventListener("click", () => scrollTo(0, 0));
		}
		const message = make("span", { className: "unseen" }, ...parts);
		find("#met").replaceChildren(message);
		setTimeout(() => message.remove(), 5_000);
	}

	return () => {
		if (document.querySelector(".reveal[open], .connect:not([hidden])")) return;
		const outcome = store.state.editions && store.state.holdings && signs.outcomes.shift();
		if (outcome) return showVisit(visit, outcome);
		if (document.querySelector("dialog[open]")) return; // a toast would be behind it
		const { news, received } = trading;
		const trade = news.findLast(({ id }) => !known.has(`trade ${id}`)), offer = received.findLast(({ id }) => !known.has(`offer ${id}`));
		known = new Set([...news.map(({ id }) => `trade ${id}`), ...received.map(({ id }) => `offer ${id}`)]);
		if (offer) announce("trade-offered", naming(offer.wanted ? words.offerFrom : words.giftFrom, friendName(visit, offer.sender)));
		else if (trade) announce("trade-done", naming(doneSentence(visit, trade), friendName(visit, otherParty(visit, trade))));
		else if (signs.waiting && !waiting) announce("", [words.signWaits]);
		waiting = signs.waiting;
	};
}
