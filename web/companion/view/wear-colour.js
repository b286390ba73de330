/** Draws the lock screen and the two frames of a round badge, in the colours of the wearer's pin. */

import { completeDesign, loadParts } from "../../lib/enamel.js";
import { createPen, drawEvent, drawMedal, drawSerial, drawSparkles, drawSunburst, fillShape, fit, gold, loadLogo, night, pale, placePin, white } from "./canvas.js";
import { fitCode } from "./wear-code.js";

/**
 * @import { Pen } from "./canvas.js"
 * @import { Outfit } from "./wear-code.js"
 */

/**
 * The picture is 19.5:9. A 16:9 phone crops 9% at the top and bottom, and then covers the top 30% with its clock and the bottom 13% with
 * buttons. Narrow phones and a zooming wallpaper crop up to 10% at each side. All content lies in the remaining area.
 */
const lock = { width: 1080, height: 2340, left: 120, top: 790, bottom: 1870 };
const navy = "#141c36";
const diameter = 360, radius = diameter / 2;
/** The side of the largest square in the round badge's circle, less a margin for the bezel. */
const roundCodeSide = 250;

/** Fills the canvas with rays in the colours of a pin's enamel. @param {Pen} pen @param {Outfit["pin"]} pin @param {number} y @param {number} reach */
async function drawEnamel(pen, { design, wearer }, y, reach) {
	const parts = await loadParts(), { palette } = completeDesign(parts, design, wearer);
	const { deep, tint } = parts.palettes.find(({ id }) => id === palette)?.values ?? {};
	drawSunburst(pen, deep, y, reach, [`${tint}cc`, `${tint}ee`]);
}

/** Polished gold, lit from the top left of a box. @param {Pen} pen @param {number} x @param {number} y @param {number} width @param {number} height */
function metal(pen, x, y, width, height) {
	const gradient = pen.createLinearGradient(x, y, x + width, y + height);
	[gold, "#fff2c0", gold, "#b9822a", "#fff2c0", gold, "#b9822a"].forEach((colour, i) => gradient.addColorStop(i / 6, colour));
	return gradient;
}

/** Draws the medal and its name in a row. @param {Pen} pen @param {Outfit} outfit @param {number} x @param {number} y @param {number} width */
async function drawMedalRow(pen, { medal, medalName }, x, y, width) {
	const size = 84, indent = size + 18, label = fit(pen, medalName, { size: 36, wrapBelow: 30, weight: 700, width: width - indent, colour: white });
	await drawMedal(pen, medal, x - (indent + label.width - size) / 2, y, size);
	label.draw(x + indent / 2, y);
}

/** @param {Pen} pen @param {number} top */
function drawPlate(pen, top) {
	const { left, bottom } = lock, width = lock.width - 2 * left, height = bottom - top;
	pen.save();
	Object.assign(pen, { shadowColor: "#0006", shadowBlur: 48, shadowOffsetY: 18 });
	fillShape(pen, metal(pen, left, top, width, height), path => path.roundRect(left, top, width, height, 60));
	pen.restore();
	fillShape(pen, navy, path => path.roundRect(left + 7, top + 7, width - 14, height - 14, 53));
}

/** The pin above a plate. The code is on the left in every language, so a fingerprint icon can cover only the corner without a finder pattern. @param {Outfit} outfit */
export async function drawLockScreen(outfit) {
	const { event, name, pin, medal, link, caption, logoHasName } = outfit, { width, height, left, bottom } = lock, centre = width / 2;
	const logo = await loadLogo(outfit.logo), pen = createPen(width, height);
	const padding = 36, codeSide = 372, rowHeight = 116;
	const start = left + padding + (link ? codeSide + 24 : 0), room = width - left - padding - start, x = start + room / 2;

	/** The rows beside the code. @type {((y: number) => unknown)[]} */
	const rows = [];
	if (link) rows.push(y => fit(pen, caption, { size: 48, wrapBelow: 46, width: room, colour: gold }).draw(x, y));
	if (medal) rows.push(y => drawMedalRow(pen, outfit, x, y, room));
	rows.push(y => drawEvent(pen, { name: event, logoHasName }, logo, x, y, { size: link ? 36 : 46, wrapBelow: 32, minSize: 24, weight: 600, width: room, colour: pale }));
	const bodyHeight = link ? codeSide : rows.length * rowHeight, bodyTop = bottom - padding - bodyHeight, plateTop = bodyTop - (name ? 144 : padding);
	const size = Math.min(plateTop + 24 - lock.top, 720), y = plateTop + 24 - size / 2;

	await drawEnamel(pen, pin, y, 1300);
	drawSparkles(pen, [[170, y - 170, 34], [232, y - 240, 14], [150, y + 130, 18], [905, y - 200, 22], [940, y - 130, 11], [900, y + 110, 32]]);
	drawPlate(pen, plateTop);
	await placePin(pen, pin, { x: centre, y, size, tilt: -0.05 });
	drawSerial(pen, outfit.serial, { x: centre, y, size });
	if (name) fit(pen, name, { size: 80, wrapBelow: 44, minSize: 32, width: width - 2 * (left + padding), colour: white }).draw(centre, plateTop + 80);
	if (link) {
		fillShape(pen, "#fff", path => path.roundRect(left + padding, bodyTop, codeSide, codeSide, 26));
		fitCode(link, codeSide - 16).draw(pen, left + padding + 8, bodyTop + 8);
	}
	for (const [i, draw] of rows.entries()) await draw(bodyTop + bodyHeight / 2 + (i - (rows.length - 1) / 2) * (rowHeight + 8));
	return pen.canvas;
}

/** Draws a gold rim, and blackens the corners, which a round display does not have. @param {Pen} pen */
function drawBezel(pen) {
	for (const [style, inner] of /** @type {const} */ ([[night, radius - 8], [metal(pen, 0, 0, diameter, diameter), radius - 6.5], ["#000", radius]])) {
		fillShape(pen, style, path => {
			path.rect(0, 0, diameter, diameter);
			path.arc(radius, radius, inner, 2 * Math.PI, 0, true);
		});
	}
}

/** The first frame of a round badge: the pin, the name and the medal. @param {Outfit} outfit */
export async function drawRoundPin(outfit) {
	const { name, pin, medal } = outfit, pen = createPen(diameter, diameter);
	const [y, size] = name ? [138, 200] : medal ? [156, 228] : [radius, 256], bandTop = 250;
	await drawEnamel(pen, pin, y, 300);
	if (name) {
		drawSparkles(pen, [[46, 140, 12], [62, 108, 5], [312, 122, 7], [318, 178, 13], [52, 200, 6]]);
		for (const [style, top] of /** @type {const} */ ([[gold, bandTop - 3], [navy, bandTop]])) {
			fillShape(pen, style, path => {
				path.moveTo(0, top - 22);
				path.quadraticCurveTo(radius, top + 14, diameter, top - 22);
				path.lineTo(diameter, diameter);
				path.lineTo(0, diameter);
			});
		}
		fit(pen, name, { size: 36, wrapBelow: 21, minSize: 15, width: medal ? 236 : 216, colour: white }).draw(radius, medal ? 276 : 286);
	}
	drawBezel(pen);
	await placePin(pen, pin, { x: radius, y, size, tilt: -0.05 });
	drawSerial(pen, outfit.serial, { x: radius, y, size });
	if (medal) await drawMedal(pen, medal, radius, name ? 325 : 312, name ? 42 : 60);
	return pen.canvas;
}

/** The second frame of a round badge: the code, with the caption, the name and two small pins around it. @param {Outfit} outfit */
export async function drawRoundCode({ event, name, pin, link, caption }) {
	const pen = createPen(diameter, diameter), edge = (diameter - roundCodeSide) / 2;
	fillShape(pen, navy, path => path.rect(0, 0, diameter, diameter));
	drawBezel(pen);
	fit(pen, caption, { size: 18, width: 168, colour: gold }).draw(radius, edge - 16);
	fit(pen, name || event, { size: 20, minSize: 14, width: 164, colour: white }).draw(radius, diameter - edge + 16);
	for (const x of [31, diameter - 31]) {
		await placePin(pen, pin, { x, y: radius, size: 40, tilt: 0 });
		drawSparkles(pen, [-38, 38].map(dy => [x + Math.sign(radius - x) * 3, radius + dy, 7]), gold);
	}
	fitCode(link, roundCodeSide).draw(pen, edge, edge);
	return pen.canvas;
}
