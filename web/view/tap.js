/** The pin itself: its face, a tap, and what comes next. */

import { loadArt } from "../lib/art.js";
import { bar, make } from "../lib/dom.js";
import { picture, sportName } from "../lib/face.js";
import { SoftwarePin } from "../lib/pin.js";
import { MEDALS } from "../lib/scene.js";
import { inLanguage, lang } from "../lib/words.js";
import * as languages from "../words/companion.js";
import { device } from "./pins.js";

/** @typedef {HTMLElement & { face: import("../lib/scene.js").Face, show: (scene?: string, digits?: string) => void }} Display */

const words = inLanguage(languages);

/** How far it is to an award. @param {HTMLElement} shown @param {string} what @param {number} more friends @param {number} of so many in all */
const way = (shown, what, more, of) => make("li", {}, shown, words.next(more.toLocaleString(lang), what, more === 1), bar(Math.max(of - more, 0) / of));

/** What the next awards are. @param {import("../companion.js").Face} face */
async function ways({ friends = 0, nextBackground: next, nextMedal, thresholds }) {
	const art = await loadArt().catch(() => undefined);
	const medal = MEDALS.indexOf(nextMedal?.medal ?? ""), more = nextMedal?.friendsMore ?? 0;
	return [
		next && way(picture("pinfold-background", { sport: next.background, name: next.name ?? "", "aria-hidden": "true" }),
			sportName(art, next.background, next.name), next.friendsMore ?? 0, thresholds?.friendsPerBackground || 5),
		nextMedal && medal > 0 && way(picture("pinfold-medal", { medal: nextMedal.medal, held: "", "aria-hidden": "true" }), words.medals[medal], more, friends + more),
	].filter(part => !!part);
}

/** @param {import("../companion.js").Visit} visit @returns {import("../companion.js").View} */
export function tap({ pin }) {
	const display = /** @type {Display} */ (document.createElement("pinfold-face"));
	const status = make("p", { role: "status", className: "status" });
	const next = make("ul", { className: "ways" });
	/** @type {AbortController | undefined} */
	let held;
	const hold = make("button", { type: "button", className: "act" }, words.tap);
	hold.addEventListener("click", async () => {
		if (held) return held.abort();
		held = new AbortController();
		hold.textContent = words.takeBack;
		status.textContent = words.held;
		display.show("searching");
		try {
			await /** @type {SoftwarePin} */ (pin).tap(held.signal);
			status.textContent = words.tapped;
		} catch (error) {
			status.textContent = "";
			if (!held.signal.aborted) hold.dispatchEvent(new CustomEvent("problem", { bubbles: true, detail: error }));
		} finally {
			held = undefined;
			hold.textContent = words.tap;
			display.show();
		}
	});

	let friends = 0;
	return {
		element: make("section", { className: "tap" }, make("h1", { className: "unseen" }, words.views.tap), display, next, status, pin instanceof SoftwarePin ? hold : device(pin)),
		async refresh(face) {
			if (face === display.face) return; // this view shows nothing but what the face tells
			const now = face.friends ?? 0;
			if (now > friends) status.textContent = "";
			friends = now;
			display.face = face;
			next.replaceChildren(...await ways(face));
		},
	};
}
