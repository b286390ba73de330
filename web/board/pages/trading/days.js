/** The days of a series or a place. */

import texts from "../../../words/all/place-sign.js";
import { addDays, formatShortDays } from "../../dates.js";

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

/** Reports whether none of the days is in the event, as after a postponement. @param {Days} days @param {import("../../router.js").Board} board */
export function missesEvent({ firstDay, lastDay }, { store }) {
	const event = store.get("RulesService/GetRulesForm")?.form;
	return !!(lastDay && event?.firstDay && lastDay < event.firstDay || firstDay && event?.lastDay && firstDay > event.lastDay);
}
