/** Announces new backgrounds, medals and completed series, once per device, in a banner that closes automatically. */

import { collectible, collectibleName, loadBrand, refreshBrand } from "../../lib/brand.js";
import "../../lib/face.js";
import { MEDALS } from "../../lib/scene.js";
import { change } from "../../lib/store.js";
import { button } from "../../lib/ui/action.js";
import { attach, h, redraw } from "../../lib/ui/draw.js";
import { medalImage } from "../../lib/ui/pins.js";
import words from "../../words/awards.js";
import { serialize } from "../model/serialize.js";
import { backgroundStatus, medalName, shareMedal } from "./awards.js";
import { find } from "./screen.js";
import { completedText, drawCompleted, takeCompleted } from "./trade-complete.js";
import { showsPictures, wearableNote, wearableStatus } from "./wearable.js";
import { ribbonOf, wear, wearStatus, wornDesign } from "./wearing.js";

/** @param {string} id of an award @returns {id is import("../model/actions.js").Medal} */
const isMedal = id => MEDALS.includes(id);
const titleOf = (/** @type {string} */ id) => isMedal(id) ? words.won : words.unlocked;
const nameOf = (/** @type {string} */ id) => isMedal(id) ? medalName(id) : collectibleName(id);

/** The IDs of the awards held: medals first, then backgrounds, each newest first. @param {import("../../lib/messages.js").GetAwardsResponse} awards @returns {string[]} */
const heldIn = ({ medals = [], backgrounds = [] }) =>
	[...backgrounds.filter(award => !award.revoked).map(award => award.background), ...medals.map(award => award.medal)].reverse();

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

/** The banner's CSS animation is its timer: awards.css pauses it while the banner is in use. */
function restartTimer() {
	for (const animation of document.querySelector(".celebration")?.getAnimations() ?? []) animation.currentTime = 0;
}

/** Returns a function to call after each update. @param {import("../model/visit.js").Visit} visit */
export function celebrations(visit) {
	const { app, signal, store } = visit;
	/** The IDs in the banner. @type {string[]} */
	let shown = [];
	/** The series in the banner. @type {import("../model/editions.js").Page[]} */
	let completed = [];
	/** The awards that were last compared with the celebrated ones. @type {string | undefined} */
	let checked;
	/** The background that was last chosen in the banner. */
	let choice = "";
	/** The newest awards for screen readers, until a background is chosen. */
	let news = "";

	function close() {
		if (document.activeElement?.closest(".celebration")) find("main").focus({ preventScroll: true });
		shown = [];
		completed = [];
		choice = "";
		news = "";
	}

	/** @param {string} background */
	function choose(background) {
		choice = background;
		news = "";
		wear(visit, { background });
	}

	/** It is "" until the chosen background is in use or waits for a connection. */
	const choiceStatus = () => choice && choice === wornDesign(visit)?.background ? backgroundStatus(visit) : "";

	/** @param {string} background */
	function useButton(background) {
		const mark = wearStatus(visit) === "waiting" ? words.saved : words.inUse;
		return button(background === choice && choiceStatus() ? `✓ ${mark}` : words.use, {
			className: "act",
			value: background,
			ariaLabel: `${words.use}: ${nameOf(background)}`,
			subject: background,
			run: () => choose(background),
		});
	}

	/** @param {string} id */
	const drawAward = id => h("li", { key: id },
		isMedal(id) ? medalImage(ribbonOf(id)) : h("pinfold-background", { sport: id, ariaHidden: "true" }),
		h("p", {}, h("small", {}, titleOf(id)), h("strong", {}, h("bdi", {}, nameOf(id)))),
		isMedal(id) ? shareMedal({ visit, medal: id }) : useButton(id));

	const drawWearable = () => showsPictures(visit) && h("li", { className: "wearing" }, wearableNote(visit, "background"), wearableStatus(visit));

	const drawBanner = () => h("aside", {
		className: document.hidden ? "celebration paused" : "celebration",
		ariaLabel: words.newAwards,
		onpointerdown: restartTimer,
		onanimationend: event => event.target === event.currentTarget && close(),
		onkeydown: event => event.key === "Escape" && close(),
	},
	h("ul", {}, completed.map(page => drawCompleted(visit, page)), shown.map(drawAward), !!choice && drawWearable()),
	button("×", { ariaLabel: `${words.close}: ${words.newAwards}`, run: close }));

	// Screen readers announce changes only in a live region that already exists.
	const draw = () => [h("p", { role: "status", className: "unseen" }, news || choiceStatus()), shown.length + completed.length > 0 && drawBanner()];

	/** @param {string[]} fresh */
	function add(fresh) {
		shown = [...fresh, ...shown].sort((a, b) => MEDALS.indexOf(b) - MEDALS.indexOf(a)); // the best medal first
		news = fresh.map(id => `${titleOf(id)} ${nameOf(id)}`).join(". ");
		restartTimer();
	}

	attach(draw, { signal, before: find("main") });
	document.addEventListener("visibilitychange", () => {
		restartTimer();
		redraw();
	}, { signal });

	const checkAwards = serialize(async () => {
		const { wearer } = app;
		const held = store.state.awards && heldIn(store.state.awards);
		if (!held || held.join() === checked || !wearer) return;
		await loadBrand();
		if (held.some(id => !isMedal(id) && !collectible(id))) await refreshBrand(); // the rules may have changed
		if (held.length > 0) await screenFree();
		const fresh = await claim(wearer, held);
		checked = held.join();
		shown = shown.filter(id => held.includes(id));
		if (fresh.length > 0) add(fresh);
		if (!shown.length && !completed.length) close();
		redraw();
	});

	return () => {
		checkAwards();
		const fresh = takeCompleted(visit);
		if (!fresh.length) return;
		completed = [...fresh, ...completed];
		news = completedText(fresh);
		restartTimer();
	};
}
