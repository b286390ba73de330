/** The board's panel that creates the event report and downloads its files. */

import { fromBase64 } from "../lib/bytes.js";
import { button, make, save } from "../lib/dom.js";
import { lang } from "../lib/words.js";
import words from "../words/board/report.js";
import { actions, card, progress } from "./parts.js";

/**
 * Has the gateway build a report.
 * @param {import("./client.js").API} api @param {boolean} withoutNames @param {(part: number) => void} advance
 * @returns {Promise<Map<string, BlobPart[]>>} the chunks of each file, by its name
 */
async function build(api, withoutNames, advance) {
	/** @type {Map<string, BlobPart[]>} */
	const files = new Map();
	for await (const { progress, chunk } of api.watch("ReportService/BuildReport", { language: lang, withoutNames })) {
		if (progress) advance(Number(progress.read) / Number(progress.facts));
		if (chunk) files.set(chunk.name, [...files.get(chunk.name) ?? [], /** @type {BlobPart} */ (fromBase64(chunk.content))]);
	}
	return files;
}

/** @param {string} name @param {BlobPart[]} chunks */
function download(name, chunks) {
	const label = /** @type {Record<string, string>} */ (words.files)[name] ?? name;
	return button(label, () => save(name, name.endsWith(".html") ? "text/html" : "text/csv", chunks));
}

/** @param {Pick<import("./router.js").Board, "api">} board @returns {HTMLElement} */
export function reportPanel({ api }) {
	const working = progress(), status = make("p", { role: "status" }), downloads = make("menu");
	const clear = () => {
		status.textContent = "";
		downloads.replaceChildren();
	};
	const names = make("input", { type: "checkbox", checked: true, onchange: clear });
	const create = button(words.create, async () => {
		clear();
		names.disabled = true;
		working.show(words.working);
		try {
			const files = await build(api, !names.checked, part => working.show(words.working, part));
			downloads.replaceChildren(...Array.from(files, ([name, chunks]) => download(name, chunks)));
			status.textContent = words.ready;
		} finally {
			names.disabled = false;
			working.show("");
		}
	}, { className: "act" });
	return Object.assign(card(words.title, make("p", {}, words.about), make("label", { className: "check" }, names, words.names),
		actions(create), working.element, status, downloads), { id: "report" });
}
