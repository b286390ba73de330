/** Draws the recap: the pins on a sunburst in the event's colour, above a dark panel with the name and the figures. */

import { pictureIn } from "../../lib/enamel-picture.js";
import { loadParts } from "../../lib/enamel.js";
import { createPen, drawEvent, drawMedal, drawSparkles, drawSunburst, drawToken, fillShape, fit, gold, loadLogo, night, pale, placePin, white } from "./canvas.js";
import { arrangePins } from "./recap-layout.js";

/**
 * @import { Pen } from "./canvas.js"
 * @import { Figure, Summary } from "./recap-summary.js"
 */

/** 4:5, which social networks show uncropped. */
const width = 1080, height = 1350;
const centre = width / 2, margin = 48, inner = width - 2 * margin, headerHeight = 164;

/** The corners of the area that the pins leave free. @param {number} top @param {number} bottom */
const corners = (top, bottom) => [[74, top + 44, 28], [126, top + 4, 12], [1010, top + 56, 20], [1036, top + 8, 10], [58, bottom - 30, 16], [1014, bottom - 34, 26]];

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

/** @param {Pen} pen @param {Figure[]} figures @param {number} top */
async function drawFigures(pen, figures, top) {
	const step = Math.min(inner / figures.length, 290), room = step - 28, y = top + 48;
	for (const [i, { label, value = "", total, medal }] of figures.entries()) {
		const x = centre + step * (i - (figures.length - 1) / 2);
		if (i > 0) fillShape(pen, "#fff2", path => path.rect(x - step / 2 - 1, top + 14, 2, 112));
		fit(pen, label, { size: 28, wrapBelow: 24, weight: 600, width: room, colour: pale }).draw(x, top + 120);
		if (medal) {
			await drawMedal(pen, medal, x, y - 2, 100);
			continue;
		}
		const suffix = total ? fit(pen, `/${total}`, { size: 36, weight: 600, width: room / 2.4, colour: pale }) : undefined, after = suffix ? suffix.width + 4 : 0;
		const count = fit(pen, value, { size: figures.length > 3 ? 68 : 84, width: room - after, colour: gold });
		count.draw(x - after / 2, y);
		suffix?.draw(x + count.width / 2 + 2, y + 12);
	}
}

/** Draws a row of trading pins, team pins and the latest collectibles. They overlap if there are many. @param {Pen} pen @param {Summary} summary @param {number} y */
async function drawShelf(pen, summary, y) {
	const most = 12, size = 88, room = Math.max(summary.trading.length ? most - 3 : most / 2, most - summary.collectibles.length);
	const teams = [...summary.trading.slice(0, Math.max(Math.ceil(room / 2), room - summary.teams.length)), ...summary.teams].slice(0, room);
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

/** Draws a gold ribbon with notched ends. @param {Pen} pen @param {string} text @param {number} y */
function drawRibbon(pen, text, y) {
	const label = fit(pen, text, { size: 36, width: inner - 140, colour: night });
	const half = label.width / 2 + 64;
	const outline = [[-half, -30], [half, -30], [half - 22, 0], [half, 30], [-half, 30], [22 - half, 0]];
	fillShape(pen, gold, path => outline.forEach(([dx, dy]) => path.lineTo(centre + dx, y + dy)));
	label.draw(centre, y);
}

/** It rejects if the artwork cannot be loaded, or if the signal aborts. @param {Summary} summary @param {AbortSignal} signal */
export async function drawRecap(summary, signal) {
	const { event, name, caption, completed, figures, teams, trading, collectibles, more } = summary;
	const { "--fill": fill = "#24448f", "--on-fill": onFill = "#ffffff" } = event.colours ?? {};
	const [logo] = await Promise.all([loadLogo(event.logo), loadParts()]);
	const pen = createPen(width, height);

	/** The panel's rows, each with its height. @type {[number, (top: number) => unknown][]} */
	const rows = [];
	if (name) rows.push([116, top => fit(pen, name, { size: 76, wrapBelow: 46, width: inner, colour: white }).draw(centre, top + 52)]);
	if (caption) rows.push([76, top => fit(pen, caption, { size: 44, weight: 600, width: inner, colour: gold }).draw(centre, top + 28)]);
	if (figures.length) rows.push([164, top => drawFigures(pen, figures, top)]);
	if (completed) rows.push([76, top => drawRibbon(pen, completed, top + 32)]);
	if (teams.length + trading.length + collectibles.length) rows.push([104, top => drawShelf(pen, summary, top + 50)]);
	let top = height - 32 - rows.reduce((sum, [rowHeight]) => sum + rowHeight, 0);
	const panelTop = top - 30, pinsBottom = panelTop - 24;

	drawSunburst(pen, fill, (headerHeight + pinsBottom) / 2, 760);
	drawSparkles(pen, corners(headerHeight, pinsBottom - 30));
	drawEvent(pen, event, logo, centre, 88, { size: 60, wrapBelow: 42, width: inner, colour: onFill });
	drawPanel(pen, fill, panelTop);
	await drawPins(pen, summary, pinsBottom, signal);
	if (more) drawMore(pen, more, pinsBottom - 56);
	for (const [rowHeight, draw] of rows) {
		await draw(top);
		top += rowHeight;
	}
	return pen.canvas;
}
