/** Draws name badges in pure black and white, for e-paper displays of 2.9 and 4.2 inches. */

import { paint } from "../../lib/enamel-paint.js";
import { loadParts } from "../../lib/enamel.js";
import { MEDAL_IDS } from "../../lib/medals.js";
import { createPen, drawSerial, drawSparkles, fillShape, fit } from "./canvas.js";
import { fitCode } from "./wear-code.js";
import { drawInkPin } from "./wear-ink.js";

/**
 * @import { Pen } from "./canvas.js"
 * @import { Outfit } from "./wear-code.js"
 */

const [black, white] = ["#000", "#fff"];

/** @param {number} width @param {number} height */
function blankPaper(width, height) {
	const pen = createPen(width, height);
	fillShape(pen, white, path => path.rect(0, 0, width, height));
	return pen;
}

/** Removes the grey from the edges of text and shapes. @param {Pen} pen */
function threshold(pen) {
	const image = pen.getImageData(0, 0, pen.canvas.width, pen.canvas.height), { data } = image;
	for (let i = 0; i < data.length; i += 4) data.fill(data[i + 1] > 127 ? 255 : 0, i, i + 3);
	pen.putImageData(image, 0, 0);
	return pen.canvas;
}

/** @param {Pen} pen @param {number} medal its index in MEDALS @param {number} x @param {number} y the centre @param {number} size */
async function drawMedal(pen, medal, x, y, size) {
	const parts = await loadParts(), inks = { medalDark: black, medal: white, coin: white, cloth: black, clothStripe: white };
	const ribbons = parts.ribbons.map(ribbon => ({ ...ribbon, values: { ...ribbon.values, ...inks } }));
	pen.save();
	pen.translate(x - size / 2, y - size / 2);
	paint(pen, { ...parts, ribbons, gradients: {} }, { medal: MEDAL_IDS[medal] }, undefined, size);
	pen.restore();
}

/** Rounds down to an even pixel, for a crisp code. @param {number} position */
const even = position => 2 * Math.floor(position / 2);

/** 296 x 128: the pin, the medal and the code above the name. A long link's code takes the full height. @param {Outfit} outfit */
export async function drawSmallPaper({ event, name, pin, serial, medal, medalName, link, caption }) {
	const width = 296, height = 128, bandTop = 96, pen = blankPaper(width, height), code = link ? fitCode(link, height, true) : undefined;
	const side = code?.side ?? 0, tall = side > bandTop, room = code ? width - Math.max(side, bandTop) : width, bandWidth = tall ? room : width;
	const size = bandTop - 2, medalRoom = medal ? 76 : 0, left = code ? 6 : (room - size - medalRoom) / 2;
	await drawInkPin(pen, pin, left, 1, size);
	drawSerial(pen, serial, { x: left + size / 2, y: size / 2, size }, white);
	const x = (left + size + (code ? room : room - left)) / 2, style = { size: 13, wrapBelow: 13, minSize: 11, weight: 700, width: 2 * (x - left - size) - 4, colour: black };
	if (medal) {
		await drawMedal(pen, medal, x, 32, 54);
		fit(pen, medalName, style).draw(x, 75);
	} else if (code) {
		drawSparkles(pen, [[x - 21, 37, 7], [x, 30, 16], [x + 20, 20, 7]], black);
		fit(pen, caption, style).draw(x, 68);
	}
	fillShape(pen, black, path => path.roundRect(0, bandTop, bandWidth, height - bandTop, [0, tall ? 10 : 0, 0, 0]));
	fit(pen, name || event, { size: 23, wrapBelow: 13, minSize: 11, weight: 700, width: bandWidth - 12, colour: white }).draw(bandWidth / 2, (bandTop + height) / 2);
	code?.draw(pen, even((room + width - side) / 2), even(((tall ? height : bandTop) - side) / 2));
	return threshold(pen);
}

/** 400 x 300: the event and the name on a black band, above the pin with its medal and the code with its caption. @param {Outfit} outfit */
export async function drawLargePaper({ event, name, pin, serial, medal, medalName, link, caption }) {
	const width = 400, height = 300, top = 72, body = height - top, pen = blankPaper(width, height), code = link ? fitCode(link, body, true) : undefined;
	fillShape(pen, black, path => path.rect(0, 0, width, top));
	if (name) fit(pen, event, { size: 13, minSize: 12, weight: 700, width: width - 28, colour: white }).draw(width / 2, 13);
	fit(pen, name || event, { size: 38, wrapBelow: 20, minSize: 15, width: width - 28, colour: white }).draw(width / 2, name ? 45 : top / 2);

	const room = code ? width - Math.max(code.side, 196) : width, x = room / 2 + (code ? 4 : 0), labelHeight = 36, below = medal ? labelHeight : 0;
	const size = Math.min(room, body - below) - 12, pinTop = top + even((body - below - size) / 2) + 2;
	await drawInkPin(pen, pin, Math.round(x - size / 2), pinTop, size);
	drawSerial(pen, serial, { x, y: pinTop + size / 2, size }, white);
	if (medal) {
		const indent = 28, y = pinTop + size + 20, label = fit(pen, medalName, { size: 16, minSize: 12, weight: 700, width: room - indent - 20, colour: black });
		await drawMedal(pen, medal, x - (indent + label.width) / 2 + 11, y - 2, 36);
		label.draw(x + indent / 2, y);
	}
	if (code) {
		const captioned = code.side + 24 <= body, codeTop = top + even((body - code.side - (captioned ? 24 : 0)) / 2), centre = (room + width) / 2;
		code.draw(pen, even(centre - code.side / 2), codeTop);
		if (captioned) fit(pen, caption, { size: 16, weight: 700, width: 176, colour: black }).draw(centre, codeTop + code.side + 9);
	}
	return threshold(pen);
}
