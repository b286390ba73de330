/** The codes and offers that arrive in the page's address. A badge is handled like an offer. */

import { parseBadge } from "../../lib/badge.js";
import { encodeName, formatOffer, nameInLink, parseOffer } from "../../lib/offer.js";
import { change } from "../../lib/store.js";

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

/** The pin or badge of a fragment. A later code from the same phone replaces an earlier one. @param {string} fragment */
const sourceOf = fragment => parseOffer(fragment)?.pin ?? parseBadge(fragment);

/**
 * Edits the offers that were scanned before joining, newest first, and returns them. The newest has its own key, as in earlier releases.
 * @param {(offers: string[]) => string[]} edit @returns {Promise<string[]>}
 */
const editHeld = edit => change(async c => {
	const [newest, earlier = []] = await Promise.all([c.get(["offer"]), c.get(["earlier offers"])]);
	const before = newest ? [newest, ...earlier] : earlier, offers = edit(before);
	if (offers.join() === before.join()) return offers;
	for (const key of ["offer", "earlier offers"]) c.delete([key]);
	if (offers.length > 0) c.put(["offer"], offers[0]);
	if (offers.length > 1) c.put(["earlier offers"], offers.slice(1));
	return offers;
});

/** The offers that were scanned before joining, newest first. */
export const heldOffers = () => editHeld(offers => offers);

/** Forgets a stored offer, and returns the others. @param {string} fragment */
export const releaseOffer = fragment => editHeld(offers => offers.filter(other => sourceOf(other) !== sourceOf(fragment)));

/** Stores the offer of someone who scans before joining. Returns the newest stored offer, or "". @returns {Promise<string>} */
export async function holdOffer() {
	const offer = takeOffer();
	return (await editHeld(offers => offer ? [offer, ...offers.filter(other => sourceOf(other) !== sourceOf(offer))] : offers))[0] ?? "";
}

/** Puts a stored offer back into the address, once an account is open. The Connect screen releases it, and leads to the next one. */
export async function resumeOffer() {
	const [offer] = await heldOffers();
	if (offer && !hasOffer()) history.replaceState(null, "", offerFragment(offer));
}

/** Returns the code in a sign's link, or "". @param {string} link */
export const signCode = link => link.match(/#place=([\w-]{1,64})/i)?.[1] ?? "";

/**
 * @typedef {object} Sign
 * @property {string} code
 * @property {number} [deviceMs] the time of the scan by the device's clock. Earlier releases stored none
 * @property {number} [gatewayMs] the same by the gateway's clock, if an account was open
 * @property {number[]} [visited] the wearer's places at the first attempt to send the code
 */

/** In every time zone, a day starts with a quarter of an hour. @param {Sign} sign */
const quarterOf = ({ gatewayMs, deviceMs = 0 }) => Math.floor((gatewayMs ?? deviceMs) / 900_000);

/** Edits the scanned signs that the gateway has not answered, oldest first, and returns them. @param {(signs: Sign[]) => Sign[]} edit @returns {Promise<Sign[]>} */
export const editSigns = edit => change(async c => {
	const before = await c.get(["signs"]) ?? [], signs = edit(before);
	if (signs === before) return signs;
	if (signs.length > 0) c.put(["signs"], signs);
	else c.delete(["signs"]);
	return signs;
});

/**
 * Stores the sign in the address, if there is one. It needs no account. A later scan is stored too, because only one of them may be on
 * the place's day.
 * @param {import("../../lib/app.js").App} [app]
 */
export async function holdSign(app) {
	const scan = { code: signCode(location.hash), deviceMs: Date.now(), gatewayMs: app?.wearer ? app.nowMs : undefined };
	const isSame = (/** @type {Sign} */ sign) => sign.code === scan.code && quarterOf(sign) === quarterOf(scan);
	if (scan.code) await editSigns(signs => signs.some(isSame) ? signs : [...signs, scan]);
}
