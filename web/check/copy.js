/** What the page shows of a rare pin. It draws only what the certificate proves, and nothing from the site's own editions. */

import { make } from "../lib/dom.js";
import { paint } from "../lib/enamel-paint.js";
import { findPart, loadParts } from "../lib/enamel-parts.js";
import words from "../words/check.js";
import partWords from "../words/parts.js";
import tradeWords from "../words/trading.js";

/**
 * @import { Look } from "../lib/certificate-look.js"
 * @import { ProvenCopy } from "../lib/certificate.js"
 */

const size = 528;
/** An edition without a name is recorded under its motif's id. */
const motifNames = new Map(Object.entries(partWords.motifs));

/** It rejects an unknown part, for which paint would draw another. @param {HTMLCanvasElement} canvas @param {Look} look */
async function draw(canvas, { design = {}, picture }) {
	const parts = await loadParts();
	for (const [kind, id] of Object.entries(design)) {
		if (!findPart(parts, /** @type {"shape"} */ (kind), id)) throw new Error(`draw the pin: unknown ${kind} ${id}`);
	}
	const image = picture && await createImageBitmap(new Blob([/** @type {BlobPart} */ (picture)]));
	paint(/** @type {CanvasRenderingContext2D} */ (canvas.getContext("2d")), parts, { design }, image, size);
}

/** @param {Look} look */
function pinOf(look) {
	const canvas = make("canvas", { width: size, height: size, ariaHidden: "true" });
	draw(canvas, look).catch(() => canvas.remove());
	return canvas;
}

/** The pin, its name and its number. @param {ProvenCopy} copy @param {string} event its name @param {string} date of receipt */
export function copyHeader({ edition, number, limit, look }, event, date) {
	const name = look.name ? motifNames.get(look.name) ?? look.name : words.copy.edition({ id: String(edition) });
	return [
		...look.design ? [pinOf(look)] : [],
		make("p", { className: "award" }, make("bdi", {}, name)),
		make("p", { className: "number" }, tradeWords.numberOf({ n: number, all: limit })),
		make("p", { className: "event" }, make("bdi", {}, event), make("small", {}, words.copy.received({ date }))),
	];
}

/** The caveats below the verdict. @param {ProvenCopy} copy @param {string | undefined} restore from afterRestore */
export const copyLimits = ({ epoch, look }, restore) => [
	...epoch > 1 || restore === "kept" ? [words.copy.restored] : [],
	...restore === "unknown" ? [words.copy.notCompared] : [],
	...look.name ? [] : [words.copy.noName],
	...look.design ? [] : [words.copy.noArt],
	words.copy.limits,
];
