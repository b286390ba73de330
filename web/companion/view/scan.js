/** The screen that reads a friend's QR code or badge with the camera. It works offline. */

import { ask, button, make } from "../../lib/dom.js";
import { publicURL } from "../../lib/site.js";
import companionWords from "../../words/companion.js";
import meetingWords from "../../words/meeting.js";
import { canConnect, offerFragment, signCode } from "../model/address.js";
import * as camera from "../scan/camera.js";
import { setText } from "./screen.js";

const words = { ...companionWords, ...meetingWords };

/** The fragment that opens the link of an offer, a badge or a sign, or "". @param {string} text */
const fragmentOf = text => canConnect(text) ? offerFragment(text) : signCode(text) && `#place=${signCode(text)}`;
/** @param {string} text */
const canOpen = text => canConnect(text) || !!signCode(text);

/** Reports whether scanned text is the link of an offer, a badge or a sign at this event's address. @param {string} text */
const isOurs = text => URL.canParse(text) && [location.origin, new URL(publicURL).origin].includes(new URL(text).origin) && canOpen(text);

/** Asks for a friend's link. An installed app needs this, because the phone opens links in the browser. */
export async function pasteLink() {
	const input = make("input", { required: true, autocomplete: "off", autocapitalize: "none", spellcheck: false });
	input.addEventListener("input", () => input.setCustomValidity(canOpen(input.value) ? "" : words.damagedOffer));
	if (await ask(words.pasteLink, [], { open: words.proceed }, words.no, make("label", {}, words.link, input))) location.hash = fragmentOf(input.value);
}

/** @returns {import("./screen.js").View} */
export function scan() {
	const video = make("video", { ariaHidden: "true" }), status = make("p", { role: "status" }), retry = make("button", { className: "act" }, words.retry);
	const failure = make("p", { role: "alert" }), viewfinder = make("div", { className: "viewfinder" }, video, status, failure, retry);

	/** @param {AbortSignal} signal */
	async function open(signal) {
		retry.onclick = () => open(signal);
		retry.hidden = true;
		viewfinder.classList.remove("off");
		setText(failure, "");
		setText(status, words.aim);
		try {
			for await (const text of camera.scan(video, signal)) {
				if (isOurs(text)) return location.replace(fragmentOf(text));
				setText(status, words.otherCode);
			}
		} catch (error) {
			if (signal.aborted) return;
			setText(failure, words.camera[/** @type {{ problem?: keyof typeof words.camera }} */ (error).problem ?? "failed"]);
			viewfinder.classList.add("off");
			retry.hidden = false;
		}
	}

	return {
		element: make("section", { className: "scan" }, make("h1", {}, words.views.scan), viewfinder,
			make("menu", {}, make("a", { href: "#tap", className: "back" }, words.showMyQR), button(words.pasteLink, pasteLink))),
		open,
		render() {},
	};
}
