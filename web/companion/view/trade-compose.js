/** Making an offer: the form for a swap or a gift, and the question about an only copy. */

import { button } from "../../lib/ui/action.js";
import { confirmDanger } from "../../lib/ui/dialog.js";
import { h } from "../../lib/ui/draw.js";
import common from "../../words/companion.js";
import words from "../../words/trading.js";
import { albumPages, isOwned, unwornCount } from "../model/editions.js";
import { actionMenu } from "./screen.js";
import { openSheet } from "./sheet.js";
import { drawTerms, friendName, getting, giving, naming, namingText, pageName, pinName, pinPicture, subjectOf } from "./trade-pin.js";

/**
 * @import { TradeOffer } from "../../lib/messages.js"
 * @import { Entry } from "../model/editions.js"
 * @import { Visit } from "../model/visit.js"
 * @typedef {{ give: number, get: number }} Chosen the ids of two editions. A gift has 0 for get
 */

/** Asks before the wearer gives away their only or worn copy. @param {Visit} visit @param {number} edition @param {TradeOffer} [offer] */
export async function mayGive({ trading }, edition, offer) {
	const entry = trading.entries.get(edition);
	if (!entry) return true;
	const buttons = { confirm: words.giveAway, cancel: common.no };
	if (!trading.isLastCopy(entry, offer)) {
		const number = offer ? trading.numberInReturn(offer) : entry.numbers.at(-1);
		return !entry.worn || number !== entry.worn || confirmDanger({ title: pinName(entry), lines: [words.wornLeaves], ...buttons });
	}
	if (entry.forTrade && !entry.worn) return true; // they have already decided
	const lines = [words.lastMeans({ name: `\u2068${pinName(entry)}\u2069` })];
	if (entry.worn) lines.push(words.wornLeaves);
	return confirmDanger({ title: words.lastAsk, lines, ...buttons });
}

/** Returns whether the offer was sent. @param {Visit} visit @param {string} friend @param {{ give: Entry, get?: Entry }} pins */
export async function sendOffer(visit, friend, { give, get }) {
	if (!await mayGive(visit, give.id)) return false;
	await visit.trading.offer(friend, give, get);
	return true;
}

/**
 * A radio group of pins.
 * @param {Chosen} chosen receives the choice
 * @param {object} group
 * @param {keyof Chosen} group.name
 * @param {(Entry | undefined)[]} group.options undefined stands for no pin
 * @param {number[]} group.useful the editions that fill a gap
 * @param {string} group.legend explains their mark
 */
function pinChoice(chosen, { name, options, useful, legend }) {
	const isUseful = (/** @type {Entry | undefined} */ entry) => !!entry && useful.includes(entry.id);

	/** @param {Entry | undefined} entry */
	function drawOption(entry) {
		const id = entry?.id ?? 0;
		const label = entry ? [pinName(entry), pageName(entry.series), isUseful(entry) && legend].filter(Boolean).join(", ") : words.gift;
		function onchange() {
			chosen[name] = id;
		}
		return h("label", { key: id, title: label, className: isUseful(entry) ? "useful" : "" },
			h("input", { type: "radio", name, value: String(id), checked: id === chosen[name], ariaLabel: label, onchange }),
			entry ? pinPicture(entry) : h("i", { className: "gift" }));
	}

	return h("fieldset", {},
		h("legend", {}, words[name], " ", h("span", {}, options.some(isUseful) && `★ ${legend}`)),
		h("div", { className: "strip" }, options.map(drawOption)));
}

/** Sorts these editions before the others. @param {number[]} ids @returns {(a: Entry, b: Entry) => number} */
const preferring = ids => (a, b) => Number(ids.includes(b.id)) - Number(ids.includes(a.id));

/** The wearer's pins: first those that the friend lacks, then common ones, then those with most to spare. @param {Visit} visit @param {string} friend */
function pinsToGive({ trading }, friend) {
	const byNeed = preferring(trading.sparesOf(friend)?.lacks ?? []);
	return trading.owned.sort((a, b) => byNeed(a, b) || Math.sign(a.limit) - Math.sign(b.limit) || unwornCount(b) - unwornCount(a));
}

/** @param {Visit} visit @param {{ friend: string, chosen: Chosen, close: () => void }} form */
function drawForm(visit, { friend, chosen, close }) {
	const { has = [], lacks = [] } = visit.trading.sparesOf(friend) ?? {};
	const mine = pinsToGive(visit, friend);
	const withdrawn = has.flatMap(id => visit.trading.entries.get(id) ?? []).filter(entry => entry.withdrawn && !isOwned(entry));
	const album = [...albumPages(visit.trading.entries).pages.flatMap(page => page.entries), ...withdrawn];
	const missing = album.filter(entry => !isOwned(entry) || entry.id === chosen.get).sort(preferring(has));
	const give = mine.find(({ id }) => id === chosen.give);
	const get = missing.find(({ id }) => id === chosen.get);
	const pinIsGone = !give || chosen.get > 0 && !get; // the wearer must choose again
	const terms = { give: giving(give), get: getting(get) };
	const label = chosen.get ? words.offerSwap : words.sendGift;

	async function run() {
		if (give && await sendOffer(visit, friend, { give, get })) close();
	}

	return [
		h("div", { className: "compose choices" },
			h("h2", {}, naming(words.tradeWith, friendName(visit, friend))),
			h("div", {}, pinIsGone ? h("p", { className: "status" }, words.choose) : drawTerms(terms)),
			pinChoice(chosen, { name: "give", options: mine, useful: lacks, legend: words.theyLack }),
			pinChoice(chosen, { name: "get", options: [undefined, ...missing], useful: has, legend: words.theirSpare })),
		actionMenu(action => button(label, { action, className: "act send", disabled: pinIsGone, subject: subjectOf(terms), run })),
	];
}

/** Opens the form for a swap or a gift. @param {Visit} visit @param {string} friend @param {Partial<Chosen>} suggested */
export function compose(visit, friend, { give = pinsToGive(visit, friend)[0]?.id, get = 0 }) {
	const { store, trading } = visit;
	const chosen = { give, get };
	trading.loadSpares({ friend, opened: true });
	openSheet(visit, close => {
		if (trading.barred || !trading.owned.length || !store.friends.some(({ wearer }) => wearer === friend)) return undefined;
		return { name: namingText(words.tradeWith, friendName(visit, friend)), content: drawForm(visit, { friend, chosen, close }) };
	});
}
