/** The controls for one image. A chosen file is converted and previewed first, and saved only when the organiser says so. */

import { Refused } from "../../../lib/api.js";
import { button, confirmDanger, make } from "../../../lib/dom.js";
import shared from "../../../words/board/console.js";
import words from "../../../words/board/look.js";
import { describeError } from "../../errors.js";
import { actions, announce, progress, technical } from "../../parts.js";
import { fileButton, imageTypes, uploadable } from "./files.js";
import { branding, imageOf, itemIn, reload, removal, save, send, sourceLine } from "./items.js";

const isStale = (/** @type {unknown} */ error) => error instanceof Refused && error.reason === "STALE";

/** Words an error about an item. @param {unknown} error @param {string} name @returns {string} */
export function explain(error, name) {
	if (!(error instanceof Refused) || error.passes) return describeError(error);
	if (isStale(error)) return words.stalePicture;
	if (error.reason === "UPLOAD_TOO_LARGE") return words.full;
	if (error.reason !== "MALFORMED") return shared.notSaved;
	const { problem, other } = error.metadata;
	return { no_name: words.noName, long_name: words.longName, taken: words.takenName({ name: other }) }[problem] ?? (name === "teams" ? words.badList : words.badImage);
}

/** The same, followed by the gateway's own words. @param {unknown} error @param {string} name */
export const explainFully = (error, name) => [explain(error, name), ...error instanceof Refused && !error.passes && !isStale(error) ? [technical(error.message)] : []];

/**
 * @param {Pick<import("../look.js").Look, "board" | "unsaved" | "render">} look @param {string} name the item
 * @param {() => string} label what the image is, within a sentence
 * @param {() => void} reveal turns the preview to the image
 * @param {{ chosen: (converted: import("../../../lib/messages.js").SaveBrandingResponse) => void, saving: () => Promise<void> }} [also] for a
 *   setting that is saved with the image. Its `saving` also reloads the branding
 */
export function pictureControl(look, name, label, reveal, also) {
	const { board, unsaved } = look, item = () => itemIn(board.store.get(branding), name);
	const image = make("img", { alt: "" }), empty = make("span", {}, name === "logo" ? words.noLogo : words.noPicture);
	const failure = make("div", { id: `${name}-error`, className: "error", role: "alert" }), working = progress();
	const loss = [name === "logo" ? words.logoLoss : words.pictureLoss, words.removeMeans];
	const source = sourceLine(board, name, label, async () => !imageOf(name) || confirmDanger(words.useFileAsk, loss, words.useFile, shared.cancel));
	/** The chosen file, and the version that it is to replace. @type {{ file: Blob, version: string } | undefined} */
	let chosen;
	let turn = 0;
	/** The latest save. A file that is chosen meanwhile waits for it, so that it replaces the new version. */
	let saving = Promise.resolve();

	const choose = fileButton("", { id: name, accept: imageTypes }, ([picked]) => saving.then(() => convert(picked)));
	const convert = (/** @type {File} */ picked) => attempt(words.converting, async () => {
		const mine = ++turn, { version } = item(), file = await uploadable(picked), converted = await send(board, { item: name, dryRun: true }, file);
		if (mine !== turn) return;
		chosen = { file, version };
		unsaved.set(name, `data:image/${name === "logo" ? "png" : "jpeg"};base64,${converted.image}`);
		also?.chosen(converted);
		reveal();
	});
	const saveChosen = () => saving = attempt(words.saving, async () => {
		const sent = chosen;
		if (!sent) return;
		try {
			await send(board, { item: name, version: sent.version }, sent.file);
			await (also ? also.saving() : reload(board));
		} catch (error) {
			await reload(board);
			if (isStale(error)) sent.version = item().version; // the next press replaces theirs
			throw error;
		}
		if (chosen === sent) drop();
		announce(shared.saved);
	});
	const keep = button(name === "logo" ? words.saveLogo : words.savePicture, saveChosen, { className: "act" });
	const cancel = button(shared.cancel, () => attempt("", async () => drop()));
	const remove = button(words.remove, async () => {
		const before = item();
		if (!await confirmDanger(words.removeAsk({ what: label() }), before.saved ? loss : loss.slice(0, 1), words.remove, shared.cancel)) return;
		await attempt(words.saving, async () => {
			await save(board, { item: name, version: before.version, change: removal(before) });
			choose.input.focus();
			announce(words.removed);
		});
	});
	const note = make("small", {}, shared.unsaved);
	choose.input.setAttribute("aria-describedby", failure.id);

	function drop() {
		chosen = undefined;
		unsaved.delete(name);
		choose.input.focus();
	}

	/** @param {string} text @param {() => Promise<void>} work */
	async function attempt(text, work) {
		working.show(text);
		failure.textContent = "";
		await work().catch(error => failure.replaceChildren(...explainFully(error, name)));
		choose.input.ariaInvalid = failure.textContent ? "true" : null;
		working.show("");
		look.render();
	}

	return {
		element: make("div", { className: "picture" }, make("div", { className: name === "logo" ? "thumbnail" : "thumbnail round" }, image, empty),
			make("div", {}, actions(choose.element, keep, cancel, remove, note), working.element, failure, source.element)),
		/** Saves the chosen file, if there is one. It shows any error, and resolves to whether it succeeded. */
		save: () => saveChosen().then(() => !chosen),
		render() {
			const src = unsaved.get(name) ?? imageOf(name), verb = src ? words.replace : words.choose;
			if (src && image.getAttribute("src") !== src) image.src = src;
			[image.hidden, empty.hidden, remove.hidden] = [!src, !!src, !src || !!chosen];
			choose.element.classList.toggle("first", name === "logo" && !src);
			keep.hidden = cancel.hidden = note.hidden = !chosen;
			if (choose.caption.textContent !== verb) choose.caption.textContent = verb;
			choose.input.ariaLabel = `${verb}: ${label()}`;
			for (const one of [keep, cancel, remove]) one.ariaLabel = `${one.textContent}: ${label()}`;
			source.render();
		},
	};
}
