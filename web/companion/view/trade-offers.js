/** The cards of completed trades, open offers and suggested swaps. */

import { Action, button } from "../../lib/ui/action.js";
import { component, h } from "../../lib/ui/draw.js";
import { pinImage } from "../../lib/ui/pins.js";
import common from "../../words/companion.js";
import words from "../../words/trading.js";
import { settleCrossed } from "../model/crossed.js";
import { bestSwap, isOwned } from "../model/editions.js";
import { failure } from "./screen.js";
import { compose, mayGive, sendOffer } from "./trade-compose.js";
import { drawTerms, friendName, friendOf, getting, giving, naming, namingText, subjectOf } from "./trade-pin.js";
import { friendPin } from "./worn-copy.js";

/**
 * @import { Copy, Spares, TradeOffer } from "../../lib/messages.js"
 * @import { Props } from "../../lib/ui/draw.js"
 * @import { Swap } from "../model/editions.js"
 * @import { Visit } from "../model/visit.js"
 * @typedef {{ text: string, className: string, subject?: string, run: () => unknown }} Control
 */
/**
 * @typedef {object} Card
 * @property {string} kind the card's class and, with id, its identity
 * @property {string} id
 * @property {string} wearer the friend
 * @property {typeof words.swapped} sentence the heading
 * @property {import("./trade-pin.js").Terms} [terms]
 * @property {string} [note]
 * @property {Control[]} [controls]
 */

/** How often a friend's card checks whether their spares are due to be loaded again. */
const checkSparesMs = 3_000;
/** The card also loads them this long after it appears, because no stream reports that the friend has opened a pack. */
const reloadAfterMs = [6_000, 15_000, 30_000];

/** @param {Visit} visit @param {TradeOffer} offer */
export const otherParty = ({ app }, { sender, recipient }) => sender === app.wearer ? recipient : sender;

/** The sentence about a completed trade. @param {Visit} visit @param {TradeOffer} trade */
export function doneSentence({ app }, { wanted, sender }) {
	if (wanted) return words.swapped;
	return sender === app.wearer ? words.gaveTo : words.gotFrom;
}

/** @param {Visit} visit @param {TradeOffer} trade @returns {Card} */
export function doneCard(visit, trade) {
	const { app, trading } = visit;
	const { id, copy, returned } = trade;
	const side = (/** @type {Copy | undefined} */ moved) => ({ entry: trading.entries.get(moved?.edition ?? 0), number: moved?.number });
	const sent = trade.sender === app.wearer;
	return {
		kind: "trade-done",
		id,
		wearer: otherParty(visit, trade),
		sentence: doneSentence(visit, trade),
		terms: { give: side(sent ? copy : returned), get: side(sent ? returned : copy), done: true },
		controls: [{ text: common.done, className: "dismiss", subject: id, run: () => trading.dismiss([trade]) }],
	};
}

/** @param {Visit} visit @param {TradeOffer} offer @returns {Card} */
function sentCard({ trading }, offer) {
	const { id, copy } = offer;
	return {
		kind: "trade-sent",
		id,
		wearer: offer.recipient,
		sentence: words.offerTo,
		terms: { give: giving(trading.entries.get(copy?.edition ?? 0), copy?.number), get: getting(trading.entries.get(offer.wanted)) },
		controls: [{ text: words.withdraw, className: "withdraw", subject: id, run: () => trading.answer(offer, false) }],
	};
}

/** @param {Visit} visit @param {TradeOffer} offer */
async function acceptOffer(visit, offer) {
	if (await mayGive(visit, offer.wanted, offer)) await visit.trading.answer(offer, true);
}

/** @param {Visit} visit @param {TradeOffer} offer @returns {Card} */
function receivedCard(visit, offer) {
	const { trading } = visit;
	const { id, copy } = offer;
	const wanted = trading.entries.get(offer.wanted);
	const possible = !offer.wanted || !!wanted && isOwned(wanted);
	const terms = { give: giving(wanted, trading.numberInReturn(offer)), get: getting(trading.entries.get(copy?.edition ?? 0), copy?.number) };
	const subject = `${id} ${subjectOf(terms)}`;
	const decline = { text: words.decline, className: "decline", subject, run: () => trading.answer(offer, false) };
	const accept = { text: common.accept, className: "act accept", subject, run: () => acceptOffer(visit, offer) };
	return {
		kind: "trade-received",
		id,
		wearer: offer.sender,
		sentence: offer.wanted ? words.offerFrom : words.giftFrom,
		terms,
		note: possible ? "" : words.refusals.LACKS_WANTED,
		controls: possible ? [decline, accept] : [decline],
	};
}

/** @param {Visit} visit @param {TradeOffer} offer */
export const offerCard = (visit, offer) => offer.sender === visit.app.wearer ? sentCard(visit, offer) : receivedCard(visit, offer);

/** @param {Visit} visit @param {string} friend @param {Swap} swap */
async function sendSuggested(visit, friend, swap) {
	if (await sendOffer(visit, friend, swap)) await settleCrossed(visit.trading, friend);
}

/**
 * Suggests a swap, or else only offers to choose the pins.
 * @param {Visit} visit @param {string} wearer @param {{ swap?: Swap, wanted?: number }} options @returns {Card}
 */
export function suggestionCard(visit, wearer, { swap, wanted }) {
	const chosen = { give: swap?.give.id, get: swap?.get.id ?? wanted };
	const choose = { text: words.choose, className: "choose", run: () => compose(visit, wearer, chosen) };
	const card = { kind: "trade-suggested", id: wearer, wearer, sentence: wanted ? words.hasSpare : words.tradeWith, controls: [choose] };
	if (!swap) return card;
	const terms = { give: giving(swap.give), get: getting(swap.get) };
	const subject = `${wearer} ${subjectOf(terms)}`;
	const send = { text: words.offerSwap, className: "act send", subject, run: () => sendSuggested(visit, wearer, swap) };
	return { ...card, terms, controls: [choose, send] };
}

/** Names a friend with a spare, to whom the wearer cannot make an offer now. @param {string} wearer @returns {Card} */
export const holderCard = wearer => ({ kind: "trade-holder", id: wearer, wearer, sentence: words.hasSpare });

/** @param {Card} card */
const cardKey = ({ kind, id }) => `${kind} ${id}`;

/** @param {Visit} visit @param {Card} card @param {Action} action */
function drawCard(visit, card, action) {
	const { kind, wearer, sentence, terms, note, controls } = card;
	const friend = friendOf(visit, wearer);
	const name = friendName(visit, wearer);
	/** @param {Control} control */
	const drawControl = ({ text, ...options }) =>
		button(text, { ...options, action, key: options.className, ariaLabel: `${text}: ${namingText(sentence, name)}` });
	return h("li", { key: cardKey(card), className: `panel ${kind}` },
		h("h2", {}, friend && pinImage(friendPin(visit, friend)), naming(sentence, name)),
		terms && drawTerms(terms),
		note && h("small", {}, note),
		controls && h("menu", {}, controls.map(drawControl)));
}

/** A list of cards. An error appears below the list, because the card that caused it may disappear. */
export const tradeCards = component((/** @type {Props<HTMLUListElement> & { visit: Visit, cards: Card[] }} */ _) => {
	/** @type {Map<string, Action>} */
	const actions = new Map();

	/** @param {Card} card */
	function actionOf(card) {
		const action = actions.get(cardKey(card)) ?? new Action();
		actions.set(cardKey(card), action);
		return action;
	}

	return ({ visit, cards, ...props }) => [
		h("ul", { ...props, className: "trade-cards" }, cards.map(card => drawCard(visit, card, actionOf(card)))),
		Array.from(actions.values(), failure),
	];
});

/** The friends in a response of ListSpares with whom the wearer has no open offer. @param {Visit} visit @param {Spares[]} spares */
export function freeFriends(visit, spares) {
	const free = new Set(visit.store.friends.map(({ wearer }) => wearer));
	for (const offer of visit.trading.offers) free.delete(otherParty(visit, offer));
	return spares.filter(({ wearer }) => free.has(wearer));
}

/** @param {Visit} visit @param {string} wearer */
function cardsWith(visit, wearer) {
	const { trading } = visit;
	const isTheirs = (/** @type {TradeOffer} */ offer) => otherParty(visit, offer) === wearer;
	const news = trading.news.filter(isTheirs).slice(-1).map(trade => doneCard(visit, trade));
	const offers = trading.offers.filter(isTheirs).map(offer => offerCard(visit, offer));
	if (offers.length > 0 || !trading.owned.length) return [...news, ...offers];
	const spares = trading.sparesOf(wearer);
	return [...news, suggestionCard(visit, wearer, { swap: spares && bestSwap(trading.entries, spares) })];
}

/**
 * Loads a friend's spares, and keeps them up to date while the list is visible.
 * @param {Visit} visit @param {string} friend @param {{ list: HTMLElement, signal: AbortSignal }} mounted
 */
function followSpares(visit, friend, { list, signal }) {
	const { store, trading } = visit;
	let reloadsMs = reloadAfterMs.map(ms => Date.now() + ms);

	function check() {
		const isVisible = !document.hidden && !list.closest("[hidden]");
		const hasOffer = trading.offers.some(offer => otherParty(visit, offer) === friend);
		if (!isVisible || hasOffer || !trading.owned.length || !friendOf(visit, friend)) return;
		const later = reloadsMs.filter(ms => ms > Date.now());
		trading.loadSpares({ friend, opened: later.length < reloadsMs.length });
		reloadsMs = later;
	}

	if (trading.owned.length > 0) trading.loadSpares({ friend, opened: true });
	store.addEventListener("change", check, { signal });
	const timer = setInterval(check, checkSparesMs);
	signal.addEventListener("abort", () => clearInterval(timer));
}

/** The part of a friend's card with the news and offers between the two, or else the best swap. @param {Visit} visit @param {string} wearer */
export function friendTrade(visit, wearer) {
	const { trading } = visit;
	if (visit.finished || trading.barred || !friendOf(visit, wearer)) return tradeCards({ visit, cards: [] });
	return tradeCards({
		visit,
		cards: cardsWith(visit, wearer),
		onmount: (list, signal) => followSpares(visit, wearer, { list, signal }),
	});
}
