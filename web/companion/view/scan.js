/** The screen that reads a friend's QR code or badge with the camera. It works offline. */

import { publicURL } from "../../lib/site.js";
import { button } from "../../lib/ui/action.js";
import { ask } from "../../lib/ui/dialog.js";
import { drawNow, h, redraw } from "../../lib/ui/draw.js";
import companionWords from "../../words/companion.js";
import meetingWords from "../../words/meeting.js";
import { canConnect, offerFragment, signCode } from "../model/address.js";
import * as camera from "../scan/camera.js";
import { find } from "./screen.js";

const words = { ...companionWords, ...meetingWords };

/** The fragment that opens the link of an offer, a badge or a sign, or "". @param {string} text */
const fragmentOf = text => canConnect(text) ? offerFragment(text) : signCode(text) && `#place=${signCode(text)}`;
/** @param {string} text */
const canOpen = text => canConnect(text) || !!signCode(text);

/** Reports whether scanned text is the link of an offer, a badge or a sign at this event's address. @param {string} text */
const isOurs = text => URL.canParse(text) && [location.origin, new URL(publicURL).origin].includes(new URL(text).origin) && canOpen(text);

/** Asks for a friend's link. An installed app needs this, because the phone opens links in the browser. */
export async function pasteLink() {
	let link = "";

	/** @param {{ target: HTMLInputElement }} event */
	function oninput({ target }) {
		link = target.value;
		target.setCustomValidity(canOpen(link) ? "" : words.damagedOffer);
	}

	const content = () => h("label", {}, words.link,
		h("input", { required: true, autocomplete: "off", autocapitalize: "none", spellcheck: false, value: link, oninput }));
	if (await ask({ title: words.pasteLink, content, answers: { open: words.proceed }, cancel: words.no })) location.hash = fragmentOf(link);
}

/** @returns {import("./screen.js").View} */
export function scan() {
	let status = "";
	/** @type {{ text: string, retry: () => unknown } | undefined} */
	let failure;

	/** @param {AbortSignal} signal */
	async function open(signal) {
		failure = undefined;
		status = words.aim;
		drawNow();
		const video = /** @type {HTMLVideoElement} */ (find(".viewfinder video"));
		try {
			for await (const text of camera.scan(video, signal)) {
				if (isOurs(text)) return location.replace(fragmentOf(text));
				status = words.otherCode;
				redraw();
			}
		} catch (error) {
			if (signal.aborted) return;
			const { problem = "failed" } = /** @type {{ problem?: camera.Problem }} */ (error);
			failure = { text: words.camera[problem], retry: () => open(signal) };
			redraw();
		}
	}

	const draw = () => h("section", { className: "scan" },
		h("h1", {}, words.views.scan),
		h("div", { className: failure ? "viewfinder off" : "viewfinder" },
			h("video", { ariaHidden: "true" }),
			h("p", { role: "status" }, status),
			h("p", { role: "alert" }, failure?.text),
			failure && h("button", { className: "act", onclick: failure.retry }, words.retry)),
		h("menu", {}, h("a", { href: "#tap", className: "back" }, words.showMyQR), button(words.pasteLink, { run: pasteLink })));

	return { draw, open };
}
