/** The days of a series or a place. */

import texts from "../../../words/all/place-sign.js";
import { addDays, formatShortDays, localInput } from "../../dates.js";
import { inPacks } from "./editions.js";

/**
 * @import { Editions, Series } from "../../../lib/messages.js"
 * @import { Board } from "../../router.js"
 */
/** @typedef {{ firstDay: string, lastDay: string }} Days either is "" if there is no such bound */

/** Such as "From Jun 8"; "" for every day. @param {Days} days @param {string} language */
export function describeDays({ firstDay, lastDay }, language) {
	const { from, until } = texts[language];
	if (firstDay && lastDay) return formatShortDays(language, firstDay, lastDay);
	return firstDay ? from({ day: formatShortDays(language, firstDay) }) : lastDay && until({ day: formatShortDays(language, lastDay) });
}

/** Returns the first run of days, from firstDay to lastDay, that no series has. @param {Days[]} series @param {string} firstDay @param {string} lastDay @returns {Days | undefined} */
export function firstGap(series, firstDay, lastDay) {
	if (firstDay > lastDay) return undefined;
	const covering = series.find(one => one.firstDay <= firstDay && (!one.lastDay || firstDay <= one.lastDay));
	if (covering) return covering.lastDay && covering.lastDay < lastDay ? firstGap(series, addDays(covering.lastDay, 1), lastDay) : undefined;
	const ends = series.filter(one => one.firstDay > firstDay).map(one => addDays(one.firstDay, -1));
	return { firstDay, lastDay: [lastDay, ...ends].sort()[0] };
}

/** Reports whether none of the days is in the event, as after a postponement. @param {Days} days @param {Board} board */
export function missesEvent({ firstDay, lastDay }, { store }) {
	const event = store.get("RulesService/GetRulesForm")?.form;
	return !!(lastDay && event?.firstDay && lastDay < event.firstDay || firstDay && event?.lastDay && firstDay > event.lastDay);
}

/** The first days of the event without a series in packs. Without dates, the event has only today. @param {Board} board @param {Editions} editions */
export function uncovered({ store }, { series }) {
	const form = store.get("RulesService/GetRulesForm")?.form;
	if (!form) return undefined;
	const today = localInput(store.now()).slice(0, 10);
	const first = form.firstDay > today ? form.firstDay : today;
	return firstGap(series.filter(one => one.editions.some(inPacks)), first, form.lastDay || first);
}

/** Adds an empty series for the first days that have none, or else for every day. @param {Board} board @param {Editions} editions @returns {Series} */
export function newSeries(board, editions) {
	const dated = board.store.get("RulesService/GetRulesForm")?.form?.lastDay;
	const series = { number: 0, name: "", firstDay: "", lastDay: "", ...dated ? uncovered(board, editions) : {}, editions: [] };
	editions.series.push(series);
	return series;
}
