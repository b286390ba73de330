/** Choosing files, and preparing an image for its upload. */

import { make } from "../../../lib/dom.js";

/** The gateway scales larger images down to this many pixels anyway. */
const workingSize = 1536;
/** A larger file may not arrive in time over a slow connection. */
const largeFile = 2 << 20;

export const imageTypes = "image/png,image/jpeg,image/webp,image/gif,image/svg+xml";

/**
 * A file input that looks like a button. The same file can be chosen again.
 * @param {string} text @param {Partial<HTMLInputElement>} properties @param {(files: File[]) => Promise<unknown>} chosen
 */
export function fileButton(text, properties, chosen) {
	const input = make("input", { type: "file", ...properties }), caption = make("span", {}, text);
	input.addEventListener("change", () => {
		const files = Array.from(input.files ?? []);
		input.value = "";
		if (files.length) chosen(files).catch(detail => dispatchEvent(new CustomEvent("problem", { detail })));
	});
	return { element: make("label", { className: "file-button" }, caption, input), input, caption };
}

/** Draws an SVG, which the gateway refuses, and scales a large photo down. The gateway explains a file that the browser cannot read. @param {File} file @returns {Promise<Blob>} */
export async function uploadable(file) {
	const vector = file.type === "image/svg+xml";
	if (!vector && file.size < largeFile) return file;
	const image = make("img", { src: URL.createObjectURL(file) });
	try {
		await image.decode();
		const width = image.naturalWidth || workingSize, height = image.naturalHeight || workingSize;
		const factor = Math.min(workingSize / Math.max(width, height), vector ? Infinity : 1);
		const canvas = make("canvas", { width: Math.ceil(width * factor), height: Math.ceil(height * factor) }), pen = canvas.getContext("2d");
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
