/** Gives the person a text, a link or a file. */

import words from "../../words/dom.js";
import { button } from "./action.js";
import { ask } from "./dialog.js";
import { component, h, redraw } from "./draw.js";

const confirmMs = 2_000;
/** The browser may read a download's URL long after the click. */
const downloadMs = 60_000;

/** Copies text. If the browser denies clipboard access, it shows the text instead. @param {string} text @returns {Promise<boolean>} whether it was copied */
async function copy(text) {
	try {
		await navigator.clipboard.writeText(text);
		return true;
	} catch {
		const content = () => h("textarea", { value: text, readOnly: true, ariaLabel: words.copyByHand, onfocus: event => event.target.select() });
		await ask({ title: words.copyByHand, content, cancel: words.close });
		return false;
	}
}

/** @param {ShareData} data @returns {Promise<boolean>} whether the system showed its share sheet */
async function openShareSheet(data) {
	try {
		await navigator.share(data);
		return true;
	} catch (error) {
		return error instanceof DOMException && error.name === "AbortError";
	}
}

/**
 * @typedef {object} Content
 * @property {string | (() => string | Promise<string>)} text a function supplies it at the press
 * @property {ShareData | ((text: string) => ShareData)} [share] opens the system's share sheet. The text is copied only if there is none
 */
/** @typedef {Omit<import("./action.js").ButtonOptions, "run"> & Content & { label: string }} CopyOptions */

/** A button that copies text, and confirms it in its label. */
export const copyButton = component((/** @type {CopyOptions} */ _) => {
	let copied = false;

	/** @param {string | Promise<string>} source @param {Content["share"]} share */
	async function give(source, share) {
		const text = typeof source === "string" ? source : await source; // Safari allows sharing and copying only during the press
		if (share && await openShareSheet(typeof share === "function" ? share(text) : share)) return;
		copied = await copy(text);
		setTimeout(() => {
			copied = false;
			redraw();
		}, confirmMs);
	}

	return ({ label, text, share, className = "", ...props }) => button(copied ? words.copied : label, {
		...props,
		className: copied ? `${className} copied` : className,
		ariaLive: copied ? "polite" : undefined,
		run: () => give(typeof text === "string" ? text : text(), share),
	});
});

/** Downloads a file. @param {string} name @param {string} type @param {BlobPart[]} parts */
export function saveFile(name, type, parts) {
	const link = document.createElement("a");
	link.href = URL.createObjectURL(new Blob(parts, { type }));
	link.download = name;
	link.click();
	setTimeout(() => URL.revokeObjectURL(link.href), downloadMs);
}
