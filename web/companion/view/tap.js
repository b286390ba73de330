/** The first view: the pin's face, the next awards, and the QR code that makes friends. */

import { App } from "../../lib/app.js";
import { collectibleName, loadBrand } from "../../lib/brand.js";
import { bar, button, fill, make } from "../../lib/dom.js";
import { picture } from "../../lib/face.js";
import { SoftwarePin } from "../../lib/pin.js";
import { MEDALS } from "../../lib/scene.js";
import { inLanguage, lang } from "../../lib/words.js";
import * as awardLanguages from "../../words/awards.js";
import * as languages from "../../words/companion.js";
import { accountReminder, createCode, revealFlag } from "./account.js";
import { offerPanel } from "./offer.js";
import { device } from "./pins.js";
import { requests } from "./requests.js";

/** @typedef {HTMLElement & { face: import("../../lib/scene.js").Face, show: (scene?: string, digits?: string) => void }} Display */

const words = inLanguage(languages);

/** How far it is to an award. @param {HTMLElement} shown @param {string} what @param {number} more friends @param {number} of so many in all */
const way = (shown, what, more, of) => make("li", {}, shown, words.next(more.toLocaleString(lang), what, more === 1), bar(Math.max(of - more, 0) / of));

/** What the next awards are. @param {import("../companion.js").Face} face */
async function ways({ friends = 0, nextBackground: next, nextMedal, thresholds }) {
	await loadBrand();
	const medal = MEDALS.indexOf(nextMedal?.medal ?? ""), more = nextMedal?.friendsMore ?? 0;
	return [
		next && way(picture("pinfold-background", { sport: next.background, name: next.name ?? "", "aria-hidden": "true" }),
			collectibleName(next.background, next.name), next.friendsMore ?? 0, thresholds?.friendsPerBackground || 5),
		nextMedal && medal > 0 && way(picture("pinfold-medal", { medal: nextMedal.medal, held: "", "aria-hidden": "true" }), inLanguage(awardLanguages).medals[medal], more, friends + more),
	].filter(part => !!part);
}

/** How often the view checks the account for reminders. */
const remindEveryMs = 300_000;

/** Gives the wearer of a hardware pin a phone pin, too. @param {import("../companion.js").Visit} visit */
export function addPhonePin({ app, pin, restart }) {
	return make("div", {}, make("p", {}, words.phonePinMeans), button(words.phonePin, async () => {
		const phone = await SoftwarePin.of((await createCode(app, "device")).code);
		await (await App.of(phone)).enter();
		await pin.setPhonePin(phone);
		restart();
	}));
}

/** @param {import("../companion.js").Visit} visit @returns {import("../companion.js").View} */
export function tap(visit) {
	const { pin, taps } = visit, display = /** @type {Display} */ (document.createElement("pinfold-face"));
	const next = make("ul", { className: "ways" }), reminder = make("p", { className: "reminder" }), offer = taps && offerPanel(visit, taps);
	let remindedMs = 0, friends = 0;

	/** @param {number} now friends */
	async function remind(now) {
		if (Date.now() - remindedMs < remindEveryMs && (friends > 0 || now === 0)) return;
		[remindedMs, friends] = [Date.now(), now];
		const text = await accountReminder(visit, now).catch(() => void (remindedMs = 0)); // tried again with the next refresh
		if (text !== undefined) fill(reminder, text, () => text ? [make("a", { href: "#me", onclick: () => { sessionStorage.setItem(revealFlag, "yes"); } }, text)] : []);
	}
	addEventListener("hashchange", () => { if (location.hash === "#me") remindedMs = 0; });

	return {
		element: make("section", { className: "tap" }, make("h1", { className: "unseen" }, words.views.tap), make("div", { className: "progress" }, display, next),
			!(pin instanceof SoftwarePin) && device(pin), offer?.element ?? addPhonePin(visit), taps && requests(taps), reminder),
		async refresh(face) {
			const loading = [offer?.refresh(), remind(face.friends ?? 0)];
			if (face !== display.face) {
				display.face = face;
				next.replaceChildren(...await ways(face));
			}
			await Promise.all(loading);
		},
	};
}
