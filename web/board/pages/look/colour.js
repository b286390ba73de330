/** The form for the event's colour. */

import { sleep } from "../../../lib/api.js";
import { h } from "../../../lib/ui/draw.js";
import { bind } from "../../../lib/ui/edits.js";
import { Resource } from "../../../lib/ui/resource.js";
import words from "../../../words/board/look.js";
import { Editor } from "../../editor.js";
import { FieldErrors } from "../../field.js";
import { branding, itemIn, removal, save, send } from "./items.js";
import { sourceLine } from "./source.js";

const defaultColour = "#0b63ce";
const previewDelayMs = 50;

/** Reads a colour as people copy it from a style guide. @param {string} text @returns {string | undefined} "#rrggbb", or "" for none */
function parseColour(text) {
	const plain = text.normalize("NFKC").replace(/^[\s"']+|[\s"';]+$/g, "").toLowerCase();
	if (!plain) return "";
	const rgb = plain.match(/^(?:rgb\s*\(?)?\s*(\d{1,3})[\s,]+(\d{1,3})[\s,]+(\d{1,3})\s*\)?$/)?.slice(1).map(Number);
	if (rgb?.every(n => n < 256)) return `#${rgb.map(n => n.toString(16).padStart(2, "0")).join("")}`;
	const digits = plain.match(/^#*\s*([\da-f]{3}|[\da-f]{6})$/)?.[1];
	return digits && `#${digits.length === 3 ? digits.replace(/./g, "$&$&") : digits}`;
}

/** @param {import("../../router.js").Board} board */
export function colourForm(board) {
	const source = board.store.resource(branding);
	const item = () => itemIn(source.value, "colour");
	/** The custom properties for the last valid colour. */
	const preview = new Resource(loadShades, { keepPrevious: true });
	const editor = new Editor(board, {
		name: "look-colour",
		labels: { colour: words.colourCode },
		source,
		read: () => source.value && { version: item().version, values: { colour: source.value.colour } },
		changed(values) {
			const colour = parseColour(values.colour);
			if (colour !== undefined) void preview.open(colour); // saving reports any error
		},
		save(values, version) {
			const colour = parseColour(values.colour);
			if (colour === undefined) throw new FieldErrors({ colour: words.badColour });
			return save(board, { item: "colour", version, ...!colour && { change: removal(item()) } }, colour);
		},
	});

	/**
	 * The gateway derives the shades, so the preview has exactly those that phones will get.
	 * @param {string} colour @param {AbortSignal} signal @returns {Promise<Record<string, string> | undefined>} undefined for the saved colour
	 */
	async function loadShades(colour, signal) {
		if (colour === source.value?.colour) return undefined;
		if (!colour) return {};
		await sleep(previewDelayMs, signal);
		signal.throwIfAborted();
		const { shades } = await send(board, { item: "colour", dryRun: true }, colour, signal);
		return shades && { "--fill": shades.fill, "--on-fill": shades.onFill, "--accent-light": shades.onLight, "--accent-dark": shades.onDark };
	}

	function drawField() {
		const id = "colour-code";
		const error = editor.errors.colour;
		const set = (/** @type {string} */ colour) => editor.edit({ colour });
		return h("div", { className: "field" },
			h("label", { htmlFor: id }, words.colourCode),
			h("div", { className: "colour-row" },
				h("input", { type: "color", ariaLabel: words.pickColour, ...bind(preview.key || defaultColour, set) }),
				h("input", {
					id,
					autocomplete: "off",
					autocapitalize: "off",
					spellcheck: false,
					ariaInvalid: error ? "true" : undefined,
					"aria-describedby": `${id}-hint ${id}-error`,
					...bind(editor.values.colour, set),
				})),
			h("small", { id: `${id}-hint` }, words.colourHint),
			h("p", { id: `${id}-error`, className: "error", role: "alert" }, error));
	}

	return {
		draw: () => h("div", { className: "stack" },
			editor.draw(drawField, { saveLabel: words.saveColour }),
			sourceLine(board, { name: "colour", label: words.theColour })),
		draft: () => ({ colours: preview.value }),
	};
}
