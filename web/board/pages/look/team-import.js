/** Imports teams from a table. A dialog shows how the file is read, and lets the organiser correct that. */

import { button, make } from "../../../lib/dom.js";
import shared from "../../../words/board/console.js";
import words from "../../../words/board/look.js";
import { field, select } from "../../field.js";
import { actions, callout, count, progress } from "../../parts.js";
import { skipText, wordNotice } from "../guests/notices.js";
import { fileButton } from "./files.js";
import { send } from "./items.js";
import { explain } from "./picture.js";
import { nameKey, rowOf, withAliases } from "./team-list.js";

/**
 * @import { BrandingTeam, Notice, PreviewTeamsResponse, SaveBrandingResponse } from "../../../lib/messages.js"
 * @import { Row } from "./team-list.js"
 * @typedef {{ sheet: string, name: string, aliases?: string, skip: string[] }} Choices the columns are headers or numbers; "" or undefined = detect
 */

const shownTeams = 6;

/** Adds teams to rows. A team that is already there, by its name or an alias, only gains aliases. @param {Row[]} rows @param {BrandingTeam[]} teams */
function merged(rows, teams) {
	const result = [...rows], places = new Map(rows.flatMap((row, i) => [row.name, ...row.aliases.split(";")].map(name => [nameKey(name), i])));
	for (const team of teams) {
		const at = places.get(nameKey(team.name));
		if (at === undefined) result.push(rowOf({ ...team, id: "" }));
		else result[at] = withAliases(result[at], team.aliases);
	}
	return result;
}

/** Replaces rows with teams. A team that stays keeps its id, and so its picture. @param {Row[]} rows @param {BrandingTeam[]} teams */
function replaced(rows, teams) {
	const ids = new Map(rows.map(row => [nameKey(row.name), row.id]));
	return teams.map(team => rowOf({ ...team, id: ids.get(nameKey(team.name)) ?? "" }));
}

/** The controls for the sheet, the columns and the rows to skip. @param {SaveBrandingResponse} read @param {Choices} choices @param {(changes: Partial<Choices>) => unknown} choose */
function controls({ preview, otherSheets }, choices, choose) {
	const { columns = [], unusedColumns = [], sheet = "" } = preview ?? {}, all = [...columns, ...unusedColumns].sort((a, b) => a.number - b.number);
	const label = (/** @type {typeof all[number]} */ column) => column.header || words.column({ n: column.number });
	/** A header that was chosen by its text is lost if the names' column is then chosen by its number. @param {typeof all[number]} column */
	const reference = ({ header, number }) => /\D/.test(header) && !header.endsWith("...") && all.filter(other => nameKey(other.header) === nameKey(header)).length === 1 ? header : String(number);
	const options = Object.fromEntries(all.map(column => [`=${column.number}`, label(column) + ("samples" in column && column.samples.length ? ` (${column.samples[0]}…)` : "")]));
	const aliases = columns.filter(column => column.field === "aliases");
	/** @param {string} text @param {Record<string, string>} list @param {string} value @param {(value: string) => Partial<Choices>} changes */
	function choice(text, list, value, changes) {
		const control = select(list, { name: text, onchange: () => choose(changes(control.value)) });
		control.value = value;
		return field(text, control).element;
	}
	const skippable = unusedColumns.filter(({ values }) => values.length > 1 && values.some(({ rows }) => rows > 1));
	return [
		make("div", { className: "field-row" },
			otherSheets.length > 0 && choice(words.sheet, Object.fromEntries([sheet, ...otherSheets].sort().map(name => [name, name])), sheet, name => ({ sheet: name, name: "", aliases: undefined, skip: [] })),
			all.length > 1 && choice(words.namesColumn, options, `=${columns.find(column => column.field === "name")?.number}`, value =>
				({ name: reference(all.filter(column => `=${column.number}` === value)[0]), aliases: choices.aliases === value.slice(1) ? undefined : choices.aliases })),
			all.length > 1 && choice(words.aliasesColumn, { "=": words.none, ...aliases.length > 1 && { several: aliases.map(label).join(", ") }, ...options },
				aliases.length > 1 ? "several" : `=${aliases[0]?.number ?? ""}`, value => ({ aliases: value === "several" ? undefined : value.slice(1) }))),
		...skippable.map(column => make("fieldset", {}, make("legend", {}, words.skipRows({ column: label(column) })), ...column.values.map(({ value, rows }) => {
			const skip = `${column.number}=${value}`, others = choices.skip.filter(other => other !== skip), text = `${value || words.emptyCell} (${count(rows)})`;
			const box = make("input", { type: "checkbox", name: skip, ariaLabel: `${label(column)}: ${text}`, checked: choices.skip.includes(skip), onchange: () => choose({ skip: box.checked ? [...others, skip] : others }) });
			return make("label", { className: "check" }, box, text);
		}))),
	];
}

/** A question about how the file is read, with the answer as a button. @param {Notice} notice @param {string} first the first team's name @param {(changes: Partial<Choices>) => unknown} choose */
function question(notice, first, choose) {
	const { code, line, fixes } = notice, header = code === "possible_header" || code === "no_header";
	if (["teams_without_members", "near_misses", "no_teams", "other_sheets"].includes(code)) return undefined;
	if (!header && code !== "possible_booth_numbers" && code !== "ambiguous_columns") return callout("warning", ...wordNotice(notice));
	const name = code === "no_header" ? first : fixes[0]?.values[0].replace("name=", "");
	return callout("warning", make("p", {}, header ? words.maybeHeader({ line: line || 1 }) : words.maybeOtherColumn),
		!!name && actions(button(header ? words.isHeader : words.useColumn({ column: name }), () => choose({ name }))));
}

/** @param {BrandingTeam[]} teams @param {PreviewTeamsResponse} preview */
const outcome = (teams, { teams: counted, skipped, skippedCount }) => [
	make("h3", {}, words.found({ n: teams.length })),
	teams.length > 0 && make("table", { className: "data" }, make("thead", {}, make("tr", {}, ...[words.name, words.aliases, words.members].map(text => make("th", {}, text)))),
		make("tbody", {}, ...teams.slice(0, shownTeams).map(({ name, aliases }, i) =>
			make("tr", {}, make("td", {}, name), make("td", {}, aliases.slice(0, 5).join("; ")), make("td", {}, count(counted[i].members)))))),
	teams.length > shownTeams && make("p", { className: "quiet" }, words.andMore({ n: teams.length - shownTeams })),
	skippedCount > 0 && make("details", {}, make("summary", {}, words.skipped({ n: skippedCount })),
		make("ul", {}, ...skipped.map(row => make("li", {}, `${words.line({ n: row.line })}: `, make("bdi", {}, skipText(row)))))),
];

/** @param {import("../../router.js").Board} board @param {() => Row[]} current @param {(rows: Row[]) => void} apply */
export function teamImport(board, current, apply) {
	const body = make("div", { className: "stack" }), buttons = make("menu"), working = progress(), title = make("h2", { id: "team-import-title" });
	const dialog = make("dialog", { className: "team-import" }, make("div", { className: "stack" }, title, body, working.element, buttons));
	dialog.setAttribute("aria-labelledby", title.id);
	let turn = 0;

	/** @param {File} file @param {Choices} choices @param {SaveBrandingResponse} [last] the last reading that had columns */
	async function read(file, choices, last) {
		const mine = ++turn, { sheet, name, aliases, skip } = choices, column = [...name ? [`name=${name}`] : [], ...aliases === undefined ? [] : [`aliases=${aliases}`]];
		working.show(words.reading);
		const { response, problem } = await send(board, { item: "teams", dryRun: true, table: { sheet, column, skip } }, file).then(
			got => ({ response: got, problem: got.preview?.problem && wordNotice(got.preview.problem) }),
			error => ({ response: undefined, problem: [make("p", {}, explain(error, "teams"))] }));
		if (mine !== turn) return;
		working.show("");
		const described = response?.preview?.columns.length ? response : last ?? response, teams = response?.teams ?? [], rows = current();
		const choose = (/** @type {Partial<Choices>} */ changes) => read(file, { ...choices, ...changes }, described), focused = document.activeElement?.getAttribute("name");
		/** @param {string} text @param {typeof merged} combine @param {string} className */
		const finish = (text, combine, className) => button(text, () => {
			dialog.close();
			apply(combine(current(), teams));
		}, { className });
		body.replaceChildren(...[
			...described ? controls(described, choices, choose) : [],
			!!problem && Object.assign(callout("error", ...problem), { role: "alert" }),
			...response?.preview && !problem ? [...response.preview.notices.map(notice => question(notice, teams[0]?.name, choose)), ...outcome(teams, response.preview)] : [],
		].filter(part => !!part));
		buttons.replaceChildren(button(shared.cancel, () => dialog.close()),
			...teams.length && rows.length ? [finish(words.replaceTeams({ n: rows.length }), replaced, "danger")] : [], ...teams.length ? [finish(words.addTeams, merged, "act")] : []);
		const fields = Array.from(dialog.querySelectorAll(/** @type {"input"} */ ("select, input, button")));
		(fields.find(one => one.name === focused) ?? fields[0]).focus();
	}

	const { element } = fileButton(words.importList, { id: "team-list", accept: ".csv,.tsv,.txt,.xlsx" }, async ([file]) => {
		title.textContent = words.importTitle({ file: file.name });
		body.replaceChildren();
		buttons.replaceChildren(button(shared.cancel, () => dialog.close()));
		dialog.showModal();
		await read(file, { sheet: "", name: "", skip: [] });
	});
	return { button: element, element: dialog };
}
