/** The form for the event's colour. */

import { make } from "../../../lib/dom.js";
import words from "../../../words/board/look.js";
import { editor } from "../../editor.js";
import { field, FieldErrors } from "../../field.js";
import { branding, itemIn, removal, save, send, sourceLine } from "./items.js";

const defaultColour = "#0b63ce", previewDelayMs = 50;

/** Reads a colour as people copy it from a style guide. @param {string} text @returns {string | undefined} "#rrggbb", or "" for none */
function parseColour(text) {
	const plain = text.normalize("NFKC").replace(/^[\s"']+|[\s"';]+$/g, "").toLowerCase();
	const rgb = plain.match(/^(?:rgb\s*\(?)?\s*(\d{1,3})[\s,]+(\d{1,3})[\s,]+(\d{1,3})\s*\)?$/)?.slice(1).map(Number);
	if (rgb?.every(n => n < 256)) return `#${rgb.map(n => n.toString(16).padStart(2, "0")).join("")}`;
	const digits = plain.match(/^#*\s*([\da-f]{3}|[\da-f]{6})$/)?.[1];
	return digits ? `#${digits.length === 3 ? digits.replace(/./g, "$&$&") : digits}` : plain ? undefined : "";
}

/** @param {import("../look.js").Look} look */
export function colourForm(look) {
	const { board } = look, item = () => itemIn(board.store.get(branding), "colour"), source = sourceLine(board, "colour", () => words.theColour);
	const text = make("input", { autocomplete: "off", autocapitalize: "off", spellcheck: false }), picker = make("input", { type: "color", ariaLabel: words.pickColour });
	const colour = field(words.colourCode, text, words.colourHint), row = make("div", { className: "colour-row" });
	text.replaceWith(row);
	row.append(picker, text);
	picker.addEventListener("input", () => {
		text.value = picker.value;
		colour.setError("");
	});
	let timer = 0, turn = 0;

	/** The gateway derives the shades, so the preview has exactly those that phones will get. @param {string | undefined} value */
	function preview(value) {
		if (value === undefined) return;
		const mine = ++turn;
		picker.value = value || defaultColour;
		clearTimeout(timer);
		if (value === board.store.get(branding)?.colour) return look.preview({ colours: undefined });
		if (!value) return look.preview({ colours: {} });
		timer = setTimeout(async () => {
			const shades = await send(board, { item: "colour", dryRun: true }, value).then(r => r.shades, () => undefined); // saving reports the error
			if (shades && mine === turn) look.preview({ colours: { "--fill": shades.fill, "--on-fill": shades.onFill, "--accent-light": shades.onLight, "--accent-dark": shades.onDark } });
		}, previewDelayMs);
	}

	const form = editor(board, {
		name: "look-colour", fields: { colour }, saveLabel: words.saveColour,
		read() {
			const all = board.store.get(branding);
			return all && { version: item().version, values: { colour: all.colour } };
		},
		changed: values => preview(parseColour(values.colour)),
		save(values, version) {
			const value = parseColour(values.colour);
			if (value === undefined) throw new FieldErrors({ colour: words.badColour });
			return save(board, { item: "colour", version, ...!value && { change: removal(item()) } }, value);
		},
	});
	return {
		element: make("div", { className: "stack" }, form.element, source.element),
		render() {
			form.render();
			source.render();
		},
	};
}
