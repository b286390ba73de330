/** Tells the wearer about new friends and requests, on any screen. */

import { make } from "../../lib/dom.js";
import companionWords from "../../words/companion.js";
import words from "../../words/meeting.js";
import { requestID } from "../model/taps.js";
import { findPerson, isWaiting } from "../model/waiting.js";
import { find, toast } from "./screen.js";

/** Friends who arrive within this time of each other share one vibration. */
const burstMs = 5_000;

/** Reports whether the top of an element is on screen, above the navigation. @param {string} selector */
function onScreen(selector) {
	const top = document.querySelector(selector)?.getClientRects()[0]?.top ?? -1;
	return top >= 0 && top < innerHeight - 120;
}

/** Announces a part of the home screen. If that part is on screen, only screen readers need the message. @param {string} selector @param {string} text @param {string} name */
function pointTo(selector, text, name) {
	if (onScreen(selector)) {
		const message = make("span", { className: "unseen" }, `${text} ${name}`);
		find("#met").replaceChildren(message);
		setTimeout(() => message.remove(), 5_000);
		return;
	}
	toast("#tap", text, make("strong", {}, make("bdi", {}, name)))
		.addEventListener("click", () => setTimeout(() => document.querySelector(selector)?.scrollIntoView({ block: "nearest" })));
}

/** Returns a function to call after each render. @param {import("../model/visit.js").Visit} visit */
export function notifications(visit) {
	const { store, taps } = visit;
	let scannedMs = store.state.met?.scanned?.atMs, metMs = store.state.met?.atMs ?? 0, known = new Set(taps?.state.received.map(requestID));
	return () => {
		const { met } = store.state, received = taps?.state.received ?? [], request = received.findLast(one => !known.has(requestID(one)));
		known = new Set(received.map(requestID));
		if (request) pointTo(".request-count", words.requests({ n: received.length }), request.name);
		if (!met || document.querySelector(".connect:not([hidden]) [aria-disabled=true]")) return; // Connect is about to open the home screen
		const scanned = met.scanned && met.scanned.atMs !== scannedMs && findPerson(visit, met.scanned.id);
		scannedMs = met.scanned?.atMs;
		if (scanned && isWaiting(scanned)) pointTo(".meeting", companionWords.sent, scanned.card.name);
		if (met.atMs <= metMs) return;
		if (met.atMs - metMs > burstMs && navigator.userActivation?.hasBeenActive) navigator.vibrate?.([60, 60, 120]);
		metMs = met.atMs;
		pointTo(".meeting", words.newFriend, store.friends.find(friend => friend.wearer === met.wearers[0])?.card?.name ?? "");
	};
}
