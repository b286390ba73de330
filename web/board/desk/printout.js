/** The dialog that previews and prints one badge. */

import { loadPublicURL, publicURL } from "../../lib/site.js";
import { button } from "../../lib/ui/action.js";
import { ask } from "../../lib/ui/dialog.js";
import { attach, drawNow, h } from "../../lib/ui/draw.js";
import { Resource } from "../../lib/ui/resource.js";
import { copyButton } from "../../lib/ui/share.js";
import { lang } from "../../lib/words.js";
import words from "../../words/board/main.js";
import { drawError } from "../errors.js";
import { select } from "../field.js";
import { find, isLocal } from "../parts.js";

/** @import { Message } from "../../lib/api.js" */

/** The paper chooses the size of a name badge. @type {Record<string, { kind: string, paper: string }>} */
const formats = {
	small: { kind: "badges", paper: "a4" },
	large: { kind: "badges", paper: "letter" },
	button: { kind: "buttons", paper: "a4" },
};
let lastFormat = /-(US|CA)$/.test(navigator.language) ? "large" : "small";

/**
 * Shows a badge as the gateway draws it, until the operator closes the dialog.
 * @param {import("../board.js").Call} call @param {Message} badge @param {Message} [attendee]
 */
export async function showPrintout(call, { id }, { name = "", organisation = "" } = {}) {
	await loadPublicURL();
	const link = `${publicURL}/#badge=${id}`;
	const image = new Resource(async (/** @type {string} */ format) => {
		const { svg } = await call("/invitations/badge", { ...formats[format], language: lang, name, organisation, link });
		return `data:image/svg+xml,${encodeURIComponent(svg)}`;
	});

	/** @param {string} format */
	function choose(format) {
		lastFormat = format;
		void image.open(format);
	}

	async function printNow() {
		if (!image.value && !await image.refresh()) return;
		drawNow();
		await /** @type {HTMLImageElement} */ (find(".printout")).decode();
		print();
	}

	const content = () => [
		h("label", {}, words.badges.format, select(words.badges.formats, { value: image.key, onchange: event => choose(event.target.value) })),
		h("img", { className: "badge-preview", alt: words.badges.preview, hidden: !image.value, src: image.value }),
		h("p", { className: "error", role: "alert" }, drawError(image.error)),
		h("p", {}, h("small", {}, words.badges.howToPrint, isLocal(link) && ` ${words.localLink}`)),
		h("menu", {}, copyButton({ label: words.copyLink, text: link }), button(words.badges.printNow, { className: "act", run: printNow })),
	];

	const closed = new AbortController();
	choose(lastFormat);
	attach(() => h("img", { className: "printout", alt: "", src: image.value }), { signal: closed.signal });
	await ask({ title: name || words.badges.title, content, cancel: words.close });
	closed.abort();
	image.clear(); // cancels a print that is waiting for the image
}
