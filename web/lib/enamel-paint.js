/** Paints an enamel pin on a canvas. art/enamel/svg.go draws the same layers as SVG. */

import { initials, stackOf } from "./enamel-parts.js";

/** @typedef {import("./enamel-parts.js").Layer} Layer */
/** @typedef {HTMLImageElement | HTMLCanvasElement | ImageBitmap} Picture */

/** By path data, so the catalogue bounds its size. @type {Map<string, Path2D>} */
const paths = new Map();

/**
 * Paints a pin in a square, and leaves the context's state unchanged.
 * @param {CanvasRenderingContext2D} pen @param {import("./enamel-parts.js").Parts} parts @param {import("./enamel-parts.js").Pin} pin
 * @param {Picture | undefined} picture @param {number} size
 */
export function paint(pen, parts, pin, picture, size) {
	const stack = stackOf(parts, pin, Boolean(picture));
	/** @type {Record<string, string>} */
	const values = Object.assign({}, ...stack.map(part => part.values));
	/** @type {Record<string, Layer[]>} */
	const groups = Object.assign({}, ...stack.map(part => part.groups));
	const value = (/** @type {string} */ text) => text[0] === "$" ? values[text.slice(1)] : text;
	/** @type {Record<string, CanvasGradient>} */
	const gradients = {};

	/** @param {string} text */
	function path(text) {
		const data = value(text), made = paths.get(data) ?? new Path2D(data);
		paths.set(data, made);
		return made;
	}

	/** @param {string} text */
	function style(text) {
		const gradient = parts.gradients[text.slice(1)];
		if (gradient && !gradients[text]) {
			gradients[text] = pen.createLinearGradient(...gradient.line);
			for (const { offset, colour } of gradient.stops) gradients[text].addColorStop(offset, value(colour));
		}
		return gradients[text] ?? value(text);
	}

	/** @param {Layer} layer @param {string} fill inherited @param {string} stroke inherited */
	function draw(layer, fill, stroke) {
		fill = layer.fill ?? fill;
		stroke = layer.stroke ?? stroke;
		pen.save();
		if (layer.at) {
			const [x, y, scale] = value(layer.at).split(" ").map(Number);
			pen.transform(scale, 0, 0, scale, x, y);
		}
		if (layer.clip) pen.clip(path(layer.clip));
		if (layer.width) pen.lineWidth = layer.width;
		if (fill !== "none") pen.fillStyle = style(fill);
		if (stroke !== "none") pen.strokeStyle = style(stroke);
		if (layer.d) {
			if (fill !== "none") pen.fill(path(layer.d));
			if (stroke !== "none") pen.stroke(path(layer.d));
		} else if (layer.picture && picture) {
			const { width, height } = picture, side = Math.min(width, height);
			pen.drawImage(picture, (width - side) / 2, (height - side) / 2, side, side, -50, -50, 100, 100);
		} else if (layer.text) {
			const letters = initials(pin.team?.name ?? ""), height = parts.letterSizes[letters.length - 1];
			pen.textRendering = "geometricPrecision"; // only for text, because setting it is slow
			pen.font = `700 ${height}px ${values.font}`;
			if (fill !== "none") pen.fillText(letters.join(""), 0, 0.36 * height);
			if (stroke !== "none") pen.strokeText(letters.join(""), 0, 0.36 * height);
		} else {
			for (const child of (layer.use ? groups[layer.use] : layer.layers) ?? []) draw(child, fill, stroke);
		}
		pen.restore();
	}

	pen.save();
	Object.assign(pen, { lineJoin: "round", lineCap: "round", textAlign: "center", textBaseline: "alphabetic", imageSmoothingQuality: "high" });
	draw({ use: "pin", at: `0 0 ${size / 100}` }, "none", "none");
	pen.restore();
}
