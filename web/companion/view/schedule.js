/** What the event's rules and dates mean for the wearer. */

import { h } from "../../lib/ui/draw.js";
import words from "../../words/companion.js";
import keepsakeWords from "../../words/keepsake.js";
import recapWords from "../../words/recap.js";
import { contactsOf } from "../model/waiting.js";
import { saveButton } from "./contact.js";
import { downloadHelp } from "./download.js";
import { copyLink } from "./earlier.js";
import { mailContactsButton } from "./email.js";
import { actionMenu, dateTime } from "./screen.js";

/** @import { Visit } from "../model/visit.js" */

/** How long before closing the page asks the wearer to save their contacts. */
const warnMs = 24 * 3_600_000;

/** The time until the event closes: negative afterwards, and Infinity if it has no closing time. @param {Visit} visit */
export const untilClosingMs = ({ app, store }) => (Number(store.state.games?.closesMs) || Infinity) - app.nowMs;

/** Why the wearer cannot make QR taps now, or "" if they can or the rules are not known yet. @param {Visit} visit */
export function whyNoTaps(visit) {
	const { games } = visit.store.state;
	if (visit.store.restriction === "suspended") return words.problems.SUSPENDED;
	if (!games) return "";
	if (untilClosingMs(visit) <= 0) return words.closed;
	if (visit.app.nowMs < Number(games.opensMs)) return words.opens({ date: dateTime(games.opensMs) });
	return games.qrTaps ? "" : words.problems.QR_TAPS_OFF;
}

/** When friends' cards may be deleted. @param {Visit} visit */
export function whenDeleted({ app, finished, store: { state: { games } } }) {
	if (finished) return keepsakeWords.onlyHere;
	if (games?.finished) return keepsakeWords.deleted;
	const ms = Number(games?.cardsKeptUntilMs ?? games?.closesMs ?? 0);
	if (!ms) return words.deletedAfterEvent;
	return ms > app.nowMs ? words.deletedFrom({ date: dateTime(ms) }) : words.deletedAnyTime;
}

/** Returns a link to the recap that looks like a button. */
export const recapLink = () => h("a", { href: "#recap", className: "button" }, recapWords.offer);

/**
 * Offers Save all contacts and the recap on the event's last day and afterwards.
 * @param {Visit} visit @param {string} place as in downloadHelp
 */
export function closingNotice(visit, place) {
	if (visit.finished || untilClosingMs(visit) > warnMs || !contactsOf(visit).length) return undefined;
	return h("div", { className: "notice closing" },
		h("strong", {}, words.keepContacts),
		h("p", {}, whenDeleted(visit)),
		actionMenu(action => [saveButton(visit, { place, action }), recapLink(), mailContactsButton(visit), copyLink(visit)]),
		downloadHelp(place));
}
