/** The screen that a scanned QR code opens. Nothing is signed before the person presses Connect. */

import { sleep } from "../../lib/api.js";
import { button, fill, make } from "../../lib/dom.js";
import { nameInLink, parseOffer } from "../../lib/offer.js";
import { inLanguage } from "../../lib/words.js";
import * as companion from "../../words/companion.js";
import * as languages from "../../words/meeting.js";
import { takeOffer } from "../model/address.js";
import { whyNoTaps } from "./schedule.js";
import { setText, toast } from "./screen.js";
import { addPhonePin } from "./tap.js";

const words = { ...inLanguage(companion), ...inLanguage(languages) };
const answerWaitMs = 700;

/** @param {string} [href] @param {string} [text] */
const back = (href = "#tap", text = words.showMyQR) => make("a", { href, className: "back" }, make("bdi", {}, text));

/** @param {import("../model/visit.js").Visit} visit @returns {import("./screen.js").View} */
export function connect(visit) {
	const { app, store, taps } = visit, element = make("section", { className: "connect" });
	const name = make("strong", { dir: "auto" }), organisation = make("span", { dir: "auto" }), shares = make("p");
	let link = "";
	/** The gateway's description of the person. After an error, the relation is its reason. @type {{ relation?: string, wearer?: string, name?: string, organisation?: string }} */
	let preview = {};

	/**
	 * Sends the request, and opens the home screen once the friend has arrived, or if that takes long.
	 * Leaving at once would delay the tap, because drawing the pin's face blocks the page.
	 */
	async function send() {
		const offer = parseOffer(link), { hash } = location, before = store.state.met, done = new AbortController();
		if (!offer || !taps) return;
		store.addEventListener("change", () => { if (store.state.met !== before) done.abort(); }, { signal: done.signal });
		await taps.connect(offer, name.textContent, preview.wearer);
		if (app.online) await sleep(answerWaitMs, done.signal);
		if (!done.signal.aborted) toast("#tap", words.requestSent);
		done.abort();
		if (location.hash === hash) location.replace("#tap");
	}

	/** Why Connect cannot work, and what to offer instead. @returns {[string, () => Node] | undefined} */
	function obstacle() {
		const offer = parseOffer(link), { relation } = preview, noTaps = whyNoTaps(visit);
		if (!offer) return [words.damagedOffer, back];
		if (!taps) return [words.connectTitle, () => addPhonePin(visit)];
		if (offer.pin === taps.pin || relation === "RELATION_SELF") return [words.ownOffer, back];
		if (noTaps) return [noTaps, back];
		if (relation === "RELATION_FRIEND") return [words.alreadyFriends, () => back("#friends", preview.name || words.views.friends)];
		if (relation === "RELATION_BLOCKED") return [words.youBlocked, () => back("#me", words.views.me)];
		return relation === "UNKNOWN_PEER" ? [words.problems.UNKNOWN_PEER, back] : undefined;
	}

	function render() {
		const found = obstacle(), mine = visit.sharedCard, named = preview.name || nameInLink(link);
		const shared = [mine.name, mine.organisation, ...mine.handles.map(handle => handle.text), mine.note && "…"].filter(Boolean);
		setText(name, named);
		setText(organisation, preview.organisation || (named ? "" : words.scannedPerson));
		setText(shares, shared.length > 0 ? words.youShare(shared.map(text => `\u2068${text}\u2069`).join(" · ")) : store.state.card ? words.youShareNoContact : "");
		fill(element, [link, found?.[0]], () => found ? [make("h1", {}, found[0]), found[1]()] : [
			make("h1", {}, words.connectTitle), make("p", { className: "who", role: "status" }, name, organisation), shares,
			button(words.connect, send, { className: "act" }), make("small", {}, words.connectMeans), back("#tap", words.notNow),
		]);
	}

	return {
		element, render,
		open(signal) {
			[link, preview] = [takeOffer(), {}];
			const offer = parseOffer(link);
			if (offer) void taps?.preview(offer.pin, signal).catch(error => ({ relation: error.reason })).then(result => { // Connect also works offline
				if (signal.aborted) return;
				preview = result;
				render();
			});
		},
	};
}
