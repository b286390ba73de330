/** The controls for one image. A chosen file is converted and previewed first, and saved only when the organiser says so. */

import { refreshBrand } from "../../../lib/brand.js";
import { Action, button } from "../../../lib/ui/action.js";
import { confirmDanger } from "../../../lib/ui/dialog.js";
import { focusIfLost, h } from "../../../lib/ui/draw.js";
import { Resource } from "../../../lib/ui/resource.js";
import shared from "../../../words/board/console.js";
import words from "../../../words/board/look.js";
import { actions, announce, progress } from "../../parts.js";
import { explainFully, isStale } from "./explain.js";
import { fileButton, imageTypes, uploadable } from "./files.js";
import { branding, imageOf, itemIn, removal, save, send, sendLogoHasName } from "./items.js";
import { sourceLine } from "./source.js";

/**
 * @import { Board } from "../../router.js"
 * @typedef {{ file: File, chosenAt: number }} Choice The time identifies it.
 * @typedef {object} Chosen a converted file
 * @property {number} chosenAt
 * @property {Blob} file
 * @property {string} fileName
 * @property {string} url of the converted image
 * @property {string} version the version that it is to replace
 * @property {boolean} hasName whether a logo contains the event's name
 * @property {boolean} [saved]
 */
/**
 * @typedef {object} Options
 * @property {string} label what the image is, within a sentence
 * @property {() => void} [reveal] turns the preview to the image
 */

const logoWords = { none: words.noLogo, save: words.saveLogo, loss: words.logoLoss };
const pictureWords = { none: words.noPicture, save: words.savePicture, loss: words.pictureLoss };

/** A page's images, by item. A chosen file stays while its controls are not drawn. */
export class Pictures {
	/** @type {Map<string, ReturnType<typeof pictureControl>>} */
	#controls = new Map();
	#board;

	/** @param {Board} board */
	constructor(board) {
		this.#board = board;
	}

	/** @param {string} name */
	of(name) {
		const control = this.#controls.get(name) ?? pictureControl(this.#board, name);
		this.#controls.set(name, control);
		return control;
	}

	/** The URL of an image that is chosen but not saved. @param {string} name */
	unsaved(name) {
		return this.#controls.get(name)?.chosen?.url;
	}

	/** @param {string} name */
	discard(name) {
		this.#controls.delete(name);
	}
}

/** @param {Board} board @param {string} name the item */
function pictureControl(board, name) {
	const source = board.store.resource(branding);
	const isLogo = name === "logo";
	const texts = isLogo ? logoWords : pictureWords;
	const conversion = new Resource(convert, { keepPrevious: true });
	const saving = new Action();
	const item = () => itemIn(source.value, name);
	const unsaved = () => conversion.value?.saved ? undefined : conversion.value;
	const failure = () => saving.error ?? conversion.error;
	const returnFocus = () => focusIfLost(`[id="${name}"]`, { preventScroll: true });

	/** @param {Choice} choice @param {AbortSignal} signal @returns {Promise<Chosen>} */
	async function convert(choice, signal) {
		await source.saved(); // the organiser's own save is no conflict
		const { version } = item();
		const file = await uploadable(choice.file);
		const { image, logoHasName } = await send(board, { item: name, dryRun: true }, file, signal);
		const url = `data:image/${isLogo ? "png" : "jpeg"};base64,${image}`;
		return { chosenAt: choice.chosenAt, file, fileName: choice.file.name, url, version, hasName: !!logoHasName };
	}

	/** @param {File} file @param {Options["reveal"]} reveal */
	async function choose(file, reveal) {
		saving.dismiss();
		if (await conversion.open({ file, chosenAt: performance.now() })) reveal?.();
	}

	/** @param {Chosen} chosen */
	async function write(chosen) {
		await send(board, { item: name, version: chosen.version }, chosen.file);
		if (isLogo) await sendLogoHasName(board, chosen.hasName);
		await refreshBrand();
		chosen.saved = true;
	}

	/** @param {Chosen} chosen */
	async function saveChosen(chosen) {
		if (conversion.error) conversion.set(chosen); // clears the error about a later file
		try {
			await source.save(() => write(chosen));
		} catch (error) {
			if (isStale(error)) {
				await Promise.all([source.refresh(), refreshBrand()]);
				chosen.version = item().version; // the next press replaces the other organiser's image
			}
			throw error;
		}
		returnFocus();
		announce(shared.saved);
	}

	function cancel() {
		conversion.clear();
		returnFocus();
	}

	/** @param {import("../../../lib/messages.js").BrandingItem} shown @param {string} label */
	async function remove(shown, label) {
		const lines = shown.saved ? [texts.loss, words.removeMeans] : [texts.loss];
		if (!await confirmDanger({ title: words.removeAsk({ what: label }), lines, confirm: words.remove, cancel: shared.cancel })) return;
		conversion.clear();
		await saving.run(async () => {
			await save(board, { item: name, version: shown.version, change: removal(shown) });
			returnFocus();
			announce(words.removed);
		});
	}

	async function confirmFile() {
		if (!imageOf(name)) return true;
		return confirmDanger({ title: words.useFileAsk, lines: [texts.loss, words.removeMeans], confirm: words.useFile, cancel: shared.cancel });
	}

	/** @param {Chosen} chosen @param {string} label */
	function drawUnsaved(chosen, label) {
		const both = { action: saving, subject: `${name} ${chosen.chosenAt}` };
		return [
			button(texts.save, { ...both, className: "act", ariaLabel: `${texts.save}: ${label}`, run: () => saveChosen(chosen) }),
			button(shared.cancel, { ...both, ariaLabel: `${shared.cancel}: ${label}`, run: cancel }),
			h("small", {}, shared.unsaved),
		];
	}

	/** Its own action covers the question, during which nothing is being saved. @param {string} label */
	function drawRemove(label) {
		const shown = item();
		return button(words.remove, { action: saving.busy ? saving : undefined, ariaLabel: `${words.remove}: ${label}`, run: () => remove(shown, label) });
	}

	/** @param {string | undefined} src @param {Options} options */
	function drawChoose(src, { label, reveal }) {
		const verb = src ? words.replace : words.choose;
		return fileButton(verb, {
			id: name,
			accept: imageTypes,
			main: isLogo && !src,
			ariaLabel: `${verb}: ${label}`,
			ariaInvalid: failure() ? "true" : undefined,
			"aria-describedby": `${name}-error`,
			choose: ([file]) => choose(file, reveal),
		});
	}

	function progressText() {
		if (saving.busy) return words.saving;
		return conversion.loading ? words.converting : "";
	}

	/** @param {Options} options */
	function draw(options) {
		const { label } = options;
		const chosen = unsaved();
		const src = chosen?.url ?? imageOf(name);
		return h("div", { key: name, className: "picture" },
			h("div", { className: isLogo ? "thumbnail" : "thumbnail round" },
				h("img", { alt: "", src, hidden: !src }),
				!src && h("span", {}, texts.none)),
			h("div", {},
				actions(drawChoose(src, options), chosen && drawUnsaved(chosen, label), !chosen && src && drawRemove(label)),
				progress(progressText()),
				h("div", { id: `${name}-error`, className: "error", role: "alert" }, explainFully(failure(), name)),
				sourceLine(board, { name, label, confirm: confirmFile })));
	}

	return {
		draw,
		get chosen() {
			return unsaved();
		},
		/** Shows any error, and resolves to whether it succeeded. @param {Chosen} chosen */
		save: chosen => saving.run(() => saveChosen(chosen)),
	};
}
