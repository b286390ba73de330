/** The browser's side of TestQR. */

import { qrCode } from "../lib/qr.js";

/** Rasterises the code of each text at one pixel per module, as rows of "1" and "0". */
export const modules = texts => texts.map(text => {
	const svg = qrCode(text, ""), side = svg.viewBox.baseVal.width, pen = new OffscreenCanvas(side, side).getContext("2d", { willReadFrequently: true });
	pen.fillRect(0, 0, side, side);
	for (const path of svg.children) {
		pen.fillStyle = path.getAttribute("fill");
		pen.fill(new Path2D(path.getAttribute("d")));
	}
	return pen.getImageData(0, 0, side, side).data.filter((_, i) => i % 4 === 0).map(red => red < 128).join("").match(RegExp(".{" + side + "}", "g"));
});

/** Shows a code on a black page, and returns the code's label. */
export function showOnBlack(link) {
	const svg = qrCode(link, "Join");
	svg.style.width = "260px";
	document.body.style.background = "#000";
	document.body.replaceChildren(svg);
	return document.querySelector("svg.qr[role=img]").ariaLabel;
}
