/** Computes which days of the event are still to come, so that no text promises another one. Days are local, such as "2030-01-04". */

/** @import { State } from "./store.js" */

const quarterMs = 15 * 60_000;
const dayMs = 24 * 3_600_000;

/** @param {number} ms */
const dayOf = ms => new Date(ms).toISOString().slice(0, 10);

/** @param {string} day */
export const dayAfter = day => dayOf(Date.parse(day) + dayMs);

/** The event's last day. Without a closing time, it is later than any other day. @param {State} state */
export function closingDay({ games }) {
	if (!games || !Number(games.closesMs)) return "9999-12-31";
	const lastMs = Number(games.closesMs) - 1;
	const { zone } = games;
	if (!zone) return dayOf(lastMs - new Date(lastMs).getTimezoneOffset() * 60_000); // the phone is probably at the event
	const changed = zone.nextSlot > 0 && zone.nextSlot * quarterMs <= lastMs;
	return dayOf(lastMs + (changed ? zone.nextOffsetQuarters : zone.offsetQuarters) * quarterMs);
}

/**
 * The first day on which the wearer can open a pack, or "" if there is none before closing.
 * @param {State} state @param {object} [options]
 * @param {number} [options.after] how many other packs the wearer opens first
 * @param {import("../../lib/messages.js").Series[]} [options.series] the pack must hold one of these
 */
export function nextPackDay(state, { after = 0, series = state.editions?.series ?? [] } = {}) {
	const { holdings } = state;
	if (!holdings?.day) return "";
	const earliest = holdings.packsLeftToday > after ? holdings.day : dayAfter(holdings.day);
	const days = series.flatMap(({ editions, firstDay, lastDay }) => {
		const day = firstDay > earliest ? firstDay : earliest;
		return editions.some(edition => edition.weight > 0) && (!lastDay || day <= lastDay) ? [day] : [];
	});
	return days.sort().find(day => day <= closingDay(state)) ?? "";
}
