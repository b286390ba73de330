/**
 * Draws an enamel pin in pure black and white: metal becomes lines, and enamel becomes dot screens.
 * The pin is first painted with its lines in the red channel and its tones in the green channel, so that no line is dithered.
 */

import { paint } from "../../lib/enamel-paint.js";
import { pictureIn } from "../../lib/enamel-picture.js";
import { completeDesign, loadParts } from "../../lib/enamel.js";
import { createPen } from "./canvas.js";

/**
 * @import { Picture } from "../../lib/enamel-paint.js"
 * @import { Layer, Parts, Pin } from "../../lib/enamel-parts.js"
 * @import { Pen } from "./canvas.js"
 */

const ink = "#00ff00", paper = "#ffff00", [pale, light, half, faint] = ["#ffe000", "#ffc000", "#ff8000", "#ff2000"];
/** On a smaller pin, dots around the motif look like noise, so the pattern has only its lines. */
const minScreenedSize = 128;
/** The order in which the pixels of a 4 x 4 cell turn white. */
const bayer = [0, 8, 2, 10, 12, 4, 14, 6, 3, 11, 1, 9, 15, 7, 13, 5];

/** From 0 to 255. @param {ArrayLike<number>} rgb */
const brightness = (rgb, at = 0) => 0.3 * rgb[at] + 0.59 * rgb[at + 1] + 0.11 * rgb[at + 2];
const brightnessOf = (/** @type {string} */ hex) => brightness([1, 3, 5].map(at => parseInt(hex.slice(at, at + 2), 16)));

/** Replaces a colour of the catalogue. Shadows and highlights, which are translucent, disappear. @param {string} hex */
function toneOf(hex) {
	const level = brightnessOf(hex);
	return hex.length > 7 ? "#00000000" : level > 195 ? paper : level > 160 ? pale : level > 115 ? light : level > 70 ? half : ink;
}

/** Returns the catalogue for one pin in black and white. @param {Parts} coloured @param {Pin} pin @param {number} size in pixels @returns {Parts} */
function inkParts(coloured, { design, wearer }, size) {
	const { palette } = completeDesign(coloured, design, wearer), pixel = 100 / size;
	const dark = brightnessOf(coloured.palettes.find(({ id }) => id === palette)?.values?.ground ?? "#000000") < 150;
	/** A copy with tones for colours, and no line thinner than a pixel. @type {Parts} */
	const parts = JSON.parse(JSON.stringify({ ...coloured, gradients: {} }),
		(key, value) => key === "width" ? Math.max(value, 1.2 * pixel) : typeof value === "string" && value.startsWith("#") ? toneOf(value) : value);
	const ground = dark ? { ground: ink, deep: ink, tint: faint, metal: paper } : { ground: paper, deep: light, tint: pale, metal: ink };
	if (size < minScreenedSize) ground.deep = ground.tint = ground.ground;
	const metal = { ...ground, metalLight: ground.metal, metalEdge: ink, gloss: "#00000000", wire: ink, rim: paper, prism: paper, keyline: ink };
	const ribbon = { medalDark: ink, medal: paper, coin: paper, cloth: ink, clothStripe: paper };
	// These are merged after the base and the metal, so their values win.
	for (const part of [...parts.palettes, ...parts.ribbons]) Object.assign(part.values ??= {}, metal, ribbon);
	for (const finish of parts.exclusive?.metals ?? []) delete finish.groups; // its sheen and glints need colour
	/** Strokes a path several times, widest first. @param {string} d @param {[string, number][]} strokes @returns {Layer[]} */
	const band = (d, ...strokes) => strokes.map(([stroke, width]) => ({ d, stroke, width }));
	const line = Math.max(1.4 * pixel, 1.1), wire = Math.max(1.7 * pixel, 1.8);
	Object.assign(parts.base.groups ??= {}, {
		plate: [{ d: "$shape", at: "0 1.2 1", stroke: ink, width: 3 + 2 * line }, { d: "$shape", fill: "$ground" }],
		edge: band("$shape", [ink, 3 + 2 * line], [paper, 3]),
		emblem: [...dark ? band("$outline", [ink, 13], [paper, 4 + 2 * wire]) : band("$outline", [paper, 11], [ink, 2 * wire]), { use: "motif", stroke: ink, width: wire }],
		gem: [{ d: parts.base.groups.gem[0].d, fill: ink }, { d: "M-3-7l4 4l-4 4l-4-4z", fill: paper }],
		ribbon: [{ stroke: paper, layers: haloOf(parts.base.groups.ribbon) }, ...parts.base.groups.ribbon],
	});
	parts.inset.groups = { emblem: [{ d: "$window", fill: paper }, { clip: "$window", picture: true }, ...band("$window", [ink, 3 + 2 * wire], [paper, 3])] };
	return parts;
}

/** Outlines layers widely in the inherited colour, to set them off from what lies behind. @param {Layer[]} layers @returns {Layer[]} */
const haloOf = layers => layers.map(({ d, at, layers: inner }) => ({ d, at, layers: inner && haloOf(inner), width: 4 }));

/** Converts a collectible's picture to tones that span black to white, with lines along its edges. @param {Picture} picture @param {number} side */
function inkPicture(picture, side) {
	const pen = createPen(side, side), crop = Math.min(picture.width, picture.height);
	pen.fillStyle = "#fff";
	pen.fillRect(0, 0, side, side);
	pen.drawImage(picture, (picture.width - crop) / 2, (picture.height - crop) / 2, crop, crop, 0, 0, side, side);
	const image = pen.getImageData(0, 0, side, side), levels = Float32Array.from({ length: side * side }, (_, i) => brightness(image.data, 4 * i));
	const inside = levels.filter((_, i) => Math.hypot(i % side - side / 2, i / side - side / 2) < 0.47 * side).sort();
	const [low, high] = [0.02, 0.98].map(part => inside[Math.floor(part * inside.length)]), range = Math.max(high - low, 64), black = Math.max(high - range, 0);
	levels.forEach((level, i) => {
		const x = i % side, around = [x > 0 ? i - 1 : i, x < side - 1 ? i + 1 : i, i - side, i + side].reduce((sum, j) => sum + (levels[j] ?? level), 0) / 4;
		const edge = (level - around) / range, tone = edge < -0.045 ? 0 : edge > 0.045 ? 1 : Math.round(8 * (Math.max(level - black, 0) / range) ** 0.8) / 8;
		image.data.set([255, 255 * tone, 0, 255], 4 * i);
	});
	pen.putImageData(image, 0, 0);
	return pen.canvas;
}

/** Draws a pin on a white square, whose corner and size are whole pixels. @param {Pen} target @param {Pin} pin @param {number} left @param {number} top @param {number} size */
export async function drawInkPin(target, pin, left, top, size) {
	const [parts, picture] = await Promise.all([loadParts(), pictureIn(pin, 2 * size).catch(() => undefined)]), pen = createPen(size, size);
	pen.fillStyle = paper;
	pen.fillRect(0, 0, size, size);
	paint(pen, inkParts(parts, pin, size), pin, picture && inkPicture(picture, Math.round(0.7 * size)), size);
	const image = pen.getImageData(0, 0, size, size), { data } = image;
	for (let i = 0; i < size * size; i++) {
		const isWhite = data[4 * i] > 127 && data[4 * i + 1] > 16 * bayer[i % size % 4 + Math.floor(i / size) % 4 * 4] + 8;
		data.fill(isWhite ? 255 : 0, 4 * i, 4 * i + 3);
	}
	target.putImageData(image, left, top);
}
