/** The poster. All its sizes are relative to its width, so the preview and the print look the same. */

import { brand, logoOnly } from "../../../lib/brand.js";
import { grouped, parseCode } from "../../../lib/code.js";
import { drawPin } from "../../../lib/enamel.js";
import { h } from "../../../lib/ui/draw.js";
import { qrImage } from "../../../lib/ui/qr.js";
import { languages } from "../../../lib/words.js";
import texts from "../../../words/all/poster.js";

/** Each one chooses a pin's design, as a wearer's id does. */
const seeds = ["ana", "ben", "chloé", "dev"];
/** About 300 dpi on A4. */
const pinPixels = 480;

/** A paragraph whose font size can depend on --length. @param {string} text */
export function fittedText(text) {
	const wide = text.match(/[\u2e80-\uffef]/g)?.length ?? 0; // CJK is twice as wide
	return h("p", { style: { "--length": text.length + wide } }, h("bdi", {}, text));
}

/** The band with the event's logo and name. */
export function head() {
	const name = brand.name || "Pinfold";
	return h("div", { className: "poster-head" },
		brand.logo && h("img", { src: brand.logo, alt: logoOnly() ? name : "" }),
		!logoOnly() && fittedText(name));
}

export function sheet() {
	/** @type {Map<string, Promise<void>>} */
	const paintings = new Map();

	/** The poster works without its pins. @param {HTMLCanvasElement} canvas @param {string} wearer */
	function paint(canvas, wearer) {
		const context = /** @type {CanvasRenderingContext2D} */ (canvas.getContext("2d"));
		paintings.set(wearer, drawPin(context, { wearer }, 0, 0, pinPixels).catch(() => {}));
	}

	const pins = seeds.map(seed => h("canvas", { width: pinPixels, height: pinPixels, ariaHidden: "true", onmount: canvas => paint(canvas, seed) }));
	return {
		/** Resolves when the pins are painted. */
		painted: () => Promise.all(paintings.values()),

		/** @param {string} link "" shows a sample without a QR code @param {string} language */
		draw(link, language) {
			const words = texts[language];
			return h("div", { className: "poster-sheet", lang: language, dir: languages[language].direction }, h("div", {},
				head(),
				h("p", { className: "poster-call" }, words.call),
				h("div", { className: "poster-code" }, link ? qrImage({ text: link, label: words.qr }) : h("p", {}, words.noCode), pins),
				h("ol", {}, words.steps.map(step => h("li", {}, step))),
				h("p", { className: "poster-typed" }, link && words.typed({ host: new URL(link).host, code: grouped(parseCode(link) ?? "") }))));
		},
	};
}
