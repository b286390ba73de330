/** Saves files, also in in-app browsers, which ignore downloads without an error. */

import { button, copy, make, save } from "../../lib/dom.js";
import words from "../../words/friends.js";

/**
 * Starts a download, and offers to copy or share the content below the control that was pressed.
 * @param {HTMLElement} pressed @param {string} name @param {string} type @param {string} content @param {string} [text] a more readable form of the content
 */
export function download(pressed, name, type, content, text = content) {
	save(name, type, [content]);
	const files = [new File([content], name, { type })];
	const copier = button(words.copy, () => copy(text, copier));
	const sharer = button(words.share, async () => {
		const asFile = navigator.canShare?.({ files }) && !/Android/.test(navigator.userAgent); // Android refuses most file types only when sharing
		await navigator.share(asFile ? { files } : { text }).catch(error => error.name === "AbortError" ? undefined : copy(text, sharer));
	});
	const fallback = make("p", { className: "fallback" }, make("small", {}, words.noDownload), copier, "share" in navigator && sharer);
	document.querySelector(".fallback")?.remove();
	(pressed.closest("menu") ?? pressed).after(fallback);
	fallback.scrollIntoView({ block: "nearest" });
}
