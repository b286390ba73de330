/** The screen that a scanned QR code opens. Nothing is signed before the person presses Connect. */

import { sleep } from "../../lib/api.js";
import { button, make } from "../../lib/dom.js";
import { parseOffer } from "../../lib/offer.js";
import { inLanguage } from "../../lib/words.js";
import * as languages from "../../words/companion.js";
import { checkRules } from "./offer.js";
import { find, toast } from "./screen.js";
import { addPhonePin } from "./tap.js";

const words = inLanguage(languages);
const answerWaitMs = 700;

/** @param {import("../companion.js").Visit} visit @returns {import("../companion.js").View & { open: (link: string) => Promise<void> }} */
export function connect(visit) {
	const { app, taps } = visit, element = make("section", { className: "connect" });
	const back = (text = words.showMyQR) => make("a", { href: "#tap", className: "back" }, text);
	let opening = new AbortController();

	/**
	 * Sends the request and leaves the screen once the page has announced the friend, or if that takes long.
	 * Leaving at once would delay the tap, because drawing the pin's face blocks the page.
	 * @param {import("../../lib/taps.js").Taps} taps @param {import("../../lib/offer.js").Offer} offer @param {string} name
	 */
	async function send(taps, offer, name) {
		const { hash } = location, greeted = new AbortController();
		opening.abort();
		app.addEventListener("greeted", () => greeted.abort(), { once: true });
		await taps.connect(offer, name);
		if (app.online) await sleep(answerWaitMs, greeted.signal);
		if (!find("#met").hasChildNodes()) toast("#tap", words.requestSent);
		if (location.hash === hash) location.replace("#tap");
	}

	/** @param {string} link */
	async function open(link) {
		opening.abort();
		const { signal } = opening = new AbortController(), offer = parseOffer(link);
		/** Replaces the Connect button with the reason why it cannot work. @param {string} text @param {Node} [action] */
		const refuse = (text, action = back()) => {
			if (signal.aborted) return;
			opening.abort();
			element.replaceChildren(make("h1", {}, text), action);
		};
		if (!offer) return refuse(words.damagedOffer);
		if (!taps) return refuse(words.connectTitle, addPhonePin(visit));
		if (offer.pin === taps.pin) return refuse(words.ownOffer);

		const name = make("strong", { dir: "auto" }), organisation = make("span", { dir: "auto" }, words.scannedPerson);
		element.replaceChildren(make("h1", {}, words.connectTitle), make("p", { className: "who", role: "status" }, name, organisation),
			make("p", {}, words.connectMeans), button(words.connect, () => send(taps, offer, name.textContent), { className: "act" }), back(words.notNow));

		let unavailable = "";
		const rules = checkRules(visit, reason => { unavailable = reason; }).then(() => unavailable && refuse(unavailable)); // cached rules may be outdated
		const preview = await taps.preview(offer.pin, signal).catch(error => ({ relation: error.reason, name: "", organisation: "" })); // Connect works offline
		await rules;
		[name.textContent, organisation.textContent] = [preview.name, preview.organisation || (preview.name ? "" : words.scannedPerson)];
		if (preview.relation === "RELATION_SELF") refuse(words.ownOffer);
		if (preview.relation === "RELATION_FRIEND") refuse(words.alreadyFriends, make("a", { href: "#friends", className: "back" }, make("bdi", {}, preview.name || words.views.friends)));
		if (preview.relation === "RELATION_BLOCKED") refuse(words.youBlocked, make("a", { href: "#me", className: "back" }, words.views.me));
		if (preview.relation === "UNKNOWN_PEER") refuse(words.problems.UNKNOWN_PEER);
	}

	return { element, open, refresh() {} };
}
