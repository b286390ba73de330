/** Tells the wearer about new friends and requests, on any screen. */

import { h, redraw } from "../../lib/ui/draw.js";
import { pressEnded } from "../../lib/ui/press.js";
import companionWords from "../../words/companion.js";
import words from "../../words/meeting.js";
import { requestID } from "../model/taps.js";
import { findPerson, isWaiting } from "../model/waiting.js";
import { showToast } from "./screen.js";

/** Friends who arrive within this time of each other share one vibration. */
const burstMs = 5_000;
/** How long a message for screen readers stays. */
const unseenMs = 5_000;

/** Reports whether the top of an element is on screen, above the navigation. @param {string} selector */
function onScreen(selector) {
	const top = document.querySelector(selector)?.getClientRects()[0]?.top ?? -1;
	return top >= 0 && top < innerHeight - 120;
}

/**
 * Announces a part of the home screen. If that part is on screen, only screen readers need the message.
 * @param {string} selector @param {string} text @param {string} name
 */
function pointTo(selector, text, name) {
	const key = crypto.randomUUID(); // two messages with the same words are both announced
	if (onScreen(selector)) {
		showToast(h("span", { key, className: "unseen" }, `${text} ${name}`), unseenMs);
		return;
	}
	const hide = showToast(h("a", { key, href: "#tap", onclick }, text, h("strong", {}, h("bdi", {}, name))));

	function onclick() {
		hide();
		setTimeout(() => document.querySelector(selector)?.scrollIntoView({ block: "nearest" }));
	}
}

/** Whether Connect is about to open the home screen. */
const isConnecting = () => !!document.querySelector(".connect:not([hidden]) [aria-disabled=true]");

/** Returns a function to call after each change. @param {import("../model/visit.js").Visit} visit */
export function notifications(visit) {
	const { store, taps } = visit;
	let scannedMs = store.state.met?.scanned?.atMs;
	let metMs = store.state.met?.atMs ?? 0;
	let known = new Set(taps?.state.received.map(requestID));

	function announceRequest() {
		const received = taps?.state.received ?? [];
		const request = received.findLast(one => !known.has(requestID(one)));
		known = new Set(received.map(requestID));
		if (request) pointTo(".request-count", words.requests({ n: received.length }), request.name);
	}

	function announceScan() {
		const scanned = store.state.met?.scanned;
		const person = scanned && scanned.atMs !== scannedMs && findPerson(visit, scanned.id);
		scannedMs = scanned?.atMs;
		if (person && isWaiting(person)) pointTo(".meeting", companionWords.sent, person.card.name);
	}

	function announceFriend() {
		const { met } = store.state;
		if (!met || met.atMs <= metMs) return;
		if (met.atMs - metMs > burstMs && navigator.userActivation?.hasBeenActive) navigator.vibrate?.([60, 60, 120]);
		metMs = met.atMs;
		pointTo(".meeting", words.newFriend, store.friends.find(friend => friend.wearer === met.wearers[0])?.card?.name ?? "");
	}

	return async () => {
		// The messages depend on what is on screen, so they wait for the redraw, which a press postpones.
		redraw();
		await pressEnded();
		announceRequest();
		if (isConnecting()) return;
		announceScan();
		announceFriend();
	};
}
