/** The controls that decide how a table of teams is read: the sheet, the columns and the rows to skip. */

import { h } from "../../../lib/ui/draw.js";
import words from "../../../words/board/look.js";
import { field } from "../../field.js";
import { count } from "../../parts.js";
import { nameKey } from "./team-rows.js";

/**
 * @import { PreviewTeamsResponse, SaveBrandingResponse } from "../../../lib/messages.js"
 * @typedef {{ sheet: string, name: string, aliases?: string, skip: string[] }} Choices the columns are headers or numbers; "" or undefined = detect
 * @typedef {(changes: Partial<Choices>) => unknown} Choose
 * @typedef {{ choices: Choices, choose: Choose }} Choosing
 * @typedef {{ number: number, header: string, samples?: string[] }} Column
 */

/** @type {Choices} */
export const noChoices = { sheet: "", name: "", aliases: undefined, skip: [] };

const labelOf = (/** @type {Column} */ column) => column.header || words.column({ n: column.number });
const withSample = (/** @type {Column} */ column) => labelOf(column) + (column.samples?.length ? ` (${column.samples[0]}…)` : "");
/** The prefix keeps the options in order, because an object sorts keys that are numbers. @param {Column | undefined} column */
const optionOf = column => `=${column?.number ?? ""}`;
const optionsOf = (/** @type {Column[]} */ all) => Object.fromEntries(all.map(column => [optionOf(column), withSample(column)]));

/** A header that was chosen by its text is lost if the names' column is then chosen by its number. @param {Column} column @param {Column[]} all */
function reference({ header, number }, all) {
	const unique = all.filter(other => nameKey(other.header) === nameKey(header)).length === 1;
	return unique && /\D/.test(header) && !header.endsWith("...") ? header : String(number);
}

/** @param {string} label @param {{ options: Record<string, string>, value: string, pick: (value: string) => unknown }} choice */
const drawSelect = (label, { options, value, pick }) => field({ label, name: label, options, value, onchange: event => pick(event.target.value) });

/** @param {string} detected @param {string[]} others @param {Choosing} choosing */
const drawSheet = (detected, others, { choices, choose }) => drawSelect(words.sheet, {
	options: Object.fromEntries([detected, ...others].sort().map(name => [name, name])),
	value: choices.sheet || detected,
	pick: sheet => choose({ ...noChoices, sheet }),
});

/** @param {Column | undefined} detected @param {Column[]} all @param {Choosing} choosing */
const drawNames = (detected, all, { choices, choose }) => drawSelect(words.namesColumn, {
	options: optionsOf(all),
	value: optionOf(all.find(column => reference(column, all) === choices.name) ?? detected),
	pick(value) {
		const [column] = all.filter(one => optionOf(one) === value);
		const aliases = choices.aliases === String(column.number) ? undefined : choices.aliases;
		return choose({ name: reference(column, all), aliases });
	},
});

/** @param {Column[]} detected @param {Column[]} all @param {Choosing} choosing */
function drawAliases(detected, all, { choices, choose }) {
	const several = detected.length > 1;
	const detectedValue = several ? "several" : optionOf(detected[0]);
	return drawSelect(words.aliasesColumn, {
		options: { "=": words.none, ...several && { several: detected.map(labelOf).join(", ") }, ...optionsOf(all) },
		value: choices.aliases === undefined ? detectedValue : `=${choices.aliases}`,
		pick: value => choose({ aliases: value === "several" ? undefined : value.slice(1) }),
	});
}

/** @param {PreviewTeamsResponse["unusedColumns"][number]} column @param {Choosing} choosing */
function drawSkips(column, { choices, choose }) {
	const boxes = column.values.map(({ value, rows }) => {
		const skip = `${column.number}=${value}`;
		const others = choices.skip.filter(other => other !== skip);
		const text = `${value || words.emptyCell} (${count(rows)})`;
		const box = h("input", {
			type: "checkbox",
			name: skip,
			ariaLabel: `${labelOf(column)}: ${text}`,
			checked: choices.skip.includes(skip),
			onchange: event => choose({ skip: event.target.checked ? [...others, skip] : others }),
		});
		return h("label", { key: skip, className: "check" }, box, text);
	});
	return h("fieldset", { key: column.number }, h("legend", {}, words.skipRows({ column: labelOf(column) })), boxes);
}

/** @param {SaveBrandingResponse} read @param {Choosing} choosing */
export function drawChoices({ preview, otherSheets }, choosing) {
	const { columns = [], unusedColumns = [], sheet = "" } = preview ?? {};
	const all = [...columns, ...unusedColumns].sort((a, b) => a.number - b.number);
	const skippable = unusedColumns.filter(({ values }) => values.length > 1 && values.some(({ rows }) => rows > 1));
	return [
		h("div", { className: "field-row" },
			otherSheets.length > 0 && drawSheet(sheet, otherSheets, choosing),
			all.length > 1 && drawNames(columns.find(column => column.field === "name"), all, choosing),
			all.length > 1 && drawAliases(columns.filter(column => column.field === "aliases"), all, choosing)),
		skippable.map(column => drawSkips(column, choosing)),
	];
}
