/** The wearer's own QR code, and the reasons why taps may be unavailable. */

import { ask, button, make, share } from "../../lib/dom.js";
import { formatOffer, offerLink, parseOffer } from "../../lib/offer.js";
import { qrCode } from "../../lib/qr.js";
import { publicURL, setPublicURL } from "../../lib/site.js";
import { inLanguage } from "../../lib/words.js";
import * as languages from "../../words/companion.js";
import { dateTime, problem } from "./screen.js";

/** @typedef {import("../companion.js").Visit} Visit */

const words = inLanguage(languages);
const rotateEveryMs = 30_000;
/** How long the event's rules are cached while they allow taps. */
const rulesMaxAgeMs = 300_000;
/**
 * The rules that this page has loaded. The organiser may have closed the event since an earlier page cached them.
 * @type {import("../../lib/api.js").Message | undefined}
 */
let loaded;

/**
 * Reports why QR taps are not possible now, or "" if they are: first from the cached rules, then from the gateway's.
 * @param {Visit} visit @param {(reason: string) => void} report
 */
export async function checkRules({ app, memory }, report) {
	const reasonOf = (/** @type {import("../../lib/api.js").Message} */ { qrTaps, opensMs, closesMs }) =>
		Number(closesMs) > 0 && app.nowMs >= Number(closesMs) ? words.closed
			: app.nowMs < Number(opensMs) ? words.opens(dateTime(opensMs))
				: qrTaps ? "" : words.problems.QR_TAPS_OFF;
	const stored = await memory.seen("GetGames"), cached = loaded ?? stored; // a concurrent call may have loaded newer rules
	if (cached) report(reasonOf(cached));
	if (loaded && cached && !reasonOf(cached) && app.nowMs - Number(cached.timeMs) < rulesMaxAgeMs) return;
	const games = await app.call("GetGames").catch(() => undefined); // offline, the cached rules apply
	if (!games) return;
	loaded = games;
	setPublicURL(games);
	report(reasonOf(games));
	await memory.see("GetGames", games);
}

/** Asks for a friend's link. An installed app needs this, because the phone opens links in the browser. */
async function pasteLink() {
	const input = make("input", { required: true, autocomplete: "off", autocapitalize: "none", spellcheck: false });
	input.addEventListener("input", () => input.setCustomValidity(parseOffer(input.value) ? "" : words.damagedOffer));
	const offer = await ask(words.pasteLink, [], { open: words.proceed }, words.no, make("label", {}, words.link, input)) && parseOffer(input.value);
	if (offer) location.hash = `tap=${formatOffer(offer)}`;
}

/** Shows a QR code that changes every 30 seconds and after each scan. @param {Visit} visit @param {import("../../lib/taps.js").Taps} taps */
export function offerPanel(visit, taps) {
	const frame = make("div", { className: "frame" }), notice = make("p", { className: "notice", role: "status", hidden: true });
	const shareLink = button(words.shareLink, () => share(words.shareTitle, link, shareLink));
	const panel = make("div", { className: "offer" }, frame, make("p", {}, words.scanMe), make("menu", {}, shareLink, button(words.pasteLink, pasteLink)));
	const element = make("div", { className: "offers" }, notice, panel);
	let link = "", timer = 0, rotatedMs = 0;
	taps.isShowing = () => !document.hidden && frame.getClientRects().length > 0;

	/** The shared link is prepared here because browsers allow sharing only directly after a press. */
	async function rotate() {
		rotatedMs = Date.now();
		const [shown, shared] = [await taps.offer(false), await taps.offer(true)];
		frame.replaceChildren(qrCode(offerLink(shown), words.myQR));
		link = offerLink(shared);
		clearTimeout(timer);
		timer = setTimeout(() => taps.isShowing() && refresh().catch(problem), rotateEveryMs);
	}

	const refresh = () => Promise.all([Date.now() - rotatedMs > rotateEveryMs - 1000 && rotate(), checkRules(visit, reason => {
		if (link && !link.startsWith(`${publicURL}/`)) rotate().catch(problem); // it was drawn before the gateway's URL was known
		if (reason && !panel.hidden) element.style.minHeight = `${element.offsetHeight}px`; // so that the buttons below do not move
		notice.textContent = reason;
		[notice.hidden, panel.hidden] = [!reason, !!reason];
	})]);
	taps.addEventListener("scanned", () => void rotate().catch(problem));
	rotate().catch(problem);
	return { element, refresh };
}
