/** Draws the recap: the pins on a sunburst in the event's colour, above a dark panel with the name and the figures. */

import { Frame, ink, loadArt } from "../../lib/art.js";
import { make } from "../../lib/dom.js";
import { pictureIn } from "../../lib/enamel-picture.js";
import { drawPin, loadParts } from "../../lib/enamel.js";
import { lang } from "../../lib/words.js";
import { arrangePins } from "./recap-layout.js";

/**
 * @import { Pin } from "../../lib/enamel.js"
 * @import { Place } from "./recap-layout.js"
 * @import { Figure, Summary } from "./recap-summary.js"
 * @typedef {CanvasRenderingContext2D} Pen
 * @typedef {{ size: number, width: number, colour: string, weight?: number, wrapBelow?: number }} TextStyle
 */

/** 4:5, which social networks show uncropped. */
const width = 1080, height = 1350;
const centre = width / 2, margin = 48, inner = width - 2 * margin, headerHeight = 164;
const [white, pale, gold, night] = ["#fffdf7", "#d3daea", "#f4d07a", "#0d1324"];
const logoTimeoutMs = 5_000;
const rightToLeft = /^\P{L}*[\p{sc=Arabic}\p{sc=Hebrew}\p{sc=Syriac}\p{sc=Thaana}\p{sc=Nko}\p{sc=Adlam}]/u;

const font = (/** @type {number} */ size, weight = 800) => `${weight} ${size}px system-ui, sans-serif`;

/** Splits text into two lines of similar width, between words if it has several. @param {Pen} pen @param {string} text */
function halves(pen, text) {
	const starts = (/** @type {"word" | "grapheme"} */ granularity) => Array.from(new Intl.Segmenter(lang, { granularity }).segment(text))
		.filter(({ index, isWordLike }) => index > 0 && isWordLike !== false).map(({ index }) => index);
	const breaks = [Array.from(text.matchAll(/\s/g), ({ index }) => index), starts("word"), starts("grapheme")].find(list => list.length > 0) ?? [];
	const widest = (/** @type {string[]} */ lines) => Math.max(...lines.map(line => pen.measureText(line).width));
	return breaks.map(at => [text.slice(0, at).trim(), text.slice(at).trim()]).reduce((best, lines) => widest(lines) < widest(best) ? lines : best, [text]);
}

/**
 * Shrinks text to a width. Text that would become smaller than wrapBelow gets two lines, of at most that size.
 * @param {Pen} pen @param {string} text @param {TextStyle} style @returns {{ width: number, draw: (x: number, y: number) => void }} draw takes the centre
 */
function fit(pen, text, { size, width, colour, weight, wrapBelow = 0 }) {
	pen.font = font(size, weight);
	const wrap = size * width / pen.measureText(text).width < wrapBelow, lines = wrap ? halves(pen, text) : [text];
	const natural = Math.max(...lines.map(line => pen.measureText(line).width), 1), fitted = Math.min(wrap ? wrapBelow : size, size * width / natural);
	return {
		width: natural * fitted / size,
		draw(x, y) {
			Object.assign(pen, { font: font(fitted, weight), fillStyle: colour, direction: rightToLeft.test(text) ? "rtl" : "ltr" });
			lines.forEach((line, i) => pen.fillText(line, x, y + fitted * (0.35 + 1.18 * (i - (lines.length - 1) / 2)), width));
		},
	};
}

/** @param {Pen} pen @param {string | CanvasGradient} style @param {(path: Path2D) => void} trace */
function fillShape(pen, style, trace) {
	const path = new Path2D();
	trace(path);
	pen.fillStyle = style;
	pen.fill(path);
}

/** @param {Pen} pen @param {string} colour @param {number} y the centre of the rays */
function drawSunburst(pen, colour, y) {
	const glow = (/** @type {string} */ from, /** @type {number} */ radius) => {
		const gradient = pen.createRadialGradient(centre, y, 0, centre, y, radius);
		gradient.addColorStop(0, from);
		gradient.addColorStop(1, "#fff0");
		return gradient;
	};
	fillShape(pen, colour, path => path.rect(0, 0, width, height));
	fillShape(pen, glow("#fff4", 760), path => {
		for (let i = 0; i < 20; i++) {
			path.moveTo(centre, y);
			path.arc(centre, y, width, (i + 0.25) * Math.PI / 10, (i + 0.75) * Math.PI / 10);
		}
	});
	fillShape(pen, glow("#fff9", 420), path => path.rect(0, 0, width, height));
}

/** Draws sparkles in the corners of the area that the pins leave free. @param {Pen} pen @param {number} bottom */
function drawSparkles(pen, bottom) {
	const top = headerHeight;
	for (const [x, y, r] of [[74, top + 44, 28], [126, top + 4, 12], [1010, top + 56, 20], [1036, top + 8, 10], [58, bottom - 30, 16], [1014, bottom - 34, 26]]) {
		fillShape(pen, "#fffd", path => {
			path.moveTo(x, y - r);
			for (const [dx, dy] of [[r, 0], [0, r], [-r, 0], [0, -r]]) path.quadraticCurveTo(x, y, x + dx, y + dy);
		});
	}
}

/** Resolves to undefined if there is no logo or it cannot be loaded. @param {string | undefined} src @returns {Promise<HTMLImageElement | undefined>} */
const loadLogo = src => new Promise(resolve => {
	if (!src) return resolve(undefined);
	const logo = make("img", { src, onload: () => resolve(logo), onerror: () => resolve(undefined) });
	setTimeout(resolve, logoTimeoutMs, undefined);
});

/** @param {Pen} pen @param {string} name @param {HTMLImageElement | undefined} logo @param {string} colour */
function drawHeader(pen, name, logo, colour) {
	const y = 88, scale = logo ? Math.min(92 / logo.height, 280 / logo.width) : 0, w = scale * (logo?.width ?? 0), h = scale * (logo?.height ?? 0);
	const indent = logo ? w + 24 : 0, title = fit(pen, name, { size: 60, wrapBelow: 42, width: inner - indent, colour });
	const left = centre - (indent + title.width) / 2;
	title.draw(left + indent + title.width / 2, y);
	if (!logo) return;
	pen.save();
	pen.beginPath();
	pen.roundRect(left, y - h / 2, w, h, Math.min(w, h) / 5);
	pen.clip();
	pen.drawImage(logo, left, y - h / 2, w, h);
	pen.restore();
}

/** @param {Pen} pen @param {Pin} pin @param {Place} place */
async function placePin(pen, pin, { x, y, size, tilt }) {
	pen.save();
	pen.translate(x, y);
	pen.rotate(tilt);
	Object.assign(pen, { shadowColor: "#0007", shadowBlur: size / 14, shadowOffsetY: size / 28 });
	await drawPin(pen, pin, -size / 2, -size / 2, size);
	pen.restore();
}

/** @param {Pen} pen @param {Summary} summary @param {number} bottom @param {AbortSignal} signal */
async function drawPins(pen, { own, pins }, bottom, signal) {
	const places = arrangePins(pins.length, width - 48, bottom - headerHeight);
	pen.save();
	pen.translate(centre, (headerHeight + bottom) / 2);
	for (const [i, pin] of pins.entries()) {
		if (i % 25 === 24) await new Promise(resolve => setTimeout(resolve)); // keeps the page responsive
		signal.throwIfAborted();
		await placePin(pen, pin, places.others[i]);
	}
	await placePin(pen, own, places.own);
	pen.restore();
}

/** Draws a picture in a round metal rim. @param {Pen} pen @param {import("../../lib/enamel-paint.js").Picture} picture @param {number} x @param {number} y @param {number} size */
function drawToken(pen, picture, x, y, size) {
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

/** @param {number} medal its index in MEDALS */
async function medalPicture(medal) {
	const size = 180, frame = new Frame(await loadArt(), size), canvas = make("canvas", { width: size, height: size });
	frame.disc(480, 480, 480, ink(0x1C3A60));
	frame.draw(frame.art.medals[medal], 480, 450, 820);
	canvas.getContext("2d")?.putImageData(frame.image(), 0, 0);
	return canvas;
}

/** @param {Pen} pen @param {Figure[]} figures @param {number} top */
async function drawFigures(pen, figures, top) {
	const step = Math.min(inner / figures.length, 290), room = step - 28, y = top + 48;
	for (const [i, { label, value = "", total, medal }] of figures.entries()) {
		const x = centre + step * (i - (figures.length - 1) / 2);
		if (i > 0) fillShape(pen, "#fff2", path => path.rect(x - step / 2 - 1, top + 14, 2, 112));
		fit(pen, label, { size: 28, wrapBelow: 24, weight: 600, width: room, colour: pale }).draw(x, top + 120);
		if (medal) {
			drawToken(pen, await medalPicture(medal), x, y - 4, 92);
			continue;
		}
		const suffix = total ? fit(pen, `/${total}`, { size: 36, weight: 600, width: room / 2.4, colour: pale }) : undefined, after = suffix ? suffix.width + 4 : 0;
		const count = fit(pen, value, { size: figures.length > 3 ? 68 : 84, width: room - after, colour: gold });
		count.draw(x - after / 2, y);
		suffix?.draw(x + count.width / 2 + 2, y + 12);
	}
}

/** Draws a row of team pins and the latest collectibles. They overlap if there are many. @param {Pen} pen @param {Summary} summary @param {number} y */
async function drawShelf(pen, summary, y) {
	const most = 12, size = 88, teams = summary.teams.slice(0, Math.max(most / 2, most - summary.collectibles.length));
	const loaded = await Promise.all(summary.collectibles.slice(teams.length - most).map(background => pictureIn({ design: { background } }, 240).catch(() => undefined)));
	const pictures = loaded.filter(picture => picture !== undefined), count = teams.length + pictures.length, gap = teams.length && pictures.length ? 32 : 0;
	const step = Math.min(size + 14, (inner - size - gap) / Math.max(count - 1, 1)), left = centre - (step * (count - 1) + gap) / 2;
	for (const [i, team] of teams.entries()) await placePin(pen, team, { x: left + i * step, y, size: size + 8, tilt: 0 });
	pictures.forEach((picture, i) => drawToken(pen, picture, left + gap + (teams.length + i) * step, y, size));
}

/** Draws the panel's ground, whose top edge curves below the pins. @param {Pen} pen @param {string} tint @param {number} top */
function drawPanel(pen, tint, top) {
	for (const [style, y] of /** @type {const} */ ([[gold, top], [night, top + 6], [`${tint}1c`, top + 6]])) {
		fillShape(pen, style, path => {
			path.moveTo(0, y - 44);
			path.quadraticCurveTo(centre, y + 44, width, y - 44);
			path.lineTo(width, height);
			path.lineTo(0, height);
		});
	}
}

/** Labels the pins that are not drawn. @param {Pen} pen @param {string} text @param {number} y */
function drawMore(pen, text, y) {
	const label = fit(pen, text, { size: 36, width: 200, colour: white }), w = label.width + 44, x = width - margin - w / 2;
	fillShape(pen, night, path => path.roundRect(x - w / 2, y - 30, w, 60, 30));
	label.draw(x, y);
}

/** It rejects if the artwork cannot be loaded, or if the signal aborts. @param {Summary} summary @param {AbortSignal} signal */
export async function drawRecap(summary, signal) {
	const { event, name, caption, figures, teams, collectibles, more } = summary;
	const { "--fill": fill = "#24448f", "--on-fill": onFill = "#ffffff" } = event.colours ?? {};
	const [logo] = await Promise.all([loadLogo(event.logo), loadParts()]);
	const canvas = make("canvas", { width, height, lang }), pen = /** @type {Pen} */ (canvas.getContext("2d", { willReadFrequently: true }));
	Object.assign(pen, { textAlign: "center", imageSmoothingQuality: "high" });

	/** The panel's rows, each with its height. @type {[number, (top: number) => unknown][]} */
	const rows = [];
	if (name) rows.push([116, top => fit(pen, name, { size: 76, wrapBelow: 46, width: inner, colour: white }).draw(centre, top + 52)]);
	if (caption) rows.push([76, top => fit(pen, caption, { size: 44, weight: 600, width: inner, colour: gold }).draw(centre, top + 28)]);
	if (figures.length) rows.push([164, top => drawFigures(pen, figures, top)]);
	if (teams.length + collectibles.length) rows.push([104, top => drawShelf(pen, summary, top + 50)]);
	let top = height - 32 - rows.reduce((sum, [rowHeight]) => sum + rowHeight, 0);
	const panelTop = top - 30, pinsBottom = panelTop - 24;

	drawSunburst(pen, fill, (headerHeight + pinsBottom) / 2);
	drawSparkles(pen, pinsBottom - 30);
	drawHeader(pen, event.name, logo, onFill);
	drawPanel(pen, fill, panelTop);
	await drawPins(pen, summary, pinsBottom, signal);
	if (more) drawMore(pen, more, pinsBottom - 56);
	for (const [rowHeight, draw] of rows) {
		await draw(top);
		top += rowHeight;
	}
	return canvas;
}
