/** Creates pins from several pictures. A pin's name identifies it here, so choosing the same files again completes an interrupted upload. */

import { Refused } from "../../../lib/api.js";
import { editionPicture, refreshBrand } from "../../../lib/brand.js";
import { Action, button } from "../../../lib/ui/action.js";
import { h, redraw } from "../../../lib/ui/draw.js";
import lookWords from "../../../words/board/look.js";
import words from "../../../words/board/trading.js";
import { actions, announce, callout, progress } from "../../parts.js";
import { explainFully } from "../look/explain.js";
import { fileButton, imageTypes, uploadable } from "../look/files.js";
import { branding, itemIn, send } from "../look/items.js";
import { newSeries } from "./days.js";
import { change, eventSize, findSeries, itemOf, sameName, seriesName, setupOf } from "./editions.js";
import { pinsFromFiles } from "./filenames.js";
import { defaultLimit } from "./limits.js";
import { appendPin } from "./rarity.js";

/**
 * @import { Editions, Series } from "../../../lib/messages.js"
 * @import { Board } from "../../router.js"
 * @typedef {{ file: File, name: string, rare: boolean, image?: Blob, saved?: boolean, error?: unknown }} Upload
 * @typedef {object} Batch
 * @property {number} origin the series on which the files were chosen, or 0 for a new series
 * @property {number} number the series that gets the pins, or 0 until it exists
 * @property {Upload[]} uploads
 * @property {Action} action
 */

const pinFor = (/** @type {Series} */ series, /** @type {Upload} */ { name }) => series.editions.find(pin => sameName(pin.name, name));
const pending = (/** @type {Batch} */ { uploads }) => uploads.filter(({ saved, error }) => !saved && !error);
const isTransient = (/** @type {unknown} */ error) => error instanceof Refused && error.passes;

/** Returns the batch's series, or one that an earlier attempt made from the same files. @param {Editions} editions @param {Batch} batch */
function seriesOf(editions, { number, uploads }) {
	if (number) return findSeries(editions, number);
	return editions.series.findLast(series => series.editions.every(pin => pin.weight && uploads.some(({ name }) => sameName(name, pin.name))));
}

/** Runs a step for each pending file. A bad file is skipped, and an outage stops the batch. @param {Batch} batch @param {(upload: Upload) => Promise<void>} step */
async function eachPending(batch, step) {
	for (const upload of pending(batch)) {
		try {
			await step(upload);
		} catch (error) {
			if (isTransient(error)) throw error;
			upload.error = error;
		}
		redraw();
	}
}

/** Has the gateway check a file first, so that a bad one creates no pin. @param {Board} board @param {Upload} upload */
async function check(board, upload) {
	if (upload.image) return;
	const image = await uploadable(upload.file);
	await send(board, { item: itemOf({ id: 1 }), dryRun: true }, image).catch(error => {
		throw error instanceof DOMException ? new Error(lookWords.badImage) : error; // a dropped directory cannot be read
	});
	upload.image = image;
}

/** @param {Board} board @param {Batch} batch */
async function createPins(board, batch) {
	await change(board, editions => {
		const series = seriesOf(editions, batch) ?? newSeries(board, editions);
		const missing = pending(batch).filter(upload => !pinFor(series, upload));
		if (!missing.length) return false;
		const limit = defaultLimit(eventSize(setupOf(board)));
		for (const { name, rare } of missing) appendPin(series, { name, limit: rare ? limit : 0 });
	});
	batch.number = seriesOf(setupOf(board).editions, batch)?.number ?? 0;
}

/** @param {Board} board @param {Batch} batch */
async function savePictures(board, batch) {
	const series = findSeries(setupOf(board).editions, batch.number);
	const [all] = await Promise.all([board.api.call(branding), refreshBrand()]);
	await eachPending(batch, async upload => {
		const pin = pinFor(series, upload);
		if (!pin) throw new Error(words.gone);
		const item = itemOf(pin);
		// With version 0, the gateway accepts the picture that it already has, and refuses to replace it with another.
		const version = editionPicture(pin.id) ? "0" : itemIn(all, item).version;
		await send(board, { item, version }, upload.image).catch(error => {
			throw error.reason === "STALE" ? new Error(words.pinExists({ name: pin.name, series: seriesName(series) })) : error;
		});
		upload.saved = true;
	});
}

const countSaved = (/** @type {Batch} */ { uploads }) => ({ n: uploads.filter(({ saved }) => saved).length, all: uploads.length });

/** @param {Board} board @param {Batch} batch */
async function run(board, batch) {
	await eachPending(batch, upload => check(board, upload));
	if (!pending(batch).length) return;
	await createPins(board, batch);
	await savePictures(board, batch).finally(() => Promise.all([board.store.refresh([branding]), refreshBrand()]));
	announce(lookWords.picturesSaved(countSaved(batch)));
}

/** @param {Board} board @param {Batch} batch */
function drawBatch(board, batch) {
	const { action, uploads } = batch;
	const { n, all } = countSaved(batch);
	if (action.busy) return progress(lookWords.savingPictures({ n: Math.min(n + 1, all), all }), n / all || undefined);
	return n < all && callout("warning",
		h("div", { role: "alert", className: "stack" },
			h("p", {}, lookWords.picturesSaved({ n, all })),
			h("ul", {}, uploads.map(({ file, error }) => !!error && h("li", {}, h("bdi", {}, file.name), ": ", explainFully(error, "edition")))),
			explainFully(action.error, "edition")),
		pending(batch).length > 0 && actions(button(words.retry, { action, run: () => run(board, batch) })));
}

/** Each function takes the number of a series, or 0 for a new one. @param {Board} board */
export function pinUploads(board) {
	/** Files that are chosen during a batch wait for it. @type {Batch[]} */
	let batches = [];

	/** @param {number} origin @param {File[]} files */
	async function choose(origin, files) {
		const batch = { origin, number: origin, uploads: pinsFromFiles(files, { wholeSeries: !origin }), action: new Action() };
		const running = batches.filter(({ action }) => action.busy);
		batches = [...running, batch];
		await batch.action.run(async () => {
			await running.at(-1)?.action.finished;
			await run(board, batch);
		});
	}

	return {
		/** @param {number} origin @param {string} label */
		drawButton: (origin, label) => fileButton(label, {
			id: `pin-pictures-${origin}`, accept: imageTypes, multiple: true, choose: files => choose(origin, files),
		}),
		/** @param {number} origin */
		drawOutcome: origin => batches.filter(batch => batch.origin === origin).map(batch => drawBatch(board, batch)),
		/** The properties of an element that accepts dropped files. @param {number} origin */
		dropTarget: origin => ({
			ondragover: (/** @type {DragEvent} */ event) => event.preventDefault(),
			/** @param {DragEvent} event */
			async ondrop(event) {
				const files = Array.from(event.dataTransfer?.files ?? []);
				const target = /** @type {Element} */ (event.target);
				if (!files.length || target.matches("[type=file]")) return;
				event.preventDefault();
				if (!target.closest("form")) await choose(origin, files); // a picture on a pin's form is not meant as a new pin
			},
		}),
	};
}
