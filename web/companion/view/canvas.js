/** Text, ornaments and pins for the pictures that a wearer can save. */

import { directionOf } from "../../lib/direction.js";
import { drawPin } from "../../lib/enamel.js";
import { MEDAL_IDS } from "../../lib/medals.js";
import { lang } from "../../lib/words.js";

/**
 * @import { Pin } from "../../lib/enamel.js"
 * @import { Place } from "./recap-layout.js"
 * @typedef {CanvasRenderingContext2D} Pen
 * @typedef {{ size: number, width: number, colour: string, weight?: number, wrapBelow?: number, minSize?: number }} TextStyle
 */

export const [white, pale, gold, night] = ["#fffdf7", "#d3daea", "#f4d07a", "#0d1324"];
const logoTimeoutMs = 5_000;
/** A letter of a script that has no spaces between words. */
const spaceless = /^[\p{scx=Han}\p{scx=Hiragana}\p{scx=Katakana}\p{sc=Thai}\p{sc=Lao}\p{sc=Khmer}\p{sc=Myanmar}\p{sc=Tibetan}]/u;

const font = (/** @type {number} */ size, weight = 800) => `${weight} ${size}px system-ui, sans-serif`;

/** Returns the context of a new canvas. @param {number} width @param {number} height @returns {Pen} */
export function createPen(width, height) {
	const canvas = Object.assign(document.createElement("canvas"), { width, height, lang });
	const pen = /** @type {Pen} */ (canvas.getContext("2d", { willReadFrequently: true }));
	return Object.assign(pen, { textAlign: "center", imageSmoothingQuality: "high" });
}

/** Splits text into two lines of similar width. A single word stays whole, unless its script has no spaces. @param {Pen} pen @param {string} text */
function halves(pen, text) {
	const starts = (/** @type {"word" | "grapheme"} */ granularity) => Array.from(new Intl.Segmenter(lang, { granularity }).segment(text))
		.filter(({ index, isWordLike }) => index > 0 && isWordLike !== false && spaceless.test(text.slice(index))).map(({ index }) => index);
	const after = (/** @type {RegExp} */ pattern) => Array.from(text.matchAll(pattern), ({ index }) => index + 1);
	const breaks = [after(/\s/g), after(/[-/]/g), starts("word"), starts("grapheme")].find(list => list.length > 0) ?? [];
	const widest = (/** @type {string[]} */ lines) => Math.max(...lines.map(line => pen.measureText(line).width));
	return breaks.map(at => [text.slice(0, at).trim(), text.slice(at).trim()]).reduce((best, lines) => widest(lines) < widest(best) ? lines : best, [text]);
}

/**
 * Shrinks text to a width. Text that would become smaller than wrapBelow gets two lines, of at most that size.
 * Text that would become smaller than minSize is truncated.
 * @param {Pen} pen @param {string} text @param {TextStyle} style @returns {{ width: number, draw: (x: number, y: number) => void }} draw takes the centre
 */
export function fit(pen, text, style) {
	const { size, width, colour, weight, wrapBelow = 0, minSize = 0 } = style;
	pen.font = font(size, weight);
	const wrap = size * width / pen.measureText(text).width < wrapBelow, lines = wrap ? halves(pen, text) : [text];
	const natural = Math.max(...lines.map(line => pen.measureText(line).width), 1), fitted = Math.min(wrap ? wrapBelow : size, size * width / natural);
	if (fitted < minSize) {
		const letters = Array.from(new Intl.Segmenter(lang).segment(text.replace(/…$/, "")), ({ segment }) => segment);
		if (letters.length > 1) return fit(pen, `${letters.slice(0, Math.floor(0.95 * letters.length)).join("").trimEnd()}…`, style);
	}
	return {
		width: natural * fitted / size,
		draw(x, y) {
			Object.assign(pen, { font: font(fitted, weight), fillStyle: colour, direction: directionOf(text) });
			lines.forEach((line, i) => pen.fillText(line, x, y + fitted * (0.35 + 1.18 * (i - (lines.length - 1) / 2)), width));
		},
	};
}

/** @param {Pen} pen @param {string | CanvasGradient} style @param {(path: Path2D) => void} trace */
export function fillShape(pen, style, trace) {
	const path = new Path2D();
	trace(path);
	pen.fillStyle = style;
	pen.fill(path);
}

/**
 * Fills the canvas.
 * @param {Pen} pen @param {string} colour @param {number} y the centre of the rays @param {number} reach their length
 * @param {string[]} [lights] the colours of the rays and of the glow, as #rrggbbaa
 */
export function drawSunburst(pen, colour, y, reach, lights = ["#ffffff44", "#ffffff99"]) {
	const { width, height } = pen.canvas, x = width / 2;
	const glow = (/** @type {string} */ from, /** @type {number} */ radius) => {
		const gradient = pen.createRadialGradient(x, y, 0, x, y, radius);
		gradient.addColorStop(0, from);
		gradient.addColorStop(1, `${from.slice(0, 7)}00`);
		return gradient;
	};
	fillShape(pen, colour, path => path.rect(0, 0, width, height));
	fillShape(pen, glow(lights[0], reach), path => {
		for (let i = 0; i < 20; i++) {
			path.moveTo(x, y);
			path.arc(x, y, reach, (i + 0.25) * Math.PI / 10, (i + 0.75) * Math.PI / 10);
		}
	});
	fillShape(pen, glow(lights[1], 0.55 * reach), path => path.rect(0, 0, width, height));
}

/** @param {Pen} pen @param {number[][]} sparkles the x, y and radius of each */
export function drawSparkles(pen, sparkles, colour = "#fffd") {
	for (const [x, y, r] of sparkles) {
		fillShape(pen, colour, path => {
			path.moveTo(x, y - r);
			for (const [dx, dy] of [[r, 0], [0, r], [-r, 0], [0, -r]]) path.quadraticCurveTo(x, y, x + dx, y + dy);
		});
	}
}

/** Resolves to undefined if there is no logo or it cannot be loaded. @param {string | undefined} src @returns {Promise<HTMLImageElement | undefined>} */
export const loadLogo = src => new Promise(resolve => {
	if (!src) return resolve(undefined);
	const logo = new Image();
	logo.onload = () => resolve(logo);
	logo.onerror = () => resolve(undefined);
	logo.src = src;
	setTimeout(resolve, logoTimeoutMs, undefined);
});

/**
 * Draws an event's logo and name side by side, centred on a point. A logo that contains the name is drawn alone.
 * @param {Pen} pen @param {{ name: string, logoHasName?: boolean }} event @param {HTMLImageElement | undefined} logo
 * @param {number} x @param {number} y @param {TextStyle} style
 */
export function drawEvent(pen, { name, logoHasName }, logo, x, y, style) {
	const alone = logo && logoHasName, [tall, wide] = alone ? [2, 1] : [1.53, 0.285];
	const scale = logo ? Math.min(tall * style.size / logo.height, wide * style.width / logo.width) : 0, w = scale * (logo?.width ?? 0), h = scale * (logo?.height ?? 0);
	const indent = logo && !alone ? w + 0.4 * style.size : 0, title = fit(pen, name, { ...style, width: style.width - indent });
	const left = x - (alone ? w : indent + title.width) / 2;
	if (!alone) title.draw(left + indent + title.width / 2, y);
	if (!logo) return;
	pen.save();
	pen.beginPath();
	pen.roundRect(left, y - h / 2, w, h, Math.min(w, h) / 5);
	pen.strokeStyle = white; // the rim sets a dark logo off from a dark picture
	pen.lineWidth = style.size / 8;
	pen.stroke();
	pen.clip();
	pen.drawImage(logo, left, y - h / 2, w, h);
	pen.restore();
}

/** @param {Pen} pen @param {Pin} pin @param {Place} place */
export async function placePin(pen, pin, { x, y, size, tilt }) {
	pen.save();
	pen.translate(x, y);
	pen.rotate(tilt);
	Object.assign(pen, { shadowColor: "#0007", shadowBlur: size / 14, shadowOffsetY: size / 28 });
	await drawPin(pen, pin, -size / 2, -size / 2, size);
	pen.restore();
}

/**
 * Draws the plate with a worn copy's number on the lower edge of its pin.
 * @param {Pen} pen @param {string} serial @param {{ x: number, y: number, size: number }} place of the pin @param {string} [plate] its colour
 */
export function drawSerial(pen, serial, { x, y, size }, plate = gold) {
	if (!serial) return;
	const height = Math.max(size / 8, 16);
	const label = fit(pen, `\u2066${serial}\u2069`, { size: 0.75 * height, weight: 700, width: size - height, colour: "#000" });
	const width = label.width + 0.7 * height;
	const left = x - width / 2;
	const top = y + size / 2 - height - 2;
	fillShape(pen, "#000", path => path.roundRect(left - 1.5, top - 1.5, width + 3, height + 3, height / 4 + 1.5));
	fillShape(pen, plate, path => path.roundRect(left, top, width, height, height / 4));
	label.draw(x, top + height / 2);
}

/** Draws a background in a round metal rim. @param {Pen} pen @param {import("../../lib/enamel-paint.js").Picture} picture @param {number} x @param {number} y @param {number} size */
export function drawToken(pen, picture, x, y, size) {
	const rim = pen.createLinearGradient(x - size / 2, y - size / 2, x + size / 2, y + size / 2), radius = size / 2 - 4;
	["#fff2c0", "#c9922e", gold].forEach((colour, i) => rim.addColorStop(i / 2, colour));
	fillShape(pen, night, path => path.arc(x, y, size / 2 + 3, 0, 2 * Math.PI));
	fillShape(pen, rim, path => path.arc(x, y, size / 2, 0, 2 * Math.PI));
	pen.save();
	pen.beginPath();
	pen.arc(x, y, radius, 0, 2 * Math.PI);
	pen.clip();
	pen.drawImage(picture, x - radius - 1, y - radius - 1, 2 * radius + 2, 2 * radius + 2);
	pen.restore();
}

/** @param {Pen} pen @param {number} medal its index in MEDALS @param {number} x @param {number} y the centre @param {number} size */
export const drawMedal = (pen, medal, x, y, size) => placePin(pen, { medal: MEDAL_IDS[medal] }, { x, y, size, tilt: 0 });
