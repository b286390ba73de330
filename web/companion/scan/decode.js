/** A QR decoder for camera frames: versions 1 to 10 at any error correction level. */

/** @import { Plane } from "./binarise.js" */
import { binarise, greyscale, halve, invert } from "./binarise.js";
import { grids } from "./grid.js";
import { locate } from "./locate.js";
import { sampleBent, sampleFlat, sharpen, transpose } from "./sample.js";
import { readSymbol } from "./symbol.js";

/** Yields binarised versions of an image, from the smallest and cheapest to full size. @param {Plane} grey @returns {Generator<Plane>} */
function* planes(grey) {
	if (Math.min(grey.width, grey.height) >= 200) yield* planes(halve(grey));
	const plane = binarise(grey, 20, 1);
	yield plane;
	yield invert(plane); // a browser's forced dark mode can invert a code
	yield binarise(grey, 8, 1); // for small or blurred modules, and the edge of a reflection
	yield binarise(grey, 20, 0.75); // for moiré, which draws grey stripes across the light modules
}

/** Returns the text of one QR code in an image, or null if none is readable. @param {ImageData} image */
export function decode(image) {
	for (const plane of planes(greyscale(image))) {
		for (const outline of locate(plane)) for (const grid of grids(plane, outline)) for (const sample of [sampleFlat, sampleBent]) {
			const rows = sharpen(sample(plane, grid)), text = readSymbol(rows) || readSymbol(transpose(rows));
			if (text) return text;
		}
	}
	return null;
}
