/** The cards of completed trades, open offers and suggested swaps, and the form for any other offer. */

import { arrange, button, confirmDanger, fill, make } from "../../lib/dom.js";
import { enamelPin } from "../../lib/enamel.js";
import common from "../../words/companion.js";
import words from "../../words/trading.js";
import { albumPages, bestSwap, copyToGive, isOwned } from "../model/editions.js";
import { problem, setText } from "./screen.js";
import { openSheet } from "./sheet.js";
import { friendName, friendOf, naming, namingText, pageName, pinName, pinPicture, terms } from "./trade-pin.js";

/**
 * @import { Spares, TradeOffer } from "../../lib/messages.js"
 * @import { Entry, Swap } from "../model/editions.js"
 * @import { Visit } from "../model/visit.js"
 * @import { Side } from "./trade-pin.js"
 * @typedef {[key: string, draw: () => HTMLElement]} Card
 * @typedef {[text: string, work: () => unknown, className: string]} Action
 */

/** How long Accept is ignored after the cards have changed, because another offer may have moved under the finger. */
const settleMs = 600;

/** Asks before the wearer gives away their only copy. @param {Visit["trading"]} trading @param {Entry | undefined} entry @param {TradeOffer} [offer] */
const mayGive = async (trading, entry, offer) => !entry || !trading.isLastCopy(entry, offer)
	|| confirmDanger(words.lastAsk, [words.lastMeans({ name: `\u2068${pinName(entry)}\u2069` })], words.giveAway, common.no);

/** Returns whether the offer was sent. @param {Visit} visit @param {string} friend @param {Entry} give @param {Entry} [get] */
async function send({ trading }, friend, give, get) {
	if (!await mayGive(trading, give)) return false;
	await trading.offer(friend, give, get);
	return true;
}

/** @param {Entry | undefined} entry @param {number} [number] of the copy, if an offer names it @returns {Side} */
const giving = (entry, number) => ({ entry, number: number ?? (entry && copyToGive(entry).number), mark: !!entry && isOwned(entry) && (entry.numbers.length > 1 ? "spare" : "lastCopy") });
/** @param {Entry | undefined} entry @param {number} [number] @returns {Side} */
const getting = (entry, number) => ({ entry, number, mark: !!entry && !isOwned(entry) && "new" });

/** @param {Visit} visit @param {TradeOffer} offer */
export const otherParty = ({ app }, { sender, recipient }) => sender === app.wearer ? recipient : sender;

/** The sentence about a completed trade. @param {Visit} visit @param {TradeOffer} trade */
export const doneSentence = ({ app }, { wanted, sender }) => wanted ? words.swapped : sender === app.wearer ? words.gaveTo : words.gotFrom;

/** A list of cards. An error appears below the list, because the card that caused it may disappear. @param {Visit} visit */
export function tradeCards(visit) {
	const { app, trading } = visit, element = make("ul", { className: "trade-cards" });
	let keys = "", settling = 0;

	/**
	 * @param {string} kind the card's class and, with id, its identity @param {string} id @param {string} wearer
	 * @param {typeof words.swapped} sentence @param {[Side, Side] | undefined} sides @param {Action[]} actions @param {string} [note] @returns {Card}
	 */
	function card(kind, id, wearer, sentence, sides, actions, note = "") {
		const friend = friendOf(visit, wearer), name = friendName(visit, wearer), label = namingText(sentence, name);
		const shown = sides?.map(({ entry, number, mark }) => [entry?.id, entry?.name, entry?.design, entry?.limit, number, mark]);
		/** @param {Action} action */
		const control = ([text, work, className]) =>
			button(text, () => Promise.resolve(work()).catch(error => problem(error, element)), { className, ariaLabel: `${text}: ${label}` });
		return [JSON.stringify([kind, id, name, friend?.design, shown, note, actions.length]), () => make("li", { className: `panel ${kind}` },
			make("h2", {}, friend && enamelPin({ design: friend.design, wearer }), ...naming(sentence, name)),
			sides && terms(...sides, kind === "trade-done"), !!note && make("small", {}, note), actions.length > 0 && make("menu", {}, ...actions.map(control)))];
	}

	/** @param {TradeOffer} trade */
	function done(trade) {
		const sides = [trade.copy, trade.returned].map(copy => ({ entry: trading.entries.get(copy?.edition ?? 0), number: copy?.number }));
		if (trade.sender !== app.wearer) sides.reverse();
		return card("trade-done", trade.id, otherParty(visit, trade), doneSentence(visit, trade), [sides[0], sides[1]], [[common.done, () => trading.dismiss([trade]), "dismiss"]]);
	}

	/** @param {TradeOffer} offer */
	function open(offer) {
		const { id, copy, sender, recipient } = offer, offered = trading.entries.get(copy?.edition ?? 0), wanted = trading.entries.get(offer.wanted);
		const end = () => trading.answer(offer, false), possible = !offer.wanted || !!wanted && isOwned(wanted);
		if (sender === app.wearer) return card("trade-sent", id, recipient, words.offerTo, [giving(offered, copy?.number), getting(wanted)], [[words.withdraw, end, "withdraw"]]);
		/** @type {Action[]} */
		const actions = [[words.decline, end, "decline"]];
		if (possible) actions.push([common.accept, async () => { if (await mayGive(trading, trading.entries.get(offer.wanted), offer)) await trading.answer(offer, true); }, "act accept"]);
		return card("trade-received", id, sender, offer.wanted ? words.offerFrom : words.giftFrom, [giving(wanted), getting(offered, copy?.number)], actions,
			possible ? "" : words.refusals.LACKS_WANTED);
	}

	/** Suggests a swap, or else only offers to choose the pins. @param {string} wearer @param {Swap | undefined} swap @param {number} [wanted] */
	function suggestion(wearer, swap, wanted) {
		/** @type {Action[]} */
		const actions = [[words.choose, () => compose(visit, wearer, swap?.give.id, swap?.get.id ?? wanted), "choose"]];
		if (swap) actions.push([words.offerSwap, () => send(visit, wearer, trading.entries.get(swap.give.id) ?? swap.give, swap.get), "act send"]);
		return card("trade-suggested", wearer, wearer, wanted ? words.hasSpare : words.tradeWith, swap && [giving(swap.give), getting(swap.get)], actions);
	}

	/** Names a friend with a spare, to whom the wearer cannot make an offer now. @param {string} wearer */
	const holder = wearer => card("trade-holder", wearer, wearer, words.hasSpare, undefined, []);

	function markAccepts() {
		for (const accept of element.querySelectorAll(".accept")) accept.ariaDisabled = String(settling > 0);
	}

	/** @param {Card[]} cards */
	function render(cards) {
		const before = keys;
		keys = cards.map(([key]) => key).join();
		arrange(element, cards);
		if (before && before !== keys) {
			clearTimeout(settling);
			settling = setTimeout(() => { settling = 0; markAccepts(); }, settleMs);
		}
		if (settling) markAccepts();
	}

	return { element, done, open, suggestion, holder, render };
}

/** The friends in a response of ListSpares with whom the wearer has no open offer. @param {Visit} visit @param {Spares[]} [spares] */
export const freeFriends = (visit, spares = []) => spares.filter(({ wearer }) =>
	visit.store.friends.some(friend => friend.wearer === wearer) && visit.trading.offers.every(offer => otherParty(visit, offer) !== wearer));

/** The part of a friend's card with the news and offers between the two, or else the best swap. @param {Visit} visit @param {string} wearer */
export function friendTrade(visit, wearer) {
	const { trading } = visit, cards = tradeCards(visit), theirs = (/** @type {TradeOffer} */ offer) => otherParty(visit, offer) === wearer;
	let opened = true;
	return {
		element: cards.element,
		render() {
			if (visit.finished || trading.barred || !friendOf(visit, wearer)) return cards.render([]);
			trading.loadSpares(wearer, opened);
			opened = false;
			const offers = trading.offers.filter(theirs), spares = trading.spares.get(wearer)?.[0], free = !offers.length && trading.owned.length > 0;
			cards.render([...trading.news.filter(theirs).slice(-1).map(cards.done), ...offers.map(cards.open),
				...free ? [cards.suggestion(wearer, spares && bestSwap(trading.entries, spares))] : []]);
		},
	};
}

/** A radio group of pins. The id 0 stands for no pin. @param {string} name @param {string} title @param {(id: number) => void} choose */
function pinChoice(name, title, choose) {
	const strip = make("div", { className: "strip" }), hint = make("span");
	return {
		element: make("fieldset", {}, make("legend", {}, title, " ", hint), strip),
		/** @param {(Entry | undefined)[]} options @param {number[]} useful the editions that fill a gap @param {number} chosen @param {string} legend explains their mark */
		render(options, useful, chosen, legend) {
			arrange(strip, options.map(entry => {
				const id = entry?.id ?? 0, marked = useful.includes(id);
				const label = entry ? [pinName(entry), pageName(entry.series), marked && legend].filter(Boolean).join(", ") : words.gift;
				return [label + id, () => make("label", { title: label, className: marked ? "useful" : "" },
					make("input", { type: "radio", name, value: String(id), ariaLabel: label, onchange: () => choose(id) }), entry ? pinPicture(entry) : make("i", { className: "gift" }))];
			}));
			for (const input of strip.querySelectorAll("input")) input.checked = input.value === String(chosen);
			setText(hint, options.some(entry => useful.includes(entry?.id ?? 0)) ? `★ ${legend}` : "");
		},
	};
}

/** Opens the form for a swap or a gift. @param {Visit} visit @param {string} wearer @param {number} [giveID] @param {number} [getID] 0 for a gift */
function compose(visit, wearer, giveID = 0, getID = 0) {
	const { store, trading } = visit, heading = make("h2"), preview = make("div");
	const gives = pinChoice("give", words.give, id => { giveID = id; render(); }), gets = pinChoice("get", words.get, id => { getID = id; render(); });
	const submit = button("", async () => {
		const give = trading.entries.get(giveID);
		if (give && await send(visit, wearer, give, trading.entries.get(getID))) submit.closest("dialog")?.close();
	}, { className: "act send" });

	/** @returns {string | undefined} */
	function render() {
		const { has = [], lacks = [] } = trading.spares.get(wearer)?.[0] ?? {}, name = friendName(visit, wearer);
		const mine = trading.owned.sort((a, b) => Number(lacks.includes(b.id)) - Number(lacks.includes(a.id)) || Math.sign(a.limit) - Math.sign(b.limit) || b.numbers.length - a.numbers.length);
		if (trading.barred || !mine.length || !store.friends.some(friend => friend.wearer === wearer)) return undefined;
		const missing = albumPages(trading.entries).pages.flatMap(page => page.entries).filter(entry => !isOwned(entry) || entry.id === getID)
			.sort((a, b) => Number(has.includes(b.id)) - Number(has.includes(a.id)));
		giveID ||= mine[0].id;
		const give = mine.find(({ id }) => id === giveID), get = missing.find(({ id }) => id === getID);
		submit.disabled = !give || getID > 0 && !get; // a chosen pin has gone, so the wearer must choose again
		gives.render(mine, lacks, giveID, words.theyLack);
		gets.render([undefined, ...missing], has, getID, words.theirSpare);
		fill(heading, name, () => naming(words.tradeWith, name));
		fill(preview, [giveID, give?.numbers, getID, submit.disabled], () => [submit.disabled ? make("p", { className: "status" }, words.choose) : terms(giving(give), getting(get))]);
		setText(submit, getID ? words.offerSwap : words.sendGift);
		return namingText(words.tradeWith, name);
	}

	trading.loadSpares(wearer, true);
	openSheet(visit, [make("div", { className: "compose choices" }, heading, preview, gives.element, gets.element), make("menu", {}, submit)], render);
}
