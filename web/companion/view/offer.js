/** The wearer's own pin, name and QR code, with the Scan button and the switch for group mode. */

import { offerLink } from "../../lib/offer.js";
import { button } from "../../lib/ui/action.js";
import { ask } from "../../lib/ui/dialog.js";
import { h } from "../../lib/ui/draw.js";
import { qrImage } from "../../lib/ui/qr.js";
import { Resource } from "../../lib/ui/resource.js";
import { copyButton } from "../../lib/ui/share.js";
import companionWords from "../../words/companion.js";
import meetingWords from "../../words/meeting.js";
import { rotateEveryMs } from "../model/taps.js";
import { keepAwake, markUsed, recentlyUsed } from "./awake.js";
import { requestCount } from "./requests.js";
import { restrictionButton, restrictionNotice } from "./restriction.js";
import { pasteLink } from "./scan.js";
import { closingNotice, whyNoTaps } from "./schedule.js";
import { actionButton, actionMenu, find, problem } from "./screen.js";
import { offersLine } from "./trade-home.js";

/**
 * @import { Child } from "../../lib/ui/draw.js"
 * @import { Taps } from "../model/taps.js"
 * @import { Visit } from "../model/visit.js"
 */

const words = { ...companionWords, ...meetingWords };

/** The name in the wearer's links, or "". @param {Visit} visit */
const linkName = visit => visit.taps?.state.named && !visit.store.restriction ? visit.sharedCard.name : "";

const isCodeShowing = () => !document.hidden && !!document.querySelector(".tap:not([hidden]) .offer .frame");

/** Browsers allow sharing only directly after a press, so that offer must be ready too. @param {Taps} taps */
async function createOffers(taps) {
	const [onScreen, shared] = await Promise.all([taps.offer(false), taps.offer(true)]);
	return { onScreen, shared };
}

/** @param {Taps} taps */
async function askToName(taps) {
	const question = { title: words.showName, lines: [words.showNameMeans], answers: { yes: words.proceed }, cancel: words.no };
	if (await ask(question)) await taps.setNamed(true);
}

/** @param {Visit} visit @param {Taps} taps */
function drawOwner(visit, taps) {
	const { restriction } = visit.store;
	if (restriction) return restrictionButton(restriction);
	const undecided = taps.state.named === undefined && visit.sharedCard.name;
	if (undecided) return actionButton(words.showName, { key: "name", run: () => askToName(taps) });
	return h("bdi", {}, linkName(visit) || words.myQR);
}

/** Requests, or else trade offers, take the place of the hint, so that nothing moves. @param {Visit} visit @param {Taps} taps */
function drawControls(visit, taps) {
	const { group } = taps;
	const waiting = taps.state.received.length > 0 ? requestCount(taps) : offersLine(visit);
	const hint = group ? words.groupCount({ n: group.accepted.length, minutes: Math.ceil(group.leftMs / 60_000) }) : words.scanMe;
	return [
		h("p", { className: "hint", role: "status", hidden: !!waiting }, hint),
		waiting,
		actionMenu(action => [
			h("a", { href: "#scan", className: "act" }, words.scan),
			button(group && waiting ? `${words.groupMode} (${group.accepted.length})` : words.groupMode, {
				role: "switch",
				ariaChecked: String(!!group),
				action,
				subject: group ? "on" : "off",
				run: () => taps.setGroup(!group),
			}),
		]),
	];
}

/** Shows a QR code that changes every 30 seconds and, outside group mode, after each scan. @param {Visit} visit @param {Taps} taps */
export function offerPanel(visit, taps) {
	const offers = new Resource(() => createOffers(taps));
	let rotatedMs = 0;
	let lastUsed = taps.state.used.at(-1);
	/** The height that the panel had with its code, so that the buttons below do not move. @type {string | undefined} */
	let minHeight;
	taps.isShowing = isCodeShowing;

	async function rotate() {
		rotatedMs = Date.now();
		await offers.refresh();
		if (offers.error) problem(offers.error);
	}

	function update() {
		if (whyNoTaps(visit) && offers.value && isCodeShowing()) minHeight = `${find(".tap .offers").offsetHeight}px`;
		if (lastUsed !== taps.state.used.at(-1)) markUsed();
		lastUsed = taps.state.used.at(-1);
		const spent = !taps.group && !offers.loading && Object.values(offers.value ?? {}).some(offer => taps.isUsed(offer));
		if (spent || Math.abs(Date.now() - rotatedMs) > rotateEveryMs - 1000) void rotate();
	}

	function stayAwake() {
		const inUse = isCodeShowing() && (recentlyUsed() || !!taps.group);
		keepAwake(inUse);
		if (inUse) visit.requestSync.keepAlert();
	}

	/** @param {AbortSignal} signal aborts when the code leaves the screen */
	function open(signal) {
		addEventListener("click", stayAwake, { signal }); // Safari grants a wake lock only after a press
		signal.addEventListener("abort", () => keepAwake(false));
	}

	/** @param {Child} pinLink */
	function drawPass(pinLink) {
		const link = offers.value && offerLink(offers.value.onScreen, linkName(visit));
		return h("div", { className: "pass" },
			h("p", { className: "owner" }, drawOwner(visit, taps)),
			pinLink,
			h("div", { className: "frame" }, link && qrImage({ text: link, label: words.myQR })));
	}

	/** @param {Child} pinLink the wearer's pin */
	function draw(pinLink) {
		const reason = whyNoTaps(visit);
		return h("div", { className: "offers", style: { "min-height": minHeight }, ondraw: stayAwake },
			reason && pinLink, // it can be redesigned before the event opens
			h("p", { className: "notice", role: "status", hidden: !reason || visit.store.restriction === "suspended" }, reason),
			reason && [restrictionNotice(visit), closingNotice(visit, "offer notice")],
			!reason && h("div", { className: "offer" }, drawPass(pinLink), drawControls(visit, taps)));
	}

	function drawLinks() {
		const url = offers.value ? offerLink(offers.value.shared, linkName(visit)) : "";
		return !whyNoTaps(visit) && h("menu", { className: "links" },
			copyButton({ label: words.shareLink, text: url, share: { title: words.shareTitle, url }, disabled: !url }),
			button(words.pasteLink, { run: pasteLink }));
	}

	return { draw, drawLinks, update, open };
}
