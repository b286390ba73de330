/** Saves files, also on iOS and in in-app browsers, which ignore downloads without an error. */

import { h, redraw } from "../../lib/ui/draw.js";
import { copyButton, saveFile } from "../../lib/ui/share.js";
import words from "../../words/friends.js";
import { isIOS } from "./platform.js";

/** @import { Child } from "../../lib/ui/draw.js" */

/** The help for the last download, and the name of the place that shows it. @type {{ place: string, key: string, view: () => Child } | undefined} */
let help;

/** Replaces any earlier help. @param {string} place @param {() => Child} view */
function showHelp(place, view) {
	help = { place, key: crypto.randomUUID(), view };
	redraw();
	return help.key;
}

/** @param {string} key */
function removeHelp(key) {
	if (help?.key === key) help = undefined;
	redraw();
}

/** The help after a download. Draw it below the controls that start one. @param {string} place any name for those controls */
export function downloadHelp(place) {
	if (help?.place !== place) return undefined;
	const { key, view } = help;
	/** @param {HTMLElement} element @param {AbortSignal} signal */
	function onmount(element, signal) {
		element.scrollIntoView({ block: "nearest" });
		signal.addEventListener("abort", () => removeHelp(key));
	}
	return [h("p", { key, className: "fallback", role: "status", onmount }, view())];
}

/**
 * Opens the share sheet on iOS, where a download reaches neither Photos nor, with several people, Contacts. Call it directly from the press.
 * It returns false if the caller should download the file instead.
 * @param {string} place as in downloadHelp @param {File} file @param {string} hint what to choose in the sheet
 */
export async function shareOnIOS(place, file, hint) {
	const files = [file];
	if (!isIOS() || !navigator.canShare?.({ files })) return false;
	const key = showHelp(place, () => h("small", {}, hint));
	const opened = await navigator.share({ files }).then(() => true, error => error.name === "AbortError");
	if (!opened) removeHelp(key);
	return opened;
}

/**
 * Starts a download, and offers to copy or share the content.
 * @param {string} place as in downloadHelp
 * @param {{ name: string, type: string, content: string, text?: string }} file text is a more readable form of the content
 */
export function download(place, { name, type, content, text = content }) {
	saveFile(name, type, [content]);
	const files = [new File([content], name, { type })];
	// Android refuses most file types only when sharing.
	const asFile = navigator.canShare?.({ files }) && !/Android/.test(navigator.userAgent);
	showHelp(place, () => [
		h("small", {}, words.noDownload),
		copyButton({ label: words.copy, text }),
		"share" in navigator && copyButton({ label: words.share, text, share: asFile ? { files } : { text } }),
	]);
}
