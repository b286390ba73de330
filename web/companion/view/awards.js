/** Medals with their proofs, and the gallery of backgrounds. */

import { brand, collectibleName, loadBrand, refreshBrand } from "../../lib/brand.js";
import { fromBase64 } from "../../lib/bytes.js";
import { arrange, ask, bar, button, fill, make, save, share } from "../../lib/dom.js";
import { picture } from "../../lib/face.js";
import { fitsMessage, pack } from "../../lib/link.js";
import { MEDALS } from "../../lib/scene.js";
import { publicURL } from "../../lib/site.js";
import { inLanguage, lang } from "../../lib/words.js";
import * as languages from "../../words/awards.js";
import * as companion from "../../words/companion.js";
import { board } from "./leaderboard.js";

/** @typedef {import("../../lib/api.js").Message} Message */

const words = inLanguage(languages);

/** The address of the page that checks a certificate. @param {Uint8Array} file */
const linkTo = async file => `${publicURL}/check#${await pack(file)}`;

/**
 * A button that shares a medal's short certificate, which discloses no friends. Safari allows sharing and copying only directly in a
 * press, so the link is prepared now. The last certificate is stored for sharing offline.
 * @param {import("../companion.js").Visit} visit @param {string} medal
 */
export function shareMedal({ app, memory }, medal) {
	const name = words.medals[MEDALS.indexOf(medal)];
	let url = "";
	async function prepare() {
		const stored = await memory.seen("GetCertificate", medal);
		if (stored) url = await linkTo(fromBase64(stored.certificate));
		const fetched = await app.call("AuditService/GetCertificate", { medal, shortForm: true });
		url = await linkTo(fromBase64(fetched.certificate));
		await memory.see("GetCertificate", fetched, medal);
	}
	const prepared = prepare().catch(() => {}); // a press tries again and reports the error
	const made = button(words.share, async () => {
		if (!url) await prepared;
		if (!url) await prepare();
		await share(name, url, made);
	}, { className: "act", ariaLabel: `${words.share}: ${name}` });
	return made;
}

/** @param {import("../companion.js").Visit} visit @returns {import("../companion.js").View} */
export function awards(visit) {
	const { app, memory } = visit;
	const medals = make("ul", { className: "medals" });
	const gallery = make("ul", { className: "gallery" });
	const collected = make("small");
	const ranks = make("div", { className: "ranking" });
	const status = make("p", { role: "status", className: "status" });
	let drawn = "";
	/** The awards that the gallery shows. @type {Message | undefined} */
	let latest;

	/** Gives the proof of a medal, after the person has chosen what it discloses. @param {string} medal @param {string} name */
	async function prove(medal, name) {
		const form = await ask(words.download(name), [words.proofShort, words.proofFull], { short: words.short, full: words.full }, words.cancel);
		if (!form) return;
		const { certificate } = await app.call("AuditService/GetCertificate", { medal, shortForm: form === "short" });
		const file = fromBase64(certificate);
		save(`${medal.toLowerCase().replace("_", "-")}.json`, "application/json", [file]);
		const url = await linkTo(file), send = button(words.shareThis, () => share(name, url, send));
		status.replaceChildren(make("a", { href: url, target: "_blank" }, words.check), " ", fitsMessage(url) ? send : ""); // or else there is the file
	}

	/** @param {Message} said @param {import("../companion.js").Face} face */
	function drawMedals({ medals: held, thresholds = {} }, { friends = 0 }) {
		arrange(medals, ["bronze", "silver", "gold"].map((key, i) => {
			const medal = MEDALS[i + 1], name = words.medals[i + 1], given = held.some((/** @type {Message} */ m) => m.medal === medal);
			const left = Math.max((thresholds[key] ?? 0) - friends, 0);
			return [`${key} ${given || left}`, () => make("li", {}, picture("pinfold-medal", given ? { medal, held: "" } : { medal }),
				make("strong", { ariaHidden: "true" }, name), given
					? make("div", {}, shareMedal(visit, medal), button(words.certificate, () => prove(medal, name), { ariaLabel: `${words.certificate}: ${name}` }))
					: make("span", {}, bar(friends / (friends + left || 1)), words.left(left.toLocaleString(lang), left === 1)))];
		}));
	}

	/** @param {string | undefined} chosen */
	function mark(chosen) {
		for (const button of gallery.querySelectorAll("button")) button.ariaPressed = String(button.value === chosen);
	}

	/** @param {Message} said */
	async function drawGallery({ backgrounds, chosen }) {
		await loadBrand();
		const held = new Set(backgrounds.filter((/** @type {Message} */ b) => !b.revoked).map((/** @type {Message} */ b) => b.background));
		const ids = brand.name ? brand.collectibles.map(c => c.id) : [...held];
		arrange(gallery, ids.map(sport => {
			const name = collectibleName(sport), open = held.has(sport);
			return [`${sport} ${open} ${name}`, () => {
				const parts = [picture("pinfold-background", open ? { sport } : { sport, locked: "" }), make("span", { ariaHidden: "true" }, name)];
				if (!open) return make("li", {}, ...parts);
				const choose = button("", async () => {
					if (!await memory.send("ChooseBackground", { background: sport })) return;
					status.textContent = words.waiting;
					mark(sport);
				}, { value: sport });
				choose.append(...parts);
				return make("li", {}, choose);
			}];
		}));
		collected.textContent = `${ids.filter(id => held.has(id)).length} / ${ids.length}`;
		mark((await memory.waiting("ChooseBackground"))?.background ?? chosen);
	}

	memory.addEventListener("sent", event => {
		const { method, request: { background } } = /** @type {CustomEvent} */ (event).detail;
		if (method !== "ChooseBackground") return;
		mark(background);
		loadBrand().then(() => { status.textContent = words.chosen(collectibleName(background)); });
	});
	addEventListener("brand", () => latest && gallery.isConnected && drawGallery(latest));
	const all = make("div", { hidden: true }, medals, status, make("h2", {}, words.backgrounds, " ", collected), gallery, make("h2", {}, words.ranking), ranks);
	return {
		element: make("section", { className: "awards" }, make("h1", {}, inLanguage(companion).views.awards), all),
		async refresh(face, anew) {
			const { friends, backgrounds, background, medal, seq } = face, now = [friends, backgrounds, background, medal].join();
			if (!anew && now === drawn) return;
			void refreshBrand();
			await memory.read("GetAwards", { minSeq: seq }, async said => {
				latest = said;
				drawMedals(said, face);
				await drawGallery(said);
				all.hidden = false; // at once, so that nothing moves
			});
			await memory.read("GetStanding", { neighbours: 3 }, ({ places }) => fill(ranks, places, () => [board(places, app.wearer, "friends")]));
			if (app.online) drawn = now;
		},
	};
}
