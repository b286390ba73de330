/** The poster. All its sizes are relative to its width, so the preview and the print look the same. */

import { brand, logoOnly } from "../../../lib/brand.js";
import { grouped, parseCode } from "../../../lib/code.js";
import { fill, make } from "../../../lib/dom.js";
import { drawPin } from "../../../lib/enamel.js";
import { qrCode } from "../../../lib/qr.js";
import { languages } from "../../../lib/words.js";
import texts from "../../../words/all/poster.js";

/** Each one chooses a pin's design, as a wearer's id does. */
const seeds = ["ana", "ben", "chloé", "dev"];
/** About 300 dpi on A4. */
const pinPixels = 480;

/** A paragraph whose font size can depend on --length. @param {string} text */
export function fittedText(text) {
	const element = make("p", {}, make("bdi", {}, text));
	element.style.setProperty("--length", String(text.length + (text.match(/[\u2e80-\uffef]/g)?.length ?? 0))); // CJK is twice as wide
	return element;
}

/** The band with the event's logo and name. */
export function head() {
	const name = brand.name || "Pinfold";
	return make("div", { className: "poster-head" }, !!brand.logo && make("img", { src: brand.logo, alt: logoOnly() ? name : "" }), !logoOnly() && fittedText(name));
}

/** It changes whenever the head does. */
export const headKey = () => [brand.name, brand.logo, logoOnly()];

export function sheet() {
	const element = make("div", { className: "poster-sheet" });
	const pins = seeds.map(() => make("canvas", { width: pinPixels, height: pinPixels, ariaHidden: "true" }));
	/** @param {string} wearer @param {number} n */
	const draw = (wearer, n) => drawPin(/** @type {CanvasRenderingContext2D} */ (pins[n].getContext("2d")), { wearer }, 0, 0, pinPixels);

	/** @param {string} link @param {string} language */
	function layOut(link, language) {
		const words = texts[language];
		return [
			head(),
			make("p", { className: "poster-call" }, words.call),
			make("div", { className: "poster-code" }, link ? qrCode(link, words.qr) : make("p", {}, words.noCode), ...pins),
			make("ol", {}, ...words.steps.map(step => make("li", {}, step))),
			make("p", { className: "poster-typed" }, link && words.typed({ host: new URL(link).host, code: grouped(parseCode(link) ?? "") })),
		];
	}

	return {
		element,
		/** Resolves when the pins are drawn. The poster works without them. */
		drawn: Promise.allSettled(seeds.map(draw)),
		/** @param {string} link "" shows a sample without a QR code @param {string} language */
		show(link, language) {
			[element.lang, element.dir] = [language, languages[language].direction];
			fill(element, [link, language, headKey()], () => [make("div", {}, ...layOut(link, language))]);
		},
	};
}
