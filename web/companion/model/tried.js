/** Remembers the trades that were offered to or by the wearer, so that a declined one is not suggested again. */

/**
 * @import { TradeOffer } from "../../lib/messages.js"
 * @import { Store } from "./store.js"
 * @typedef {{ friend: string, give: number, get: number }} Tried the two editions, from the wearer's side
 */

const maxTried = 200;

/** @param {string | undefined} wearer @param {TradeOffer} offer @returns {Tried} */
function termsFor(wearer, { sender, recipient, copy, wanted }) {
	const offered = copy?.edition ?? 0;
	return sender === wearer ? { friend: recipient, give: offered, get: wanted } : { friend: sender, give: wanted, get: offered };
}

/** @param {Tried[]} list @param {Tried} trade */
export const includesTrade = (list, { friend, give, get }) => list.some(other => other.friend === friend && other.give === give && other.get === get);

/**
 * Stores offers while they are open, because the page may be closed when they are declined.
 * @param {Store} store @param {string | undefined} wearer
 * @param {{ open: TradeOffer[], undeclined?: TradeOffer[] }} offers undeclined are known to have ended in another way
 */
export function recordTried(store, wearer, { open, undeclined = [] }) {
	const before = store.state.tried?.trades ?? [];
	const forgotten = undeclined.map(offer => termsFor(wearer, offer));
	const kept = before.filter(trade => !includesTrade(forgotten, trade));
	const added = open.filter(offer => offer.wanted).map(offer => termsFor(wearer, offer)).filter(trade => !includesTrade(kept, trade));
	if (added.length > 0 || kept.length < before.length) store.set({ tried: { trades: [...kept, ...added].slice(-maxTried) } });
}
