/** The sign-in screen's fields for a link, a token or a token's file. */

import { h } from "../../lib/ui/draw.js";
import consoleWords from "../../words/board/console.js";
import words from "../../words/board/signin.js";
import { more } from "../parts.js";

/** @typedef {(text: string) => void} Accept */

const maxFileBytes = 8192;

/** @param {Blob | undefined} file @param {Accept} accept */
async function acceptFile(file, accept) {
	if (file) accept(await file.slice(0, maxFileBytes).text());
}

/** Accepts a file that is dropped anywhere on the page. @param {Accept} accept @param {AbortSignal} signal */
export function acceptDrops(accept, signal) {
	addEventListener("dragover", event => event.preventDefault(), { signal });
	addEventListener("drop", event => {
		event.preventDefault();
		void acceptFile(event.dataTransfer?.files[0], accept);
	}, { signal });
}

/** @param {Accept} accept */
export function pasteFields(accept) {
	/** The text is a secret, so it does not stay on screen. @param {{ target: HTMLInputElement }} event */
	function oninput({ target }) {
		const given = target.value;
		target.value = "";
		if (given) accept(given);
	}

	return [
		h("label", {}, words.paste, h("input", { id: "token", autocomplete: "off", autocapitalize: "off", spellcheck: false, oninput })),
		h("p", { className: "status" }, words.noLink),
		more(consoleWords.technical,
			h("p", {}, words.forVolunteer),
			h("label", {}, words.file, h("input", { type: "file", id: "file", onchange: event => acceptFile(event.target.files?.[0], accept) }))),
	];
}
