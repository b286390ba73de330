/** The home screen: the QR code, the person just met, requests, the pin's face and the next awards. */

import { collectibleName } from "../../lib/brand.js";
import { bar, button, fill, make } from "../../lib/dom.js";
import { picture } from "../../lib/face.js";
import { SoftwarePin } from "../../lib/pin.js";
import { MEDALS } from "../../lib/scene.js";
import { inLanguage, lang } from "../../lib/words.js";
import * as awardLanguages from "../../words/awards.js";
import * as languages from "../../words/companion.js";
import { accountReminder } from "./account.js";
import { handoverNotice } from "./browsers.js";
import { meeting } from "./meeting.js";
import { offerPanel } from "./offer.js";
import { device } from "./pins.js";
import { requests } from "./requests.js";
import { closingNotice, untilClosingMs, whyNoTaps } from "./schedule.js";

/** @import { Visit } from "../model/visit.js" */
/** @typedef {HTMLElement & { face: import("../../lib/scene.js").Face, show: (scene?: string, digits?: string) => void }} Display */

const words = inLanguage(languages);

/** How far it is to an award. @param {HTMLElement} shown @param {string} what @param {number} more friends @param {number} of so many in all */
const way = (shown, what, more, of) => make("li", {}, shown, words.next(more.toLocaleString(lang), what, more === 1), bar(Math.max(of - more, 0) / of));

/** What the next awards are. @param {import("../../lib/messages.js").Face} face */
function ways({ friends = 0, nextBackground: next, nextMedal, thresholds }) {
	const medal = MEDALS.indexOf(nextMedal?.medal ?? ""), more = nextMedal?.friendsMore ?? 0;
	return [
		next && way(picture("pinfold-background", { sport: next.background, name: next.name ?? "", "aria-hidden": "true" }),
			collectibleName(next.background, next.name), next.friendsMore ?? 0, thresholds?.friendsPerBackground || 5),
		nextMedal && medal > 0 && way(picture("pinfold-medal", { medal: nextMedal.medal, held: "", "aria-hidden": "true" }), inLanguage(awardLanguages).medals[medal], more, friends + more),
	].filter(part => !!part);
}

/** Gives the wearer of a hardware pin a phone pin, too. @param {Visit} visit */
export function addPhonePin(visit) {
	return make("div", {}, make("p", {}, words.phonePinMeans), button(words.phonePin, async () => {
		await visit.actions.addPhonePin();
		visit.end();
	}));
}

/** @param {Visit} visit @returns {import("./screen.js").View} */
export function tap(visit) {
	const { pin, store, taps } = visit, display = /** @type {Display} */ (document.createElement("pinfold-face")), next = make("ul", { className: "ways" });
	const pending = taps && requests(taps), offer = taps && pending && offerPanel(visit, taps, pending.count);
	const met = meeting(visit), closing = closingNotice(visit), reminder = accountReminder(visit);
	return {
		element: make("section", { className: "tap" }, make("h1", { className: "unseen" }, words.views.tap), handoverNotice(visit), offer?.element,
			make("div", { className: "news" }, met.element, closing.element, make("div", { className: "progress" }, display, next),
				!(pin instanceof SoftwarePin) && device(pin), offer?.links ?? addPhonePin(visit), pending?.element, reminder.element)),
		open: offer?.open,
		render() {
			const { face } = store.state;
			for (const part of [pending, offer, met, reminder]) part?.render();
			closing.render(!offer || !whyNoTaps(visit)); // otherwise it takes the place of the code
			next.hidden = untilClosingMs(visit) <= 0;
			if (!face) return;
			if (face !== display.face) display.face = face;
			fill(next, [face.friends, face.nextBackground, face.nextMedal, collectibleName(face.nextBackground?.background)], () => ways(face));
		},
	};
}
