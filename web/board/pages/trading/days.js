/** The days of a series or a place. */

import { localeOf } from "../../../lib/message.js";
import texts from "../../../words/all/place-sign.js";
import { addDays } from "./editions.js";

/** @typedef {{ firstDay: string, lastDay: string }} Days either is "" if there is no such bound */

/** Such as "From Jun 8"; "" for every day. @param {Days} days @param {string} language */
export function describeDays({ firstDay, lastDay }, language) {
	const format = new Intl.DateTimeFormat(localeOf(language), { month: "short", day: "numeric", calendar: "gregory", timeZone: "UTC" });
	const [first, last] = [firstDay, lastDay].map(Date.parse), { from, until } = texts[language];
	if (firstDay && lastDay) return format.formatRange(first, last);
	return firstDay ? from({ day: format.format(first) }) : lastDay && until({ day: format.format(last) });
}

/** Returns the first run of days, from firstDay to lastDay, that no series has. @param {Days[]} series @param {string} firstDay @param {string} lastDay @returns {Days | undefined} */
export function firstGap(series, firstDay, lastDay) {
	if (firstDay > lastDay) return undefined;
	const covering = series.find(one => one.firstDay <= firstDay && (!one.lastDay || firstDay <= one.lastDay));
	if (covering) return covering.lastDay && covering.lastDay < lastDay ? firstGap(series, addDays(covering.lastDay, 1), lastDay) : undefined;
	const ends = series.filter(one => one.firstDay > firstDay).map(one => addDays(one.firstDay, -1));
	return { firstDay, lastDay: [lastDay, ...ends].sort()[0] };
}
