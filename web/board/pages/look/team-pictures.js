/** Saves many teams' pictures at once. Each file has the name or an alias of its team. */

import { refreshBrand } from "../../../lib/brand.js";
import { Action } from "../../../lib/ui/action.js";
import { h, redraw } from "../../../lib/ui/draw.js";
import words from "../../../words/board/look.js";
import { announce, callout, progress } from "../../parts.js";
import { explainFully } from "./explain.js";
import { fileButton, imageTypes, uploadable } from "./files.js";
import { branding, itemIn, send } from "./items.js";
import { nameKey } from "./team-rows.js";

/** @typedef {{ files: File[], started: number, saving: Action, problems: { file: File, error: unknown }[] }} Batch */

const summary = (/** @type {Batch} */ { files, problems }) => words.picturesSaved({ n: files.length - problems.length, all: files.length });

/** @param {Batch | undefined} batch */
function drawProgress(batch) {
	if (!batch) return progress("");
	const n = Math.max(batch.started, 1);
	const all = batch.files.length;
	return progress(words.savingPictures({ n, all }), (n - 1) / all);
}

/** @param {Batch} batch */
const drawProblems = batch => !batch.saving.busy && batch.problems.length > 0 && callout("warning",
	h("p", {}, summary(batch)),
	h("ul", {}, batch.problems.map(({ file, error }) => h("li", {}, h("bdi", {}, file.name), ": ", explainFully(error, "team")))));

/** @param {import("../../router.js").Board} board */
export function teamPictures(board) {
	/** Files that are chosen during a batch wait for it. @type {Batch[]} */
	let batches = [];

	/** @param {Batch} batch */
	async function upload(batch) {
		await board.store.resource(branding).saved();
		const all = board.store.get(branding);
		const items = new Map(all?.teams.flatMap(({ id, name, aliases }) => [name, ...aliases].map(one => [nameKey(one), `team/${id}`])));
		for (const file of batch.files) {
			batch.started++;
			redraw();
			try {
				const item = items.get(nameKey(file.name.replace(/\.[^.]*$/, "")));
				if (!item) throw new Error(words.matchesNoTeam);
				await send(board, { item, version: itemIn(all, item).version }, await uploadable(file));
			} catch (error) {
				batch.problems.push({ file, error });
			}
		}
	}

	/** @param {File[]} files */
	async function choose(files) {
		/** @type {Batch} */
		const batch = { files, started: 0, saving: new Action(), problems: [] };
		const running = batches.filter(({ saving }) => saving.busy);
		batches = [...running, batch];
		await batch.saving.run(async () => {
			await running.at(-1)?.saving.finished;
			await upload(batch); // this can take minutes, so it stays out of the queue of saves
			await Promise.all([board.store.refresh([branding]), refreshBrand()]);
			if (!batch.problems.length) announce(summary(batch));
		});
	}

	return {
		drawButton: () => fileButton(words.addPictures, { id: "team-pictures", accept: imageTypes, multiple: true, choose }),
		drawOutcome: () => h("div", { className: "outcome" },
			drawProgress(batches.find(({ saving }) => saving.busy)),
			h("div", { role: "alert" }, batches.map(drawProblems))),
	};
}
