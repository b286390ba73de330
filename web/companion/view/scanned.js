/** Tells someone without an account what they have scanned, and how to get in. It makes no call, so a badge reveals nothing. */

import { nameInLink } from "../../lib/offer.js";
import { component, h } from "../../lib/ui/draw.js";
import { Resource } from "../../lib/ui/resource.js";
import badgeWords from "../../words/badge.js";
import companionWords from "../../words/companion.js";
import waitingWords from "../../words/waiting.js";
import { heldOffers, isBadge } from "../model/address.js";

const texts = waitingWords.awaited;

/** @param {string} offer */
function titleOf(offer) {
	const name = nameInLink(offer);
	return name ? texts.scannedName({ name: `\u2068${name}\u2069` }) : texts.scannedCode;
}

const notice = component((/** @type {{ offer: string }} */ _) => {
	const held = new Resource(heldOffers);
	return ({ offer }) => {
		const count = held.value?.length ?? 0;
		return h("div", { className: "notice scanned", onmount: () => held.refresh() },
			!isBadge(offer) && h("strong", {}, titleOf(offer)),
			h("p", {}, isBadge(offer) ? badgeWords.badge.joinFirst : companionWords.joinFirst),
			count > 1 && h("p", {}, texts.scansKept({ n: count })),
			h("small", {}, texts.noInvitation));
	};
});

/** @param {string} offer the newest scan */
export const scannedNotice = offer => notice({ offer });
