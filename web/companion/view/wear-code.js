/** Draws the badge code in a picture to wear. */

import { qrCode } from "../../lib/qr.js";

/**
 * What a picture to wear shows. A text is "" if it is left out.
 * @typedef {object} Outfit
 * @property {string} event
 * @property {string} [logo]
 * @property {boolean} [logoHasName]
 * @property {string} name
 * @property {import("../../lib/enamel.js").Pin} pin
 * @property {string} serial the number of a worn trading pin
 * @property {string} [motif] the URL of the organiser's picture in the pin, so that a new picture causes a redraw
 * @property {number} medal its index in MEDALS, or 0
 * @property {string} medalName
 * @property {string} link the badge's link
 * @property {string} caption the invitation to scan
 */

/**
 * Fits a link's QR code, with its quiet zone, into a square.
 * @param {string} link @param {number} room the square's side
 * @param {boolean} [crisp] shrinks each module to an even number of pixels, which has no grey edges at full or half size
 */
export function fitCode(link, room, crisp = false) {
	const svg = /** @type {SVGSVGElement} */ (qrCode(link, "")), modules = svg.viewBox.baseVal.width;
	const side = crisp ? Math.max(room - room % (2 * modules), 2 * modules) : room;
	return {
		side,
		/** @param {import("./canvas.js").Pen} pen @param {number} left @param {number} top */
		draw(pen, left, top) {
			pen.save();
			pen.transform(side / modules, 0, 0, side / modules, left, top);
			for (const path of svg.children) {
				pen.fillStyle = path.getAttribute("fill") ?? "";
				pen.fill(new Path2D(path.getAttribute("d") ?? ""));
			}
			pen.restore();
		},
	};
}
