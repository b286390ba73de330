/** A picture of the wearer's collection, to share or save. */

import { brand } from "../../lib/brand.js";
import { button, make, save } from "../../lib/dom.js";
import companionWords from "../../words/companion.js";
import words from "../../words/recap.js";
import { drawRecap } from "./recap-picture.js";
import { altText, summarise } from "./recap-summary.js";
import { setText } from "./screen.js";

/** @import { Summary } from "./recap-summary.js" */

const type = "image/jpeg", quality = 0.93;

/** Includes the event, so that the recaps of two events do not overwrite each other. */
const fileName = () => [...brand.name.toLowerCase().match(/[\p{L}\p{N}][\p{L}\p{N}\p{M}]{0,19}/gu)?.slice(0, 4) ?? [], "recap.jpg"].join("-");

/**
 * Returns the picture as a file and as a data URL. In-app browsers can save an image with a data URL on a long press, but not one with a blob URL.
 * @param {Summary} summary @param {AbortSignal} signal
 */
async function encode(summary, signal) {
	const canvas = await drawRecap(summary, signal), url = canvas.toDataURL(type, quality);
	canvas.width = canvas.height = 0; // Safari frees a detached canvas late
	return { url, file: new File([Uint8Array.from(atob(url.slice(url.indexOf(",") + 1)), c => c.charCodeAt(0))], fileName(), { type }) };
}

/** @param {import("../model/visit.js").Visit} visit @returns {import("./screen.js").View} */
export function recap(visit) {
	const image = make("img", { hidden: true }), status = make("p", { role: "status" });
	const named = make("input", { type: "checkbox", checked: true, onchange: render }), naming = make("label", { hidden: true }, named, words.named);
	const canShare = !!navigator.canShare?.({ files: [new File([""], "recap.jpg", { type })] });
	/** The summary that is drawn or being drawn, as JSON. */
	let wanted = "";
	let drawing = new AbortController();
	/** Resolves to undefined if the drawing failed or was superseded. @type {Promise<File | undefined> | undefined} */
	let latest;

	/** @param {Summary} summary @param {AbortSignal} signal */
	async function draw(summary, signal) {
		if (image.hidden && !status.textContent) setText(status, words.drawing);
		try {
			const { url, file } = await encode(summary, signal);
			if (signal.aborted) return undefined;
			Object.assign(image, { src: url, alt: altText(summary), hidden: false });
			setText(status, "");
			return file;
		} catch (error) {
			if (signal.aborted) return undefined;
			console.warn(error);
			wanted = ""; // the next render tries again
			image.hidden = true;
			setText(status, words.failed);
			return undefined;
		}
	}

	function render() {
		naming.hidden = !visit.sharedCard.name;
		const summary = summarise(visit, named.checked), json = JSON.stringify(summary);
		if (json === wanted) return;
		wanted = json;
		drawing.abort();
		drawing = new AbortController();
		latest = draw(summary, drawing.signal);
	}

	/** Waits for the current picture, so that a name that was just switched off is never sent. @param {(file: File) => unknown} send */
	async function withFile(send) {
		render();
		let awaited, file;
		while (awaited !== latest) file = await (awaited = latest);
		if (file) await send(file);
	}

	const download = (/** @type {File} */ file) => save(file.name, type, [file]);
	const share = (/** @type {File} */ file) => navigator.share({ files: [file] }).catch(error => error.name === "AbortError" || download(file));

	return {
		element: make("section", { className: "recap" },
			make("div", { className: "title" }, make("h1", {}, companionWords.views.recap), make("p", {}, words.intro)),
			make("figure", { className: "felt" }, status, image),
			make("menu", {},
				canShare && button(words.share, () => withFile(share), { className: "act" }),
				button(words.save, () => withFile(download), { className: canShare ? "" : "act" })),
			naming, make("small", {}, words.hold)),
		render,
		open(signal) {
			signal.addEventListener("abort", () => {
				drawing.abort();
				wanted = ""; // a logo that failed to load gets another chance
			});
		},
	};
}
