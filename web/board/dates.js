/**
 * Formats and parses all of the board's dates, in the event's time zone. The log stores that zone as a table of UTC offsets without a
 * name, so a time is shifted by its offset and then formatted as UTC.
 */

import { call } from "../lib/api.js";
import { localeOf } from "../lib/message.js";
import { Resource } from "../lib/ui/resource.js";
import { locale } from "../lib/words.js";
import words from "../words/board/console.js";

/** @typedef {number | string} Instant ms since the Unix epoch */

const minuteMs = 60_000, quarterMs = 15 * minuteMs, hourMs = 60 * minuteMs, dayMs = 24 * hourMs;

/** @satisfies {Record<string, Intl.DateTimeFormatOptions>} */
const styles = {
	clock: { timeStyle: "short" },
	short: { month: "short", day: "numeric", hour: "numeric", minute: "2-digit" },
	exact: { month: "short", day: "numeric", hour: "numeric", minute: "2-digit", second: "2-digit" },
	medium: { dateStyle: "medium", timeStyle: "short" },
	long: { dateStyle: "long", timeStyle: "short" },
	full: { dateStyle: "full", timeStyle: "short" },
	shortDay: { month: "short", day: "numeric" },
	longDay: { dateStyle: "long" },
	fullDay: { dateStyle: "full" },
};
/** @typedef {keyof typeof styles} Style */

/** @type {Partial<Record<Style, Intl.DateTimeFormat>>} */
const formats = {};
/** By language. @type {Record<string, Intl.DateTimeFormat>} */
const shortDayFormats = {};
const formatOf = (/** @type {Style} */ style) => formats[style] ??= new Intl.DateTimeFormat(locale, { ...styles[style], timeZone: "UTC" });
/** It avoids words such as "après-demain", which name a calendar day. */
const relative = new Intl.RelativeTimeFormat(locale, { numeric: "always" });

/** The event's time zone, which an organiser can change at any time. Until it is loaded, times are in UTC. @type {Resource<import("../lib/messages.js").ZoneOffset[]>} */
export const zone = new Resource(async () => (await call("GetGames", { withZoneOffsets: true })).zoneOffsets);

/** The name of the browser's own time zone. */
export const browserZone = () => new Intl.DateTimeFormat(locale).resolvedOptions().timeZone;

/** The event's UTC offset at an instant, in ms. @param {number} ms */
function offsetAt(ms) {
	const offsets = zone.value ?? [];
	const offset = offsets.findLast(({ fromSlot }) => fromSlot * quarterMs <= ms) ?? offsets[0];
	return quarterMs * (offset?.quarters ?? 0);
}

const shifted = (/** @type {Instant} */ ms) => Number(ms) + offsetAt(Number(ms));

/** Such as "UTC-7" or "UTC+5:30". @param {number} offset in ms */
function nameOf(offset) {
	const minutes = Math.abs(offset) / minuteMs;
	return offset ? `UTC${offset < 0 ? "-" : "+"}${Math.floor(minutes / 60)}${minutes % 60 ? `:${minutes % 60}` : ""}` : "UTC";
}

/**
 * The time at the venue. It names its UTC offset if the browser has another one, or if the clocks change within an hour.
 * @param {Instant} instant @param {Style} style
 */
export function formatTime(instant, style) {
	const ms = Number(instant), offset = offsetAt(ms), text = formatOf(style).format(ms + offset);
	const obvious = offset === -new Date(ms).getTimezoneOffset() * minuteMs && offsetAt(ms - hourMs) === offsetAt(ms + hourMs);
	return obvious ? text : `${text} ${nameOf(offset)}`;
}

/** The day at the venue. @param {Instant} ms */
export const formatDay = ms => formatOf("longDay").format(shifted(ms));

/** Like formatDay, for text in one of the attendees' languages. @param {Instant} ms @param {string} tag */
export const formatDayIn = (ms, tag) => new Date(shifted(ms)).toLocaleDateString(localeOf(tag), { ...styles.longDay, calendar: "gregory", timeZone: "UTC" });

/** The time at the venue, as the value of a datetime-local input. @param {Instant} ms */
export const localInput = ms => new Date(shifted(ms)).toISOString().slice(0, 16);

/**
 * The instant of such a value, or NaN if it is invalid. If the clocks repeat the time, it is the first. If they skip it, it moves forward with them.
 * @param {string} value
 */
export async function instantOf(value) {
	if (!await zone.refresh()) throw zone.error;
	const local = parseLocal(value.replace("T", " ")), [before, after] = [-dayMs, dayMs].map(away => local - offsetAt(local + away));
	return shifted(before) !== local && shifted(after) === local ? after : before;
}

/** Converts the UTC times in a message from the gateway. @param {string} text */
export const withEventTimes = text => text.replace(/\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?Z/g, time => Date.parse(time) ? formatTime(Date.parse(time), "medium") : time);

/** A time such as "12 minutes ago" or "in 3 days". @param {Instant} ms @param {number} now */
export function fromNow(ms, now) {
	const minutes = (Number(ms) - now) / minuteMs, size = Math.abs(minutes);
	if (size < 1) return words.justNow;
	if (size < 90) return relative.format(Math.round(minutes), "minute");
	if (size < 36 * 60) return relative.format(Math.round(minutes / 60), "hour");
	return relative.format(Math.round(minutes / 1440), "day");
}

/** Parses "2027-06-08" or "2027-06-08 22:00" as if it were UTC. The result is NaN for other text. @param {string} text */
function parseLocal(text) {
	const [day, time = "00:00"] = text.split(" ");
	return /^\d{4}-\d\d-\d\d$/.test(day) ? Date.parse(`${day}T${time}Z`) : NaN;
}

/** Formats a date that is already local to the venue, such as "2027-06-08" or "2027-06-08 22:00"; "" if it is invalid. @param {string} text @param {Style} style */
export const formatLocal = (text, style) => Number.isNaN(parseLocal(text)) ? "" : formatOf(style).format(parseLocal(text));

/** Formats two such days as a range; "" unless both are valid and in order. @param {string} first @param {string} last */
export const formatDays = (first, last) => parseLocal(first) <= parseLocal(last) ? formatOf("longDay").formatRange(parseLocal(first), parseLocal(last)) : "";

/** Formats one local day or a range without the year, in one of the attendees' languages. @param {string} tag @param {string} first @param {string} [last] */
export function formatShortDays(tag, first, last = first) {
	shortDayFormats[tag] ??= new Intl.DateTimeFormat(localeOf(tag), { month: "short", day: "numeric", calendar: "gregory", timeZone: "UTC" });
	return shortDayFormats[tag].formatRange(Date.parse(first), Date.parse(last));
}

/** @param {string} day such as "2027-06-08", or "" @param {number} n */
export const addDays = (day, n) => day && new Date(Date.parse(day) + n * dayMs).toISOString().slice(0, 10);
export const daysBetween = (/** @type {string} */ from, /** @type {string} */ to) => (Date.parse(to) - Date.parse(from)) / dayMs;

/**
 * The last millisecond of a day at the venue, or NaN if the day is invalid. It fails rather than use a zone that may be out of date.
 * @param {string} day such as "2027-06-08"
 */
export async function endOfDay(day) {
	if (!await zone.refresh()) throw zone.error;
	const midnight = parseLocal(day) + dayMs;
	let ms = midnight - dayMs; // a search, because the clocks can skip or repeat midnight
	while (shifted(ms) < midnight) ms += quarterMs;
	return ms - 1;
}
