/** The table of a file's first rows, with a menu above each column that chooses its role or skips rows by its values. */

import { component, h } from "../../../lib/ui/draw.js";
import { bind } from "../../../lib/ui/edits.js";
import words from "../../../words/board/guest-import.js";
import { field } from "../../field.js";
import { count } from "../../parts.js";
import { fieldNames, split } from "./choices.js";
import { columnName, skipText } from "./notices.js";

/**
 * @import { ColumnValue, FileSample, ImportGuestsResponse, Notice, SampleRow } from "../../../lib/messages.js"
 * @import { Controls } from "./choices.js"
 * @typedef {{ number: number, header: string, reference: string, role: string, values: ColumnValue[] }} Column a choice names it by its reference
 * @typedef {{ sample: FileSample, response: ImportGuestsResponse, question?: Notice, controls: Controls }} Preview
 */

/** Fields that are only detected, and the field whose choice replaces each. @type {Record<string, string>} */
const shownAs = { position: "id", booking: "ticket", approval: "status", cancelled: "status", validity: "status", refund: "status" };
const masked = "•••";

/** @param {Preview} preview @returns {Column[]} */
function columnsOf({ sample: { headers }, response: { columns, unusedColumns }, controls }) {
	const read = columns.length > 0;
	const keys = headers.map(header => header.toLowerCase());
	const chosen = controls.get().column.map(choice => split("column", choice));
	return headers.map((header, i) => {
		const number = i + 1;
		const used = columns.find(one => one.number === number);
		const counted = used ?? unusedColumns.find(one => one.number === number);
		const unique = keys.indexOf(keys[i]) === keys.lastIndexOf(keys[i]) && !/^\d*$|=|…$/.test(header);
		const choice = chosen.find(({ right }) => right && (right === header || right === String(number)));
		const role = (read ? used?.field : choice?.left) ?? "";
		return { number, header, reference: read && unique ? header : String(number), role: shownAs[role] ?? role, values: counted?.values ?? [] };
	});
}

/**
 * @typedef {object} MenuOptions
 * @property {ImportGuestsResponse} response
 * @property {string} value according to that response
 * @property {(value: string) => unknown} choose
 * @property {(binding: ReturnType<typeof bind>) => import("../../parts.js").Child} draw
 */

/** A menu that shows the organiser's choice until the next preview arrives. */
const menu = component((/** @type {MenuOptions} */ _) => {
	/** @type {WeakMap<ImportGuestsResponse, string>} */
	const chosen = new WeakMap();
	return ({ response, value, choose, draw }) => draw(bind(chosen.get(response) ?? value, choice => {
		chosen.set(response, choice);
		return choose(choice);
	}));
});

/** @param {string} value @param {string} text */
const option = (value, text) => h("option", { key: value, value }, text);

/** @param {Column} column @param {ImportGuestsResponse} response */
function drawOptions({ number, reference, role, values }, response) {
	const roles = { "": words.notUsed, ...fieldNames, ...role && !fieldNames[role] && { [role]: words.detected } };
	const skipped = response.skippedRows.filter(row => row.column === number);
	const statuses = Array.from(new Set(skipped.filter(({ code }) => code === "status").map(({ value }) => value))).slice(0, 12);
	const invited = values.length > 1 ? values.filter(({ value }) => !skipped.some(row => row.value.toLowerCase() === value.toLowerCase())) : [];
	return [
		Object.entries(roles).map(([value, text]) => option(value, text)),
		invited.length > 0 && h("optgroup", { label: words.skipRows },
			invited.map(({ value, rows }) => option(`skip:${reference}=${value}`, `${value || words.emptyCell} (${count(rows)})`))),
		statuses.length > 0 && h("optgroup", { label: words.inviteRows }, statuses.map(value => option(`status:${value}=invite`, value))),
	];
}

/** @param {Column} column @param {Column[]} all @param {Preview} preview */
function drawHeading(column, all, { response, controls }) {
	const { number, header, reference, role } = column;
	const name = columnName(number, header);

	/** @param {string} value */
	function choose(value) {
		const [, setting, choice] = /^(skip|status):(.*)/.exec(value) ?? [];
		if (setting) return controls.add(setting, [choice], response);
		// Another column keeps the role if it has just been given it, or if several had it.
		const others = all.filter(other => other !== column);
		const given = others.find(other => controls.get().column.includes(`${role}=${other.reference}`));
		const keeper = given ?? others.find(other => other.role === role);
		const freed = fieldNames[role] && value !== role ? [`${role}=${keeper?.reference ?? ""}`] : [];
		const assigned = fieldNames[value] ? [`${value}=${reference}`] : [];
		return controls.setColumn(reference, [...freed, ...assigned]);
	}

	const props = { id: `import-column-${number}`, ariaLabel: words.useOf({ column: name }) };
	return h("th", { key: number, scope: "col", className: role ? "" : "unused" },
		menu({ response, value: role, choose, draw: binding => h("select", { ...props, ...binding }, drawOptions(column, response)) }),
		h("span", { title: header }, h("bdi", {}, name)));
}

/** @param {Column} column @param {number} line @param {Notice} [question] */
function cellClass({ number, role }, line, question) {
	const asked = question?.column ? question.column === number : !!role && question?.line === line;
	if (asked) return "asked";
	return role ? "" : "unused";
}

/** @param {SampleRow} row @param {Column[]} columns @param {Preview} preview */
function drawRow({ line, cells }, columns, { response, question }) {
	const skipped = response.skippedRows.find(row => row.line === line);
	return h("tbody", { key: line, className: skipped ? "skipped" : "" },
		h("tr", {}, h("th", { scope: "row" }, count(line)), columns.map(column => {
			const text = cells[column.number - 1] ?? "";
			return h("td", { className: cellClass(column, line, question), title: text === masked ? words.secret : text },
				h(skipped ? "s" : "span", {}, h("bdi", {}, text)));
		})),
		skipped && h("tr", {}, h("td", { colSpan: columns.length + 1 }, h("small", {}, h("bdi", {}, skipText(skipped))))));
}

/** In a wide export, the few columns that matter come first. @param {Column} column @param {Notice} [question] */
function rank({ role, number }, question) {
	if (role.endsWith("name")) return 0;
	if (role === "email") return 1;
	return role || number === question?.column ? 2 : 3;
}

const table = component((/** @type {Preview} */ first) => {
	const order = columnsOf(first).sort((a, b) => rank(a, first.question) - rank(b, first.question));
	return preview => {
		const all = columnsOf(preview);
		const columns = order.map(({ number }) => all[number - 1]);
		const headings = columns.map(column => drawHeading(column, all, preview));
		return h("div", { className: "import-sample", role: "region", ariaLabel: words.firstRows },
			h("table", {},
				h("thead", {}, h("tr", {}, h("th", { scope: "col" }, words.lineHeading), headings)),
				preview.sample.rows.map(row => drawRow(row, columns, preview))));
	};
});

/** @param {Preview} preview */
const sheetMenu = ({ sample, response, controls }) => menu({
	response,
	value: sample.sheet,
	choose: sheet => controls.add("sheet", [sheet], response),
	draw: binding => field({ id: "import-sheet", label: words.sheet, options: new Map(sample.sheets.map(name => [name, name])), ...binding }),
});

/** The table keeps the order of its columns and its scroll position while the headers stay the same. @param {Preview} preview */
export const sampleTable = preview => [
	preview.sample.sheets.length > 1 && sheetMenu(preview),
	preview.sample.rows.length > 0 && table({ key: JSON.stringify(preview.sample.headers), ...preview }),
];
