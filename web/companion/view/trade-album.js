/** The album of trading pins, and the sheet that each of its pins opens. */

import { arrange, bar, fill, make } from "../../lib/dom.js";
import { locale } from "../../lib/words.js";
import friendWords from "../../words/friends.js";
import recapWords from "../../words/recap.js";
import words from "../../words/trading.js";
import { albumPages, bestSwap, isOwned } from "../model/editions.js";
import { setText } from "./screen.js";
import { openSheet } from "./sheet.js";
import { freeFriends, otherParty, tradeCards } from "./trade-offers.js";
import { chip, daysText, friendOf, numberText, pageName, pinName, pinPicture } from "./trade-pin.js";

/**
 * @import { Entry } from "../model/editions.js"
 * @import { Visit } from "../model/visit.js"
 */

/** How many friends with a spare a pin's sheet lists. */
const friendsShown = 10;

/** @param {Visit} visit */
const canTrade = ({ finished, trading }) => !finished && !trading.barred;

/** The friends who have a spare of a missing pin. @param {Visit} visit @param {Entry} entry */
const sparesOf = (visit, entry) => canTrade(visit) && !isOwned(entry)
	? visit.trading.spares.get("")?.filter(({ has, wearer }) => has.includes(entry.id) && friendOf(visit, wearer)) ?? [] : [];

/** How many copies of a limited edition are left, or how many there are if that is unknown. @param {Visit} visit @param {Entry} entry */
function scarcity(visit, { id, limit, when }) {
	const issued = visit.trading.issued.get(id);
	if (issued === undefined || when === "past" || !canTrade(visit)) return words.limited({ n: limit });
	return issued < limit ? words.left({ n: limit - issued, all: limit }) : words.noneLeft;
}

/** Says how to get a missing pin, or how to give an owned one. @param {Visit} visit @param {Entry} entry */
function advice(visit, entry) {
	if (!canTrade(visit)) return "";
	if (isOwned(entry)) return words.howToGive;
	const gone = entry.when === "past" || entry.limit > 0 && (visit.trading.issued.get(entry.id) ?? 0) >= entry.limit;
	if (gone || !entry.series && visit.store.state.holdings?.visited.includes(entry.id)) return words.onlyFriends;
	return entry.series ? words.inPacks : words.atPlace;
}

/** @param {Visit} visit @param {number} id */
function openPin(visit, id) {
	const { trading } = visit, head = make("div", { className: "portrait" }), hint = make("p", { className: "status" }), cards = tradeCards(visit);
	openSheet(visit, [head, hint, cards.element], () => {
		const entry = trading.entries.get(id);
		if (!entry) return undefined;
		const name = pinName(entry), facts = [pageName(entry.series), !entry.series && daysText(entry), entry.limit > 0 && scarcity(visit, entry)].filter(Boolean).join(" · ");
		head.classList.toggle("locked", !isOwned(entry));
		fill(head, [name, entry.design, entry.limit, entry.numbers, facts], () => [make("span", { className: "pins" }, pinPicture(entry)), make("div", {}, make("strong", {}, make("bdi", {}, name)),
			make("span", {}, entry.limit > 0 && chip("rare"), " ", entry.numbers.map(n => numberText(entry, n)).join(" · ")), make("small", {}, facts))]);
		setText(hint, advice(visit, entry));
		const involves = (/** @type {import("../../lib/messages.js").TradeOffer} */ offer) => offer.wanted === id || offer.copy?.edition === id;
		const offers = trading.offers.filter(involves), holders = sparesOf(visit, entry), free = trading.owned.length > 0 ? freeFriends(visit, holders) : [];
		const others = holders.filter(spares => !free.includes(spares) && offers.every(offer => otherParty(visit, offer) !== spares.wearer));
		const friends = [...free.map(spares => cards.suggestion(spares.wearer, bestSwap(trading.entries, spares, id), id)), ...others.map(({ wearer }) => cards.holder(wearer))];
		cards.render(visit.finished ? [] : [...trading.news.filter(involves).map(cards.done), ...offers.map(cards.open), ...friends.slice(0, friendsShown)]);
		return name;
	});
}

/** A pin in the album. update changes its texts in place, so that it keeps the focus. @param {Visit} visit @param {Entry} entry */
function tile(visit, entry) {
	const { id, limit, numbers, series } = entry, owned = isOwned(entry), name = pinName(entry), available = sparesOf(visit, entry).length > 0;
	const count = numbers.length > 1 ? `×${numbers.length.toLocaleString(locale)}` : "";
	const detail = owned ? limit ? numberText(entry, numbers[0]) : "" : available ? words.friendHas : limit ? scarcity(visit, entry) : series ? "" : daysText(entry);
	const ariaLabel = [name, count, detail, !owned && friendWords.missing, pageName(series)].filter(Boolean).join(", ");
	return {
		key: JSON.stringify([id, entry.design, limit, name, count]),
		draw: () => make("li", {}, make("button", { type: "button", value: String(id), onclick: () => openPin(visit, id) },
			pinPicture(entry, !!count && make("b", { className: "count", dir: "ltr" }, count)), make("bdi", {}, name), make("small"))),
		/** @param {Element} item */
		update(item) {
			const [control, line] = item.querySelectorAll("button, small");
			item.className = owned ? "owned" : available ? "locked available" : "locked";
			control.ariaLabel = ariaLabel;
			setText(line, detail);
		},
	};
}

/** One series, or the places. @param {Visit} visit */
function albumPage(visit) {
	const head = make("div"), grid = make("ul", { className: "pinboard felt" }), element = make("div", { className: "series" }, head, grid);
	return {
		element,
		/** @param {ReturnType<typeof albumPages>["pages"][number]} page */
		render({ series, entries }) {
			const name = pageName(series), { length } = entries.filter(isOwned), complete = length === entries.length;
			const onlyRare = series && entries.some(entry => !entry.limit) && entries.every(entry => entry.limit || isOwned(entry));
			const line = complete ? words.complete : onlyRare ? words.onlyRare : series && canTrade(visit) ? daysText({ ...series, firstDay: "" }) : "";
			element.classList.toggle("complete", complete);
			fill(head, [name, length, entries.length, line], () => [make("h2", {}, make("bdi", {}, name), make("small", {}, line),
				make("span", {}, recapWords.outOf({ value: length, all: entries.length }))), bar(length / entries.length)]);
			const tiles = entries.map(entry => tile(visit, entry));
			arrange(grid, tiles.map(({ key, draw }) => [key, draw]));
			tiles.forEach(({ update }, i) => update(grid.children[i]));
		},
	};
}

/** @param {Visit} visit */
export function tradingAlbum(visit) {
	const list = make("div"), teaser = make("div");
	/** By the number of the series, or 0 for the places. @type {Map<number, ReturnType<typeof albumPage>>} */
	const views = new Map();
	return {
		element: make("div", {}, list, teaser),
		render() {
			const { pages, next } = albumPages(visit.trading.entries), coming = next && canTrade(visit) && [pageName(next), daysText({ ...next, lastDay: "" })];
			arrange(list, pages.map(page => {
				const number = page.series?.number ?? 0, view = views.get(number) ?? albumPage(visit);
				views.set(number, view);
				view.render(page);
				return [String(number), () => view.element];
			}));
			fill(teaser, coming || "", () => !coming ? [] : [make("div", { className: "series" }, make("h2", {}, make("bdi", {}, coming[0]), make("small", {}, coming[1])),
				make("div", { className: "slots felt teaser" }, make("i"), make("i"), make("i"), make("i")))]);
		},
	};
}
