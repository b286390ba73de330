/** Announces offers, completed trades and the pins of places, on any screen. */

import { make } from "../../lib/dom.js";
import words from "../../words/trading.js";
import { keyOf } from "../model/trading.js";
import { find, toast } from "./screen.js";
import { doneSentence, otherParty } from "./trade-offers.js";
import { friendName, naming, pinName } from "./trade-pin.js";
import { showVisit } from "./trade-reveal.js";

/** Returns a function to call after each render. @param {import("../model/visit.js").Visit} visit */
export function tradeNews(visit) {
	const { signs, store, trading, signal } = visit;
	/** The offers and trades that this page has announced. A stored offer was announced when it arrived. */
	let known = new Set(trading.received.map(one => `offer ${keyOf(one)}`)), waiting = false;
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
		const trade = news.findLast(one => !known.has(`trade ${keyOf(one)}`)), offer = received.findLast(one => !known.has(`offer ${keyOf(one)}`));
		known = new Set([...news.map(one => `trade ${keyOf(one)}`), ...received.map(one => `offer ${keyOf(one)}`)]);
		if (offer) announce("trade-offered", naming(offer.wanted ? words.offerFrom : words.giftFrom, friendName(visit, offer.sender)));
		else if (trade) announce("trade-done", naming(doneSentence(visit, trade), friendName(visit, otherParty(visit, trade))));
		else if (signs.waiting && !waiting) announce("", [words.signWaits]);
		waiting = signs.waiting;
		const kept = !document.querySelector("#met > *") && trading.takeEnded(); // it has no card, so it always needs a toast
		if (kept) toast("#trade", make("span", {}, ...naming(words.offerEnded, pinName(kept)))).className = "trade-ended";
	};
}
