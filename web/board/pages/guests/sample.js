/** The table of a file's first rows, with a menu above each column that chooses its role or skips rows by its values. */

import { make } from "../../../lib/dom.js";
import words from "../../../words/board/guest-import.js";
import { field, select } from "../../field.js";
import { count } from "../../parts.js";
import { fieldNames, split } from "./choices.js";
import { columnName, skipText } from "./notices.js";

/**
 * @import { ColumnValue, FileSample, ImportGuestsResponse, Notice, SampleRow } from "../../../lib/messages.js"
 * @import { Controls } from "./choices.js"
 * @typedef {{ number: number, header: string, reference: string, role: string, values: ColumnValue[] }} Column a choice names it by its reference
 */

/** Fields that are only detected, and the field whose choice replaces each. @type {Record<string, string>} */
const shownAs = { position: "id", booking: "ticket", approval: "status", cancelled: "status", validity: "status", refund: "status" };
const masked = "•••";

/** @param {FileSample} sample @param {ImportGuestsResponse} response @param {string[]} chosen the choices of columns @returns {Column[]} */
function columnsOf({ headers }, { columns, unusedColumns }, chosen) {
	const read = columns.length > 0, keys = headers.map(header => header.toLowerCase());
	return headers.map((header, i) => {
		const number = i + 1, used = columns.filter(one => one.number === number), counted = used[0] ?? unusedColumns.find(one => one.number === number);
		const unique = keys.indexOf(keys[i]) === keys.lastIndexOf(keys[i]) && !/^\d*$|=|…$/.test(header);
		const role = read ? used[0]?.field : chosen.map(choice => split("column", choice)).find(([, to]) => to && (to === header || to === String(number)))?.[0];
		return { number, header, reference: read && unique ? header : String(number), role: shownAs[role ?? ""] ?? role ?? "", values: counted?.values ?? [] };
	});
}

/** @param {Column} column @param {Column[]} all @param {ImportGuestsResponse} response @param {Controls} controls */
function menu(column, all, response, controls) {
	const { number, header, reference, role, values } = column;
	const control = select({ "": words.notUsed, ...fieldNames, ...role && !fieldNames[role] && { [role]: words.detected } },
		{ id: `import-column-${number}`, ariaLabel: words.useOf({ column: columnName(number, header) }) });
	const skipped = response.skippedRows.filter(row => row.column === number), byStatus = new Set(skipped.filter(({ code }) => code === "status").map(({ value }) => value));
	const invited = values.length > 1 ? values.filter(({ value }) => !skipped.some(row => row.value.toLowerCase() === value.toLowerCase())) : [];
	if (invited.length) {
		control.append(make("optgroup", { label: words.skipRows },
			...invited.map(({ value, rows }) => make("option", { value: `skip:${reference}=${value}` }, `${value || words.emptyCell} (${count(rows)})`))));
	}
	if (byStatus.size) {
		control.append(make("optgroup", { label: words.inviteRows }, ...Array.from(byStatus, value => make("option", { value: `status:${value}=invite` }, value)).slice(0, 12)));
	}
	control.value = role;
	control.addEventListener("change", () => {
		const [, setting, choice] = /^(skip|status):(.*)/.exec(control.value) ?? [];
		if (setting) return controls.add(setting, [choice], response);
		// If several columns had the role, another one keeps it.
		const freed = fieldNames[role] ? [`${role}=${all.find(other => other !== column && other.role === role)?.reference ?? ""}`] : [];
		return controls.add("column", [...freed, ...fieldNames[control.value] ? [`${control.value}=${reference}`] : []], response);
	});
	return control;
}

/** @param {SampleRow} row @param {Column[]} columns @param {ImportGuestsResponse} response @param {Notice} [question] */
function rowOf({ line, cells }, columns, { skippedRows }, question) {
	const skipped = skippedRows.find(row => row.line === line);
	return make("tbody", { className: skipped ? "skipped" : "" },
		make("tr", {}, make("th", { scope: "row" }, count(line)), ...columns.map(({ number, role }) => {
			const text = cells[number - 1] ?? "", asked = question && (question.column ? question.column === number : !!role && question.line === line);
			return make("td", { className: asked ? "asked" : role ? "" : "unused", title: text === masked ? words.secret : text },
				make(skipped ? "s" : "span", {}, make("bdi", {}, text)));
		})),
		skipped && make("tr", {}, make("td", { colSpan: columns.length + 1 }, make("small", {}, make("bdi", {}, skipText(skipped))))));
}

/** Returns a function that draws the table. It keeps the order of the columns and the scroll position while the headers stay the same. @param {Controls} controls */
export function sampleTable(controls) {
	const frame = make("div", { className: "import-sample", role: "region", ariaLabel: words.firstRows });
	let drawn = "", order = [0];

	/** @param {ImportGuestsResponse} response @param {Notice} [question] */
	return (response, question) => {
		const { sample } = response;
		if (!sample) return [];
		const all = columnsOf(sample, response, controls.get().column), key = JSON.stringify(sample.headers), left = key === drawn ? frame.scrollLeft : 0;
		// In a wide export, the few columns that matter come first.
		const rank = (/** @type {Column} */ { role, number }) => role.endsWith("name") ? 0 : role === "email" ? 1 : role || number === question?.column ? 2 : 3;
		if (key !== drawn) [drawn, order] = [key, all.toSorted((a, b) => rank(a) - rank(b)).map(({ number }) => number - 1)];
		const columns = order.map(i => all[i]);
		frame.replaceChildren(make("table", {},
			make("thead", {}, make("tr", {}, make("th", { scope: "col" }, words.lineHeading), ...columns.map(column =>
				make("th", { scope: "col", className: column.role ? "" : "unused" }, menu(column, all, response, controls),
					make("span", { title: column.header }, make("bdi", {}, columnName(column.number, column.header))))))),
			...sample.rows.map(row => rowOf(row, columns, response, question))));
		queueMicrotask(() => { frame.scrollLeft = left; }); // once the caller has put the frame back into the page
		const sheets = select(Object.fromEntries(sample.sheets.map(name => [name, name])), { id: "import-sheet", onchange: () => controls.add("sheet", [sheets.value], response) });
		sheets.value = sample.sheet;
		return [sample.sheets.length > 1 && field(words.sheet, sheets).element, sample.rows.length > 0 && frame];
	};
}
