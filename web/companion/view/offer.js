/** The wearer's own pin, name and QR code, with the Scan button and the switch for group mode. */

import { ask, button, fill, make, share } from "../../lib/dom.js";
import { offerLink } from "../../lib/offer.js";
import { qrCode } from "../../lib/qr.js";
import companionWords from "../../words/companion.js";
import designWords from "../../words/design.js";
import meetingWords from "../../words/meeting.js";
import { setDesign } from "../model/outbox.js";
import { rotateEveryMs } from "../model/taps.js";
import { keepAwake, markUsed, recentlyUsed } from "./awake.js";
import { restrictionButton, restrictionNotice } from "./restriction.js";
import { pasteLink } from "./scan.js";
import { closingNotice, whyNoTaps } from "./schedule.js";
import { problem, setText } from "./screen.js";
import { ownPin } from "./wearing.js";

const words = { ...companionWords, ...meetingWords, ...designWords };

/** The wearer's pin, as a link to the editor. @param {import("../model/visit.js").Visit} visit */
export function pinLink(visit) {
	const pin = ownPin(visit), label = make("span"), element = make("a", { href: "#design", className: "my-pin" }, pin.element, label);
	return {
		element, pin: pin.element,
		render() {
			const refused = !!visit.outbox.get(setDesign)?.refused, text = refused ? words.notSaved : words.editPin;
			pin.render();
			setText(label, text);
			label.className = refused ? "danger" : "";
			element.ariaLabel = `${text}: ${words.myPin}`;
		},
	};
}

/**
 * Shows a QR code that changes every 30 seconds and, outside group mode, after each scan.
 * @param {import("../model/visit.js").Visit} visit @param {import("../model/taps.js").Taps} taps
 * @param {HTMLElement} requestCount takes the place of the hint while requests wait, so that nothing moves
 * @param {HTMLElement} pin the link from pinLink
 */
export function offerPanel(visit, taps, requestCount, pin) {
	const owner = make("p", { className: "owner" }), frame = make("div", { className: "frame" }), hint = make("p", { className: "hint", role: "status" });
	const group = button(words.groupMode, () => taps.setGroup(!taps.group), { role: "switch" });
	const notice = make("p", { className: "notice", role: "status", hidden: true });
	const panel = make("div", { className: "offer" }, make("div", { className: "pass" }, owner, pin, frame), hint, requestCount,
		make("menu", {}, make("a", { href: "#scan", className: "act" }, words.scan), group));
	const closing = closingNotice(visit), suspension = restrictionNotice(visit);
	const element = make("div", { className: "offers" }, notice, suspension.element, closing.element, panel);
	const shareLink = button(words.shareLink, () => share(words.shareTitle, offerLink(offers[1], name()), shareLink));
	const links = make("menu", { className: "links" }, shareLink, button(words.pasteLink, pasteLink));
	/** For the screen and for sharing. Browsers allow sharing only directly after a press, so that offer must be ready. @type {import("../../lib/offer.js").Offer[]} */
	let offers = [];
	let rotatedMs = 0, replaced = offers, lastUsed = taps.state.used.at(-1);
	const name = () => taps.state.named && !visit.store.restriction ? visit.sharedCard.name : "";
	taps.isShowing = () => !document.hidden && frame.getClientRects().length > 0;

	async function rotate() {
		[rotatedMs, replaced] = [Date.now(), offers];
		offers = await Promise.all([taps.offer(false), taps.offer(true)]);
		render();
	}

	async function askToName() {
		if (await ask(words.showName, [words.showNameMeans], { yes: words.proceed }, words.no)) await taps.setNamed(true);
	}

	function render() {
		const { restriction } = visit.store, suspended = restriction === "suspended";
		const reason = whyNoTaps(visit), mode = taps.group, scanned = lastUsed !== taps.state.used.at(-1);
		if (reason && !panel.hidden && offers[0]) element.style.minHeight = `${element.offsetHeight}px`; // so that the buttons below do not move
		if (reason && pin.parentNode !== element) element.prepend(pin); // it can be redesigned before the event opens
		if (!reason && pin.parentNode === element) frame.before(pin);
		setText(notice, reason);
		closing.render(!!reason);
		suspension.render(!!reason);
		[notice.hidden, panel.hidden, links.hidden] = [!reason || suspended, !!reason, !!reason];
		lastUsed = taps.state.used.at(-1);
		if (scanned) markUsed();
		const spent = !mode && offers !== replaced && offers.some(offer => taps.isUsed(offer));
		if (spent || Math.abs(Date.now() - rotatedMs) > rotateEveryMs - 1000) rotate().catch(problem);

		const link = offers[0] && offerLink(offers[0], name()), undecided = taps.state.named === undefined && !!visit.sharedCard.name;
		if (link) fill(frame, link, () => [qrCode(link, words.myQR)]);
		fill(owner, [name(), undecided, restriction], () => [restriction ? restrictionButton(restriction) : undecided ? button(words.showName, askToName) : make("bdi", {}, name() || words.myQR)]);
		group.ariaChecked = String(!!mode);
		setText(hint, mode ? words.groupCount({ n: mode.accepted.length, minutes: Math.ceil(mode.leftMs / 60_000) }) : words.scanMe);
		hint.hidden = !requestCount.hidden;
		setText(group, mode && hint.hidden ? `${words.groupMode} (${mode.accepted.length})` : words.groupMode);

		const inUse = taps.isShowing() && (recentlyUsed() || !!mode);
		keepAwake(inUse);
		if (inUse) visit.requestSync.keepAlert();
	}

	/** @param {AbortSignal} signal aborts when the code leaves the screen */
	function open(signal) {
		addEventListener("click", render, { signal }); // Safari grants a wake lock only after a press
		signal.addEventListener("abort", () => keepAwake(false));
	}

	return { element, links, render, open };
}
