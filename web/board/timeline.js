/** Words the events of a help desk timeline in the operator's language. */

import { grouped } from "../lib/code.js";
import { format } from "../lib/message.js";
import { locale } from "../lib/words.js";
import words from "../words/board/main.js";
import { formatLocal, formatTime } from "./dates.js";
import { tradingValues } from "./desk/copies.js";

/** @typedef {import("../lib/api.js").Message} Message */

/** @param {Record<string, any>} table @param {string | number} key an enum value; a newer gateway may send one that is not in the table */
const lookUp = (table, key) => table[key] ?? "";

/**
 * Returns an event as plain sentences. It returns "" if a gateway of another version sends no known details.
 * @param {Message} event @param {Record<string, string>} sports names by id
 * @param {object} [options]
 * @param {boolean} [options.named] whether the other person has a name, which replaces their support id
 * @param {import("./desk/copies.js").Editions} [options.editions]
 * @returns {string}
 */
export function describeEvent({ detail }, sports, { named = false, editions = {} } = {}) {
	if (!detail) return "";
	const { peerPin, qr, tappedMs, refusal, medal, background } = detail;
	const type = String(detail.type).replace("EVENT_TYPE_", "");
	const wording = detail.moved && lookUp(words.moveEvents, type) || qr && lookUp(words.qrEvents, type) || lookUp(words.events, type);
	if (!wording) return "";
	const reason = type === "PIN_RETIRED" ? detail.retirement : detail.revocation;
	const sentence = wording === words.events.PIN_PAIRED && lookUp(words.addedBy, detail.addedBy) || format(wording, {
		...tradingValues(detail, editions),
		refusal: qr && refusal === "REFUSAL_EXPIRED" ? words.requestExpired : lookUp(words.refusals, refusal),
		reason: lookUp(words.reasons, String(reason).replace(/.*_/, "").toLowerCase()),
		award: background ? words.background({ sport: sports[background] ?? background }) : lookUp(words.medals, medal),
		friends: detail.friends.toLocaleString(locale),
		steps: detail.days.map((/** @type {Message} */ d) => words.daySteps({ steps: d.steps, day: formatLocal(d.day, "shortDay") })).join(words.separator),
	});
	if (!peerPin) return sentence;
	const time = tappedMs === "0" ? words.timeUnknown : formatTime(tappedMs, "short");
	if (named) return (qr ? words.qrTapAt : words.tapAt)({ time }) + sentence;
	return (qr ? words.qrTap : words.tap)({ pin: grouped(peerPin), time }) + sentence;
}
