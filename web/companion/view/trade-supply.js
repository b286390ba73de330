/** Says how many copies of a trading pin are left, and where to get one. */

import words from "../../words/trading.js";
import { nextPackDay } from "../model/calendar.js";

/**
 * @import { Entry } from "../model/editions.js"
 * @import { Visit } from "../model/visit.js"
 */

/** @param {Visit} visit */
export const canTrade = ({ finished, trading }) => !finished && !trading.barred;

/** Whether a pin's copies are released day by day. Some of them may never be found. @param {Visit} visit @param {Entry} entry */
const isPaced = ({ store }, { limit, series }) => !!store.state.editions?.paced && !!series && limit > 0;

/** @param {Visit} visit */
const isEarly = ({ app, store }) => app.nowMs < Number(store.state.games?.opensMs);

/** How many copies of a limited edition are left or were found, or else its limit. @param {Visit} visit @param {Entry} entry */
export function scarcity(visit, entry) {
	const { id, limit, when, withdrawn } = entry;
	const issued = visit.trading.issued(id);
	if (issued === undefined || when === "past" || withdrawn || !canTrade(visit)) return words.limited({ n: limit });
	if (issued >= limit) return words.noneLeft;
	if (!isPaced(visit, entry)) return words.left({ n: limit - issued, all: limit });
	return issued ? words.found({ n: issued, all: limit }) : words.limited({ n: limit });
}

/** How many copies of these pins are still to be found today, or "" if none is paced. @param {Visit} visit @param {Entry[]} entries */
export function poolText(visit, entries) {
	const paced = entries.filter(entry => isPaced(visit, entry));
	if (!paced.length || !canTrade(visit)) return "";
	if (isEarly(visit)) return words.poolEarly;
	const shares = paced.flatMap(({ id }) => visit.trading.pool(id) ?? []);
	if (!shares.length) return "";
	const n = shares.reduce((sum, copies) => sum + copies);
	return n ? words.pool({ n }) : words.poolEmpty;
}

/** Says how to get a missing pin. @param {Visit} visit @param {Entry} entry */
export function sourceText(visit, entry) {
	const { store: { state }, trading } = visit;
	const { id, limit, series, when, withdrawn } = entry;
	if (when === "past" || withdrawn || limit > 0 && (trading.issued(id) ?? 0) >= limit) return words.onlyFriends;
	if (!series) return state.holdings?.visited.includes(id) ? words.onlyFriends : words.atPlace;
	if (!nextPackDay(state, { series: [series] })) return words.onlyFriends;
	if (!isPaced(visit, entry)) return words.inPacks;
	if (isEarly(visit)) return words.poolEarly;
	return trading.pool(id) === 0 ? words.notToday : words.inEarnedPacks;
}
