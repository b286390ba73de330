/** The codes and offers that arrive in the page's address. A badge is handled like an offer. */

import { parseBadge } from "../../lib/badge.js";
import { encodeName, formatOffer, nameInLink, parseOffer } from "../../lib/offer.js";
import { change, get } from "../../lib/store.js";

/** The sessionStorage key of the last offer's whole fragment. It keeps the name across a reload, but out of the history. */
const lastOffer = "pinfold offer";

export const hasCode = () => /^#pin(=|%3d)/i.test(location.hash);
/** Reports whether a fragment is a badge's, even with a damaged id. @param {string} fragment */
export const isBadge = fragment => /^#badge(=|%3d)/i.test(fragment);
export const hasOffer = () => /^#tap(=|%3d)/i.test(location.hash) || isBadge(location.hash);
/** Reports whether text contains a valid offer or badge. @param {string} text */
export const canConnect = text => !!(parseOffer(text) ?? parseBadge(text));
export const clearHash = () => history.replaceState(null, "", location.pathname + location.search);

/** Returns the fragment of a link's offer without the name, which this tab remembers. @param {string} link with a valid offer or badge */
export function offerFragment(link) {
	const badge = parseBadge(link);
	if (badge || isBadge(link)) return `#badge=${badge ?? ""}`;
	const offer = parseOffer(link), name = nameInLink(link), fragment = `#tap=${offer ? formatOffer(offer) : ""}`;
	if (name) sessionStorage.setItem(lastOffer, `${fragment}&n=${encodeName(name)}`);
	return fragment;
}

/** Returns the offer in the address as a fragment with its name, or "". It removes the name from the address. */
export function takeOffer() {
	if (!hasOffer() && !canConnect(location.hash)) return "";
	const fragment = offerFragment(location.hash), whole = sessionStorage.getItem(lastOffer);
	if (hasOffer()) history.replaceState(null, "", fragment);
	return whole?.startsWith(`${fragment}&`) ? whole : fragment;
}

/** Stores the offer of someone who scans before joining. Returns the stored offer, or "". @returns {Promise<string>} */
export async function holdOffer() {
	const offer = takeOffer();
	if (offer) await change(c => c.put(["offer"], offer));
	return offer || (await get(["offer"]) ?? "");
}

/** Puts a stored offer back into the address, once an account is open. */
export async function resumeOffer() {
	const offer = await get(["offer"]);
	if (!offer) return;
	if (!hasOffer()) history.replaceState(null, "", offerFragment(offer));
	await change(c => c.delete(["offer"]));
}
