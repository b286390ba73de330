/** Help for people who joined, or are about to join, in the wrong browser. See docs/guides/accounts.md. */

import { call, persist } from "../../lib/api.js";
import { codeLink, randomCode } from "../../lib/code.js";
import { SoftwarePin } from "../../lib/pin.js";
import { button } from "../../lib/ui/action.js";
import { h } from "../../lib/ui/draw.js";
import { copyButton } from "../../lib/ui/share.js";
import browserWords from "../../words/browsers.js";
import companionWords from "../../words/companion.js";
import { retryStatus } from "./connection.js";
import { explained } from "./explained.js";
import { pinForm } from "./pins.js";
import { isInApp } from "./platform.js";
import { actionButton, screen } from "./screen.js";
import { emailLinkButton } from "./signin.js";

/** @import { Pin } from "../../lib/pin.js" */

const words = { ...companionWords, ...browserWords };

/** The sessionStorage key that makes the home screen offer Add a device. */
export const handoverFlag = "pinfold handover";

/** Returns a warning with a Copy link button in an in-app browser, and false elsewhere. @param {string} link to open in the main browser */
export const inAppWarning = link => isInApp() && h("div", { className: "notice in-app" },
	explained(words.inApp, words.inAppMeans),
	copyButton({ label: words.copyLink, text: link }));

/** The link of a code, which takes a pending scan along to another browser. @param {string} code @param {string} offer a fragment, or "" */
export const linkWithOffer = (code, offer) => codeLink(code) + offer.replace("#", "&");

/**
 * Handles an invitation that was used in another browser: it offers to move a new account here, or else explains Add a device.
 * @param {string} code @param {{ movable: boolean, offer: string }} options offer is the pending scan, or ""
 * @returns {Promise<Pin>}
 */
export const joinedElsewhere = (code, { movable, offer }) => new Promise(resolve => {
	const newCode = randomCode();
	const status = retryStatus();

	const explain = () => screen(() => [
		h("h1", {}, words.elsewhere),
		h("ol", { className: "guide" }, words.elsewhereSteps.map(step => h("li", {}, step))),
		pinForm(resolve),
		emailLinkButton(resolve),
		offer && h("p", {}, words.scanKept),
		explained(words.noLuck, words.elsewhereGone),
	]);

	async function move() {
		try {
			await persist(() => call("MoveService/MoveAccount", { code, newCode }), { failed: status.failed });
		} catch (error) {
			if (/** @type {{ reason?: string }} */ (error).reason === "CODE_SPENT") return explain();
			throw error;
		}
		const pin = await SoftwarePin.of(newCode, "CODE_KIND_JOIN");
		await pin.takeUp();
		resolve(pin);
	}

	if (!movable) return explain();
	screen(() => [
		h("h1", {}, words.elsewhere),
		inAppWarning(linkWithOffer(code, offer)),
		h("p", {}, words.moveMeans),
		actionButton(words.move, { className: "act", subject: "move", run: move }),
		button(words.useBoth, { run: explain }),
		emailLinkButton(resolve),
		status.draw(),
	]);
});
