/** Choosing files, and preparing an image for its upload. */

import { reportProblem } from "../../../lib/ui/action.js";
import { h } from "../../../lib/ui/draw.js";

/** The gateway scales larger images down to this many pixels anyway. */
const workingSize = 1536;
/** A larger file may not arrive in time over a slow connection. */
const largeFile = 2 << 20;

export const imageTypes = "image/png,image/jpeg,image/webp,image/gif,image/svg+xml";

/**
 * A file input that looks like a button. The same file can be chosen again.
 * @param {string} text
 * @param {import("../../../lib/ui/draw.js").Props<HTMLInputElement> & { choose: (files: File[]) => Promise<unknown>, main?: boolean }} options
 */
export function fileButton(text, { choose, main, ...props }) {
	/** @param {{ target: HTMLInputElement }} event */
	async function onchange({ target }) {
		const files = Array.from(target.files ?? []);
		target.value = "";
		if (files.length) await choose(files).catch(reportProblem);
	}
	return h("label", { className: main ? "file-button first" : "file-button" },
		h("span", {}, text),
		h("input", { type: "file", ...props, onchange }));
}

/** Draws an SVG, which the gateway refuses, and scales a large photo down. The gateway explains a file that the browser cannot read. @param {File} file @returns {Promise<Blob>} */
export async function uploadable(file) {
	const vector = file.type === "image/svg+xml";
	if (!vector && file.size < largeFile) return file;
	const image = new Image();
	image.src = URL.createObjectURL(file);
	try {
		await image.decode();
		const width = image.naturalWidth || workingSize;
		const height = image.naturalHeight || workingSize;
		const factor = Math.min(workingSize / Math.max(width, height), vector ? Infinity : 1);
		const canvas = document.createElement("canvas");
		canvas.width = Math.ceil(width * factor);
		canvas.height = Math.ceil(height * factor);
		const pen = canvas.getContext("2d");
		if (!pen) return file;
		pen.imageSmoothingQuality = "high";
		pen.drawImage(image, 0, 0, canvas.width, canvas.height);
		return await new Promise(resolve => canvas.toBlob(blob => resolve(blob ?? file), file.type === "image/jpeg" ? file.type : "image/png", .95));
	} catch {
		return file;
	} finally {
		URL.revokeObjectURL(image.src);
	}
}
