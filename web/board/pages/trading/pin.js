/** Draws a trading pin at a fixed resolution. Unlike enamelPin, it also draws a pin that is not on screen, so that it can be printed. */

import { editionPicture } from "../../../lib/brand.js";
import { paint } from "../../../lib/enamel-paint.js";
import { loadParts } from "../../../lib/enamel-parts.js";
import { h } from "../../../lib/ui/draw.js";

/** @import { Edition } from "../../../lib/messages.js" */

/** @type {WeakMap<HTMLCanvasElement, Promise<boolean>>} */
const paintings = new WeakMap();

/** Resolves to true when a pin's canvas is painted, and to false if the pin fails to load. @param {HTMLCanvasElement} canvas */
export const painted = async canvas => paintings.get(canvas) ?? false;

/** @param {string} src */
async function loadImage(src) {
	const image = new Image();
	image.src = src;
	await image.decode();
	return image;
}

/** @param {HTMLCanvasElement} canvas @param {Edition["design"]} design @param {string | undefined} src */
async function paintPin(canvas, design, src) {
	try {
		const [parts, picture] = await Promise.all([loadParts(), src ? loadImage(src) : undefined]);
		const pen = canvas.getContext("2d", { willReadFrequently: true });
		if (pen) paint(pen, parts, { design }, picture, canvas.width);
		return true;
	} catch {
		paintings.delete(canvas); // the next draw tries again
		return false;
	}
}

/**
 * Each design and picture gets its own canvas, so a slow picture cannot replace a later one.
 * @param {Edition} edition @param {{ pixels: number, picture?: string }} options the picture is the URL of an unsaved one
 */
export const pinCanvas = ({ id, design }, { pixels, picture = editionPicture(id) }) => h("canvas", {
	key: JSON.stringify({ design, picture }),
	className: "edition-pin",
	width: pixels,
	height: pixels,
	ariaHidden: "true",
	ondraw(canvas) {
		if (!paintings.has(canvas)) paintings.set(canvas, paintPin(canvas, design, picture));
	},
});
