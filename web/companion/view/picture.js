/** A picture that the page draws, with the buttons that share and save it. */

import { brand } from "../../lib/brand.js";
import { button } from "../../lib/ui/action.js";
import { h } from "../../lib/ui/draw.js";
import { Resource } from "../../lib/ui/resource.js";
import { saveFile } from "../../lib/ui/share.js";
import words from "../../words/recap.js";
import { downloadHelp, shareOnIOS } from "./download.js";
import { actionMenu } from "./screen.js";

const jpegQuality = 0.93;

/** Includes the event, so that the pictures of two events do not overwrite each other. @param {string} ending */
const fileName = ending => [...brand.name.toLowerCase().match(/[\p{L}\p{N}][\p{L}\p{N}\p{M}]{0,19}/gu)?.slice(0, 4) ?? [], ending].join("-");

/**
 * Returns a picture as a file and as a data URL. In-app browsers can save an image with a data URL on a long press, but not one with a blob URL.
 * @param {HTMLCanvasElement} canvas @param {string} name @param {string} type
 */
function encode(canvas, name, type) {
	const url = canvas.toDataURL(type, jpegQuality);
	canvas.width = canvas.height = 0; // Safari frees a detached canvas late
	return { url, file: new File([Uint8Array.from(atob(url.slice(url.indexOf(",") + 1)), c => c.charCodeAt(0))], name, { type }) };
}

const download = (/** @type {File} */ file) => saveFile(file.name, file.type, [file]);
const share = (/** @type {File} */ file) => navigator.share({ files: [file] }).catch(error => error.name === "AbortError" || download(file));

/**
 * Call update to paint the picture if its summary has changed, and close when its screen disappears.
 * @template Summary
 * @param {object} options
 * @param {string} options.ending the end of the file's name, with .jpg or .png
 * @param {() => Summary} options.summarise returns all that the picture depends on
 * @param {(summary: Summary, signal: AbortSignal) => Promise<HTMLCanvasElement>} options.paint
 * @param {(summary: Summary) => string} options.alt
 * @param {string} options.placeholder shown until the first picture is ready
 * @param {{ share: string, save: string }} [options.labels] the buttons' accessible names, if a screen has several pictures
 */
export function savablePicture({ ending, summarise, paint, alt, placeholder, labels }) {
	const type = ending.endsWith(".png") ? "image/png" : "image/jpeg";
	const canShare = !!navigator.canShare?.({ files: [new File([""], ending, { type })] });
	const picture = new Resource(load, { keepPrevious: true });
	/** A reopened screen paints its picture again, so a logo that failed to load gets another chance. */
	let closed = false;

	/** @param {Summary} summary @param {AbortSignal} signal */
	async function load(summary, signal) {
		try {
			const canvas = await paint(summary, signal);
			return { ...encode(canvas, fileName(ending), type), alt: alt(summary) };
		} catch (error) {
			if (!signal.aborted) console.warn(error);
			throw error;
		}
	}

	function update() {
		const summary = summarise();
		if (closed || !picture.hasKey(summary)) void picture.open(summary);
		else if (picture.error) void picture.poll();
		closed = false;
	}

	function close() {
		closed = true;
		if (picture.loading) picture.clear();
	}

	/** Waits for the current picture, so that a name that was just switched off is never sent. @param {(file: File) => unknown} send */
	async function withFile(send) {
		update();
		while (picture.loading) await new Promise(resolve => picture.addEventListener("change", resolve, { once: true }));
		if (picture.value && !picture.error) await send(picture.value.file);
	}

	/** @param {File} file */
	async function save(file) {
		if (!await shareOnIOS(ending, file, words.chooseSaveImage)) download(file);
	}

	function draw() {
		const { value, error } = picture;
		return [
			h("figure", { className: "felt" },
				h("p", { role: "status" }, error ? words.failed : !value && placeholder),
				h("img", { src: value?.url, alt: value?.alt, hidden: !value || !!error })),
			actionMenu(action => [
				canShare && button(words.share, { className: "act", ariaLabel: labels?.share, run: () => withFile(share) }),
				button(words.save, { action, className: canShare ? "" : "act", ariaLabel: labels?.save, run: () => withFile(save) }),
			]),
			downloadHelp(ending),
		];
	}

	return { draw, update, close };
}
