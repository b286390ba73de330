/** The album of trading pins, and the sheet that each of its pins opens. */

import { h } from "../../lib/ui/draw.js";
import { locale } from "../../lib/words.js";
import friendWords from "../../words/friends.js";
import recapWords from "../../words/recap.js";
import words from "../../words/trading.js";
import { closingDay } from "../model/calendar.js";
import { albumPages, bestSwap, isComplete, isOwned } from "../model/editions.js";
import { bar } from "./bar.js";
import { openSheet } from "./sheet.js";
import { certificateButtons } from "./trade-certificate.js";
import { copyChoices } from "./trade-choices.js";
import { doneCard, freeFriends, holderCard, offerCard, otherParty, suggestionCard, tradeCards } from "./trade-offers.js";
import { chip, daysText, friendOf, numberText, pageName, pinName, pinPicture } from "./trade-pin.js";
import { canTrade, poolText, scarcity, sourceText } from "./trade-supply.js";

/**
 * @import { TradeOffer } from "../../lib/messages.js"
 * @import { Entry, Page } from "../model/editions.js"
 * @import { Visit } from "../model/visit.js"
 */

/** How many friends with a spare a pin's sheet lists. */
const friendsShown = 10;

/** The friends who have a spare of a missing pin. @param {Visit} visit @param {Entry} entry */
function holdersOf(visit, entry) {
	if (!canTrade(visit) || isOwned(entry)) return [];
	return visit.trading.spares.filter(({ has, wearer }) => has.includes(entry.id) && friendOf(visit, wearer));
}

/** The days of a place or a series, without a last day that is after the closing. @param {Visit} visit @param {{ firstDay: string, lastDay: string }} days */
const openDays = ({ store }, { firstDay, lastDay }) => daysText({ firstDay, lastDay: lastDay > closingDay(store.state) ? "" : lastDay });

/** Says how to get a missing pin, or how to give an owned one. @param {Visit} visit @param {Entry} entry */
function advice(visit, entry) {
	if (!canTrade(visit)) return "";
	if (isOwned(entry)) return words.howToGive;
	return sourceText(visit, entry);
}

/** @param {Visit} visit @param {Entry} entry */
function drawPortrait(visit, entry) {
	const { limit, numbers, series } = entry;
	const facts = [pageName(series), !series && openDays(visit, entry), limit > 0 && scarcity(visit, entry)];
	return h("div", { className: isOwned(entry) ? "portrait" : "portrait locked" },
		h("span", { className: "pins" }, pinPicture(entry)),
		h("div", {},
			h("strong", {}, h("bdi", {}, pinName(entry))),
			h("span", {}, limit > 0 && chip("rare"), " ", numbers.map(n => numberText(entry, n)).join(" · ")),
			h("small", {}, facts.filter(Boolean).join(" · "))));
}

/** The trades and offers that involve a pin, and the friends who have a spare. @param {Visit} visit @param {Entry} entry */
function cardsAbout(visit, entry) {
	const { trading } = visit;
	const { id } = entry;
	const involves = (/** @type {TradeOffer} */ offer) => offer.wanted === id || offer.copy?.edition === id;
	const offers = trading.offers.filter(involves);
	const holders = holdersOf(visit, entry);
	const free = trading.owned.length > 0 ? freeFriends(visit, holders) : [];
	const others = holders.filter(spares => !free.includes(spares) && offers.every(offer => otherParty(visit, offer) !== spares.wearer));
	const friends = [
		...free.map(spares => suggestionCard(visit, spares.wearer, { swap: bestSwap(trading.entries, spares, id), wanted: id })),
		...others.map(({ wearer }) => holderCard(wearer)),
	];
	return [
		...trading.news.filter(involves).map(trade => doneCard(visit, trade)),
		...offers.map(offer => offerCard(visit, offer)),
		...friends.slice(0, friendsShown),
	];
}

/** @param {Visit} visit @param {number} id */
const openPin = (visit, id) => openSheet(visit, () => {
	const entry = visit.trading.entries.get(id);
	return entry && {
		name: pinName(entry),
		content: [
			drawPortrait(visit, entry),
			copyChoices(visit, entry),
			h("p", { className: "status" }, advice(visit, entry)),
			tradeCards({ visit, cards: visit.finished ? [] : cardsAbout(visit, entry) }),
			certificateButtons({ visit, entry }),
		],
	};
});

/** A tile's class, and the line below its name. @param {Visit} visit @param {Entry} entry */
function tileState(visit, entry) {
	const { limit, numbers, series } = entry;
	if (isOwned(entry)) {
		const facts = [limit > 0 && numberText(entry, entry.worn ?? numbers[0]), entry.worn && words.worn, entry.forTrade && canTrade(visit) && words.forTrade];
		return { className: "owned", detail: facts.filter(Boolean).join(" · ") };
	}
	if (holdersOf(visit, entry).length > 0) return { className: "locked available", detail: words.friendHas };
	if (limit) return { className: "locked", detail: scarcity(visit, entry) };
	return { className: "locked", detail: series ? "" : openDays(visit, entry) };
}

/** @param {Visit} visit @param {Entry} entry */
function drawTile(visit, entry) {
	const { id, numbers, series } = entry;
	const { className, detail } = tileState(visit, entry);
	const name = pinName(entry);
	const count = numbers.length > 1 && `×${numbers.length.toLocaleString(locale)}`;
	const ariaLabel = [name, count, detail, !isOwned(entry) && friendWords.missing, pageName(series)].filter(Boolean).join(", ");
	return h("li", { key: id, className },
		h("button", { type: "button", value: String(id), ariaLabel, onclick: () => openPin(visit, id) },
			pinPicture(entry, count && h("b", { className: "count", dir: "ltr" }, count)),
			h("bdi", {}, name),
			h("small", {}, detail)));
}

/** @param {Visit} visit @param {Page} page */
function pageSubtitle(visit, page) {
	if (isComplete(page)) return words.complete;
	return page.series && canTrade(visit) ? openDays(visit, { ...page.series, firstDay: "" }) : "";
}

/** One series, or the places. @param {Visit} visit @param {Page} page */
function drawPage(visit, page) {
	const { series, entries, needed } = page;
	const owned = needed.filter(isOwned).length;
	const extras = entries.filter(entry => !needed.includes(entry));
	return h("div", { key: series?.number ?? "places", className: isComplete(page) ? "series complete" : "series" },
		h("div", {},
			h("h2", {},
				h("bdi", {}, pageName(series)),
				h("small", {}, pageSubtitle(visit, page)),
				needed.length > 0 && h("span", {}, recapWords.outOf({ value: owned, all: needed.length }))),
			needed.length > 0 && bar(owned / needed.length),
			h("small", { className: "pool" }, poolText(visit, entries))),
		h("ul", { className: "pinboard felt" }, [
			...needed.map(entry => drawTile(visit, entry)),
			extras.length > 0 && h("li", { key: "extras", className: "extras" }, words.extras),
			...extras.map(entry => drawTile(visit, entry)),
		]));
}

/** Announces the next series. @param {NonNullable<Entry["series"]>} series */
const drawTeaser = series => h("div", { className: "series" },
	h("h2", {}, h("bdi", {}, pageName(series)), h("small", {}, daysText({ ...series, lastDay: "" }))),
	h("div", { className: "slots felt teaser" }, h("i"), h("i"), h("i"), h("i")));

/** @param {Visit} visit */
export function tradingAlbum(visit) {
	const { pages, next } = albumPages(visit.trading.entries);
	return h("div", {},
		h("div", {}, pages.map(page => drawPage(visit, page))),
		h("div", {}, next && canTrade(visit) && drawTeaser(next)));
}
