/** The board's panel that creates the event report and downloads its files. */

import { fromBase64 } from "../lib/bytes.js";
import { button, make, save } from "../lib/dom.js";
import { inLanguage, lang } from "../lib/words.js";
import * as languages from "../words/report.js";

const words = inLanguage(languages);

/**
 * Has the gateway build a report.
 * @param {import("./client.js").API} api @param {boolean} withoutNames @param {HTMLProgressElement} bar
 * @returns {Promise<Map<string, BlobPart[]>>} the chunks of each file, by its name
 */
async function build(api, withoutNames, bar) {
	/** @type {Map<string, BlobPart[]>} */
	const files = new Map();
	for await (const { progress, chunk } of api.watch("ReportService/BuildReport", { language: lang, withoutNames })) {
		if (progress) bar.value = Number(progress.read) / Number(progress.facts);
		if (chunk) files.set(chunk.name, [...files.get(chunk.name) ?? [], /** @type {BlobPart} */ (fromBase64(chunk.content))]);
	}
	return files;
}

/** @param {string} name @param {BlobPart[]} chunks */
function download(name, chunks) {
	const label = /** @type {Record<string, string>} */ (words.files)[name] ?? name;
	return button(label, () => save(name, name.endsWith(".html") ? "text/html" : "text/csv", chunks));
}

/**
 * The panel is hidden unless the operator may build a report.
 * @param {Pick<import("./router.js").Board, "api" | "may">} board
 * @returns {HTMLElement}
 */
export function reportPanel({ api, may }) {
	const bar = make("progress", { hidden: true, ariaLabel: words.working });
	const status = make("p", { role: "status", className: "status" }), downloads = make("menu");
	const clear = () => {
		status.textContent = "";
		downloads.replaceChildren();
	};
	const names = make("input", { type: "checkbox", checked: true, onchange: clear });
	const option = make("label", {}, names, words.names);
	Object.assign(option.style, { display: "flex", alignItems: "center", gap: ".75rem", minHeight: "2.75rem" });
	const create = button(words.create, async () => {
		clear();
		[status.textContent, bar.value, bar.hidden, names.disabled] = [words.working, 0, false, true];
		try {
			const files = await build(api, !names.checked, bar);
			downloads.replaceChildren(...Array.from(files, ([name, chunks]) => download(name, chunks)));
			status.textContent = words.ready;
		} catch (error) {
			clear();
			throw error;
		} finally {
			[bar.hidden, names.disabled] = [true, false];
		}
	}, { className: "act" });
	return make("section", { id: "report", hidden: !may("audit", "direct") },
		make("h2", {}, words.title), make("p", {}, words.about), option,
		make("p", {}, create, " ", bar), status, downloads);
}
