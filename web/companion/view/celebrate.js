/** Announces new backgrounds and medals, once per device, in a banner that closes automatically. */

import { persist } from "../../lib/api.js";
import { collectible, collectibleName, loadBrand, refreshBrand } from "../../lib/brand.js";
import { arrange, button, make } from "../../lib/dom.js";
import { picture } from "../../lib/face.js";
import { MEDALS } from "../../lib/scene.js";
import { change } from "../../lib/store.js";
import { inLanguage } from "../../lib/words.js";
import * as languages from "../../words/awards.js";
import { shareMedal } from "./awards.js";

/** @typedef {import("../../lib/api.js").Message} Message */

const words = inLanguage(languages);
// Screen readers announce changes only in a live region that already exists.
const announcer = make("p", { role: "status", className: "unseen" });

/** The IDs of the awards held: medals first, then backgrounds, each newest first. @param {Message} awards @returns {string[]} */
const heldIn = ({ medals = [], backgrounds = [] }) =>
	[...backgrounds, ...medals].filter(award => !award.revoked).map(award => award.medal ?? award.background).reverse();

/**
 * Records the awards as celebrated and returns the new ones. The transaction gives each award to only one tab.
 * The first call on a device returns none, so a newly added phone does not replay the wearer's history.
 * @param {string} wearer @param {string[]} held
 */
const claim = (wearer, held) => change(async c => {
	/** @type {string[] | undefined} */
	const before = await c.get(["celebrated", wearer]);
	const fresh = held.filter(id => !before?.includes(id));
	if (!before || fresh.length) c.put(["celebrated", wearer], [...before ?? [], ...fresh]);
	return before ? fresh : [];
});

/** Waits while a dialog or the Connect screen is open. The banner is inert behind the first, and would cover the name on the second. */
async function screenFree() {
	while (document.querySelector("dialog[open], .connect:not([hidden])")) await new Promise(resolve => setTimeout(resolve, 250));
}

/**
 * Returns a function that the page calls with every face from the gateway.
 * @param {import("../companion.js").Visit} visit
 * @returns {(face: import("../companion.js").Face) => Promise<void>}
 */
export function celebrations(visit) {
	const { app, memory } = visit;
	const list = make("ul");
	const banner = make("aside", { className: "celebration", ariaLabel: words.newAwards }, list, button("×", close, { ariaLabel: words.close }));
	/** The IDs in the banner. @type {string[]} */
	let shown = [];
	let checked = "";

	function close() {
		if (banner.contains(document.activeElement)) document.querySelector("main")?.focus({ preventScroll: true });
		banner.remove();
		arrange(list, []);
		announcer.textContent = "";
		shown = [];
	}

	/** The banner's CSS animation is its timer: awards.css pauses it while the banner is in use. */
	function restartTimer() {
		for (const animation of banner.getAnimations()) animation.currentTime = 0;
	}

	/** @param {string} background @param {string} name */
	function useButton(background, name) {
		const use = button(words.use, async () => {
			const waits = await memory.send("ChooseBackground", { background });
			for (const other of list.querySelectorAll("[value]")) other.textContent = words.use;
			use.textContent = `✓ ${waits ? words.saved : words.inUse}`;
			announcer.textContent = waits ? words.waiting : words.chosen(name);
		}, { className: "act", value: background, ariaLabel: `${words.use}: ${name}` });
		return use;
	}

	/** @param {string[]} fresh */
	function show(fresh) {
		const describe = (/** @type {string} */ id) => MEDALS.includes(id) ? [words.won, words.medals[MEDALS.indexOf(id)]] : [words.unlocked, collectibleName(id)];
		shown = [...fresh, ...shown];
		if (!shown.length) return close();
		arrange(list, shown.map(id => [id, () => {
			const medal = MEDALS.includes(id), [title, name] = describe(id);
			return make("li", {},
				medal ? picture("pinfold-medal", { medal: id, held: "", "aria-hidden": "true" }) : picture("pinfold-background", { sport: id, "aria-hidden": "true" }),
				make("p", {}, make("small", {}, title), make("strong", {}, name)), medal ? shareMedal(visit, id) : useButton(id, name));
		}]));
		if (!fresh.length) return;
		if (!banner.isConnected) announcer.after(banner);
		announcer.textContent = fresh.map(id => describe(id).join(" ")).join(". ");
		restartTimer();
	}

	document.querySelector("main")?.before(announcer);
	document.addEventListener("visibilitychange", () => {
		banner.classList.toggle("paused", document.hidden);
		restartTimer();
	});
	banner.addEventListener("pointerdown", restartTimer);
	banner.addEventListener("animationend", event => event.target === banner && close());
	banner.addEventListener("keydown", event => event.key === "Escape" && close());
	app.addEventListener("ended", close);

	return async face => {
		// What comes next is part of the key: after a revocation and a new award, the totals can be the same as before.
		const key = [face.backgrounds, face.medal, face.nextBackground?.background, face.nextMedal?.medal].join(), { wearer } = app;
		if (key === checked || !wearer) return;
		checked = key;
		let awards = {};
		if (face.backgrounds || MEDALS.indexOf(face.medal ?? "") > 0) {
			awards = await persist(() => app.call("GetAwards", { minSeq: face.reflected?.awards ?? face.seq }));
			if (key === checked) await memory.see("GetAwards", awards); // the gallery shows a new award offline too
			await loadBrand();
			if (heldIn(awards).some(id => !MEDALS.includes(id) && !collectible(id))) await refreshBrand(); // the rules may have changed
			await screenFree();
			if (key !== checked) return; // a newer face takes over
		}
		const held = heldIn(awards), fresh = await claim(wearer, held);
		shown = shown.filter(id => held.includes(id));
		show(fresh);
	};
}
