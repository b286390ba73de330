/** Medals with their proofs, and the gallery of backgrounds. */

import { brand, collectibleName } from "../../lib/brand.js";
import { fromBase64, toText } from "../../lib/bytes.js";
import "../../lib/face.js";
import { pack } from "../../lib/link.js";
import { MEDALS } from "../../lib/scene.js";
import { publicURL } from "../../lib/site.js";
import { Action, button } from "../../lib/ui/action.js";
import { ask } from "../../lib/ui/dialog.js";
import { component, h } from "../../lib/ui/draw.js";
import { medalImage } from "../../lib/ui/pins.js";
import { Resource } from "../../lib/ui/resource.js";
import { copyButton } from "../../lib/ui/share.js";
import words from "../../words/awards.js";
import { bar } from "./bar.js";
import { download, downloadHelp } from "./download.js";
import { drawProof } from "./proof.js";
import { recapLink } from "./schedule.js";
import { actionButton, failure } from "./screen.js";
import { wearableNote, wearableStatus } from "./wearable.js";
import { ribbonOf, shownPin, wear, wearStatus } from "./wearing.js";

/**
 * @import { GetAwardsResponse } from "../../lib/messages.js"
 * @import { Medal } from "../model/actions.js"
 * @import { Visit } from "../model/visit.js"
 * @import { Link } from "./proof.js"
 */

export const allMedals = /** @type {Medal[]} */ (MEDALS.slice(1));

/** @param {string} medal such as MEDAL_GOLD */
export const medalName = medal => words.medals[MEDALS.indexOf(medal)];

/** The link to the page that checks a certificate. @param {Medal} medal @param {Uint8Array} file @returns {Promise<Link>} */
const linkTo = async (medal, file) => ({ title: medalName(medal), url: `${publicURL}/check#${await pack(file)}` });

/**
 * A button that shares a medal's short certificate, which discloses no friends. Safari allows sharing and copying only directly in a
 * press, so the link is prepared when the button appears. The last certificate is stored for sharing offline.
 */
export const shareMedal = component((/** @type {{ visit: Visit, medal: Medal }} */ { visit, medal }) => {
	const link = new Resource(async () => linkTo(medal, await visit.actions.certificate(medal, true)));
	const action = new Action();
	const ariaLabel = `${words.share}: ${medalName(medal)}`;
	const share = (/** @type {string} */ url) => ({ title: medalName(medal), url });

	async function onmount() {
		const stored = visit.store.state[medal];
		if (stored) link.set(await linkTo(medal, fromBase64(stored.certificate)));
		await link.refresh();
	}

	/** If the link is not ready, a press tries again and reports the error. */
	async function loadURL() {
		await link.refresh();
		if (!link.value) throw link.error;
		return link.value.url;
	}

	return () => [
		copyButton({ label: words.share, text: link.value?.url ?? loadURL, share, className: "act", ariaLabel, action, onmount }),
		failure(action),
	];
});

/** Downloads a medal's proof, after the wearer has chosen what it discloses, and returns its link. @param {Visit} visit @param {Medal} medal */
async function downloadProof({ actions }, medal) {
	const form = await ask({
		title: words.download({ name: medalName(medal) }),
		lines: [words.proofShort, words.proofFull],
		answers: { short: words.short, full: words.full },
		cancel: words.cancel,
	});
	if (!form) return undefined;
	const file = await actions.certificate(medal, form === "short");
	download("certificate", { name: `medal-${ribbonOf(medal)}.json`, type: "application/json", content: toText(file) });
	return linkTo(medal, file);
}

/** @param {Visit} visit @param {GetAwardsResponse} awards @param {Medal} medal */
function drawProgress({ finished }, { thresholds, friends }, medal) {
	const threshold = thresholds?.[/** @type {"gold"} */ (ribbonOf(medal))] ?? 0;
	const left = Math.max(threshold - friends, 0);
	return h("span", {}, bar(friends / (friends + left || 1)), !finished && words.left({ n: left }));
}

/** @param {Visit} visit @param {string} background @param {Set<string>} held */
function drawBackground(visit, background, held) {
	const content = [
		h("pinfold-background", { sport: background, locked: held.has(background) ? undefined : "" }),
		h("bdi", { ariaHidden: "true" }, collectibleName(background)),
	];
	if (!held.has(background) || visit.finished) return h("li", { key: background }, content);
	return h("li", { key: background }, button(content, {
		value: background,
		ariaPressed: String(background === shownPin(visit).design?.background),
		subject: background,
		run: () => wear(visit, { background }),
	}));
}

/** @param {Visit} visit @param {GetAwardsResponse} awards */
function drawGallery(visit, { backgrounds }) {
	const held = new Set(backgrounds.filter(award => !award.revoked).map(award => award.background));
	const ids = brand.name ? brand.collectibles.map(({ id }) => id) : [...held];
	return [
		h("h2", {}, words.backgrounds, " ", h("small", {}, `${ids.filter(id => held.has(id)).length} / ${ids.length}`)),
		held.size > 0 && wearableNote(visit, "background"),
		held.size > 0 && wearableStatus(visit),
		h("ul", { className: "gallery felt" }, ids.map(id => drawBackground(visit, id, held))),
	];
}

/** Says that the chosen background is in use or waits for a connection, or returns "". @param {Visit} visit */
export function backgroundStatus(visit) {
	const worn = shownPin(visit).design?.background;
	const state = wearStatus(visit);
	if (state === "waiting") return words.waiting;
	return state === "saved" && worn ? words.chosen({ name: collectibleName(worn) }) : "";
}

/** @param {Visit} visit @returns {import("./screen.js").View} */
export function awards(visit) {
	const { finished, store } = visit;
	/** What the status line reports: a downloaded proof, or the choice of a background. @type {Link | "background" | undefined} */
	let reported;

	/** @param {Medal} medal */
	async function prove(medal) {
		reported = await downloadProof(visit, medal) ?? reported;
	}

	/** @param {Medal} medal */
	const drawButtons = medal => h("div", {},
		(!finished || !!store.state[medal]) && shareMedal({ visit, medal }),
		!finished && actionButton(words.certificate, { ariaLabel: `${words.certificate}: ${medalName(medal)}`, run: () => prove(medal) }));

	/** @param {GetAwardsResponse} held @param {Medal} medal */
	function drawMedal(held, medal) {
		const earned = held.medals.some(award => award.medal === medal);
		return h("li", { key: medal },
			medalImage(ribbonOf(medal), earned),
			h("strong", {}, h("bdi", {}, medalName(medal))),
			earned ? drawButtons(medal) : drawProgress(visit, held, medal));
	}

	/** @param {GetAwardsResponse} held */
	const drawAwards = held => h("div", {},
		h("ul", { className: "medals panel" }, allMedals.map(medal => drawMedal(held, medal))),
		h("p", { role: "status", className: "status" }, reported === "background" ? backgroundStatus(visit) : reported && drawProof(reported)),
		downloadHelp("certificate"),
		drawGallery(visit, held),
		h("menu", { className: "exports" }, recapLink()));

	return {
		draw: () => h("section", { className: "awards" }, store.state.awards && drawAwards(store.state.awards)),
		update() {
			if (!finished && ["saving", "waiting"].includes(wearStatus(visit))) reported = "background";
		},
	};
}
