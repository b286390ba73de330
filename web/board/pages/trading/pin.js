/** Draws a trading pin at a fixed resolution. Unlike enamelPin, it also draws a pin that is not on screen, so that it can be printed. */

import { editionPicture } from "../../../lib/brand.js";
import { make } from "../../../lib/dom.js";
import { paint } from "../../../lib/enamel-paint.js";
import { loadParts } from "../../../lib/enamel-parts.js";

/** @param {number} pixels */
export function pinCanvas(pixels) {
	const element = make("canvas", { className: "edition-pin", width: pixels, height: pixels, ariaHidden: "true" });
	let shown = "", drawn = Promise.resolve(true);

	/** @param {string} key @param {import("../../../lib/enamel-parts.js").Pin} pin @param {HTMLImageElement} [picture] */
	async function draw(key, pin, picture) {
		const [parts] = await Promise.all([loadParts(), picture?.decode()]), pen = element.getContext("2d", { willReadFrequently: true });
		if (!pen || key !== shown) return;
		pen.clearRect(0, 0, pixels, pixels);
		paint(pen, parts, pin, picture, pixels);
	}

	return {
		element,
		/**
		 * Resolves to true when the pin is drawn, and to false if it fails to load. After a failure, the next call tries again.
		 * @param {import("../../../lib/messages.js").Edition} edition @param {string} [src] its picture
		 */
		show({ id, design }, src = editionPicture(id)) {
			const key = JSON.stringify([design, src]);
			if (key !== shown) drawn = draw(shown = key, { design }, src ? make("img", { src }) : undefined).then(() => true, () => {
				shown = "";
				return false;
			});
			return drawn;
		},
	};
}
