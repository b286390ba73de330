/** Tells someone without an account what they have scanned, and how to get in. It makes no call, so a badge reveals nothing. */

import { make } from "../../lib/dom.js";
import { nameInLink } from "../../lib/offer.js";
import badgeWords from "../../words/badge.js";
import companionWords from "../../words/companion.js";
import waitingWords from "../../words/waiting.js";
import { heldOffers, isBadge } from "../model/address.js";

const texts = waitingWords.awaited;

/** @param {string} offer the newest scan */
export function scannedNotice(offer) {
	const name = nameInLink(offer), help = make("small", {}, texts.noInvitation);
	const title = isBadge(offer) ? "" : name ? texts.scannedName({ name: `\u2068${name}\u2069` }) : texts.scannedCode;
	heldOffers().then(({ length }) => { if (length > 1) help.before(make("p", {}, texts.scansKept({ n: length }))); }, console.warn);
	return make("div", { className: "notice scanned" }, !!title && make("strong", {}, title),
		make("p", {}, isBadge(offer) ? badgeWords.badge.joinFirst : companionWords.joinFirst), help);
}
