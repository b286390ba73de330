/** The board's panel that creates the event report and downloads its files. */

import { fromBase64 } from "../lib/bytes.js";
import { Action, button } from "../lib/ui/action.js";
import { component, h, redraw, withProps } from "../lib/ui/draw.js";
import { bind } from "../lib/ui/edits.js";
import { saveFile } from "../lib/ui/share.js";
import { lang } from "../lib/words.js";
import words from "../words/board/report.js";
import { actions, card, progress } from "./parts.js";

/**
 * Has the gateway build a report.
 * @param {import("./client.js").API} api @param {{ withoutNames: boolean, advance: (part: number) => void }} options
 * @returns {Promise<Map<string, BlobPart[]>>} the chunks of each file, by its name
 */
async function build(api, { withoutNames, advance }) {
	/** @type {Map<string, BlobPart[]>} */
	const files = new Map();
	for await (const { progress, chunk } of api.watch("ReportService/BuildReport", { language: lang, withoutNames })) {
		if (progress) advance(Number(progress.read) / Number(progress.facts));
		if (chunk) files.set(chunk.name, [...files.get(chunk.name) ?? [], /** @type {BlobPart} */ (fromBase64(chunk.content))]);
	}
	return files;
}

/** @param {string} name @param {BlobPart[]} chunks */
function downloadButton(name, chunks) {
	const label = /** @type {Record<string, string>} */ (words.files)[name] ?? name;
	return button(label, { key: name, run: () => saveFile(name, name.endsWith(".html") ? "text/html" : "text/csv", chunks) });
}

export const reportPanel = component((/** @type {Pick<import("./router.js").Board, "api">} */ { api }) => {
	const creating = new Action();
	let withNames = true;
	/** @type {Map<string, BlobPart[]> | undefined} */
	let files;
	/** From 0 to 1, if it is known. @type {number | undefined} */
	let builtPart;

	/** @param {boolean} checked */
	function chooseNames(checked) {
		withNames = checked;
		files = undefined;
	}

	/** @param {number} part */
	function advance(part) {
		builtPart = part;
		redraw();
	}

	async function create() {
		files = undefined;
		builtPart = undefined;
		files = await build(api, { withoutNames: !withNames, advance });
	}

	const drawContent = () => [
		h("p", {}, words.about),
		h("label", { className: "check" }, h("input", { type: "checkbox", disabled: creating.busy, ...bind(withNames, chooseNames) }), words.names),
		actions(button(words.create, { action: creating, className: "act", run: create })),
		progress(creating.busy ? words.working : "", builtPart),
		h("p", { role: "status" }, files && words.ready),
		h("menu", {}, Array.from(files ?? [], ([name, chunks]) => downloadButton(name, chunks))),
	];

	return () => withProps(card(words.title, drawContent()), { id: "report" });
});
