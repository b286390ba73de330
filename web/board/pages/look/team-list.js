/** The list in which teams are edited. It is one field of a form, and shows only some of its rows at a time. */

import { arrange, button, fill, make } from "../../../lib/dom.js";
import { enamelPin } from "../../../lib/enamel.js";
import { plainWords, searchable, terms } from "../../../lib/search.js";
import words from "../../../words/board/look.js";
import { actions, count } from "../../parts.js";
import { imageOf } from "./items.js";
import { pictureControl } from "./picture.js";

/**
 * @typedef {{ id: string, name: string, aliases: string }} Row a team as it is typed. A new one has no id
 * @typedef {{ element: HTMLElement, name: HTMLInputElement, render: (index: number) => void, setError: (text: string) => void }} RowView
 */

const pageSize = 20;

/** Equal for two spellings that differ only in case, accents, spaces or punctuation. @param {string} name */
export const nameKey = name => plainWords(name).join("");
export const splitAliases = (/** @type {string} */ text) => text.split(/[;|、]/).map(alias => alias.trim()).filter(Boolean);
/** @param {import("../../../lib/messages.js").BrandingTeam} team @returns {Row} */
export const rowOf = ({ id, name, aliases }) => ({ id, name, aliases: aliases.join("; ") });
/** @param {Row} row @param {string[]} more @returns {Row} */
export function withAliases(row, more) {
	const aliases = splitAliases(row.aliases), known = new Set([row.name, ...aliases].map(nameKey));
	const added = more.filter(alias => !known.has(nameKey(alias)));
	return added.length ? { ...row, aliases: [...aliases, ...added].join("; ") } : row;
}
/** Identifies a row in the preview. @param {Row} row */
export const previewID = row => row.id || nameKey(row.name);

/**
 * @param {import("../look.js").Look} look @param {(id: string) => { name: string, members: number } | undefined} counted a saved team's members
 * @param {HTMLElement[]} tools more ways to add teams
 */
export function teamList(look, counted, tools) {
	const list = make("ul", { className: "teams" }), status = make("p", { className: "quiet", role: "status" }), failure = make("p", { className: "error", role: "alert" });
	const search = make("input", { type: "search", ariaLabel: words.searchTeams, placeholder: words.searchTeams });
	const onlyEmpty = make("input", { type: "checkbox" }), filters = make("div", { className: "team-filters" }, search, make("label", { className: "check" }, onlyEmpty, words.onlyEmpty));
	const heads = make("div", { className: "team-heads", ariaHidden: "true" }, ...["", words.name, words.aliases, words.members].map(text => make("span", {}, text)));
	const more = button(words.showMore, () => {
		const next = matching[limit];
		limit += 5 * pageSize;
		render();
		views.get(next)?.name.focus();
	});
	const element = make("div", { className: "stack team-list" }, filters, make("div", {}, heads, list), status, failure, actions(button(words.addTeam, add), ...tools, more));
	/** @type {Row[]} */
	let rows = [];
	/** The rows that the filters found. Editing a row does not hide it. @type {Row[]} */
	let matching = [];
	/** The rows that are shown regardless of the filters: new ones, and one with an error. @type {Set<Row>} */
	const pinned = new Set();
	/** @type {WeakMap<Row, RowView>} */
	const views = new WeakMap();
	/** By id. @type {Map<string, ReturnType<typeof pictureControl>>} */
	const pictures = new Map();
	/** @type {Row | undefined} */
	let faulty;
	let limit = pageSize, lastID = 0, opened = "";

	const edited = () => element.dispatchEvent(new Event("input", { bubbles: true }));

	function filter() {
		const wanted = terms(search.value);
		matching = rows.filter(row => (!onlyEmpty.checked || counted(row.id)?.members === 0) && wanted.every(term => searchable(row.name, [row.aliases]).includes(term)));
		render();
	}
	filters.addEventListener("input", event => {
		event.stopPropagation();
		limit = pageSize;
		pinned.clear();
		filter();
	});
	search.addEventListener("keydown", event => event.key === "Enter" && event.preventDefault());

	function add() {
		const row = { id: "", name: "", aliases: "" };
		rows.push(row);
		pinned.add(row);
		render();
		views.get(row)?.name.focus();
		edited();
	}

	/** @param {Row} row @returns {RowView} */
	function view(row) {
		const name = make("input", { id: `team-${++lastID}`, value: row.name, placeholder: words.name, autocomplete: "off" });
		const aliases = make("input", { value: row.aliases, placeholder: words.aliases, autocomplete: "off" }), members = make("span", { className: "members" });
		const error = make("p", { id: `${name.id}-error`, className: "error", role: "alert" }), panel = make("div", { className: "picture-panel" });
		const item = `team/${row.id}`, reveal = () => look.turnTo("teams", previewID(row));
		const pin = button("", () => {
			opened = opened === row.id ? "" : row.id;
			reveal();
			render();
		}, { className: "team-pin", disabled: !row.id, title: row.id ? words.changePicture : words.saveFirst });
		const remove = button("×", () => {
			[rows, matching] = [rows.filter(other => other !== row), matching.filter(other => other !== row)];
			look.unsaved.delete(item);
			pictures.delete(row.id);
			render();
			edited();
		}, { className: "team-remove" });
		/** @param {string} text */
		function setError(text) {
			[error.textContent, name.ariaInvalid] = [text, text ? "true" : null];
		}
		name.setAttribute("aria-describedby", error.id);
		for (const input of [name, aliases]) {
			input.addEventListener("focus", reveal);
			input.addEventListener("input", () => {
				Object.assign(row, { name: name.value, aliases: aliases.value });
				setError("");
				reveal();
			});
		}
		name.addEventListener("change", () => { // guests who are members by the old name stay members
			const saved = counted(row.id);
			if (saved?.members && nameKey(row.name)) aliases.value = row.aliases = withAliases(row, [saved.name]).aliases;
			render();
			edited();
		});
		return {
			element: make("li", {}, pin, name, aliases, members, remove, error, panel), name, setError,
			render(index) {
				const n = counted(row.id)?.members, label = row.name.trim() || words.teamNumber({ n: index + 1 }), open = !!row.id && (opened === row.id || look.unsaved.has(item));
				const team = { id: previewID(row), name: row.name, picture: imageOf(item) };
				fill(pin, team, () => [enamelPin({ team })]);
				[name.ariaLabel, aliases.ariaLabel] = [words.nameOf({ n: index + 1 }), words.aliasesOf({ name: label })];
				[pin.ariaLabel, pin.ariaExpanded, remove.ariaLabel] = [words.teamPicture({ name: label }), String(open), `${words.remove}: ${words.team({ name: label })}`];
				fill(members, n ?? "", () => n === undefined ? [] : [make("span", { className: n ? "chip" : "chip bad" }, count(n), make("span", { className: "unit" }, words.memberUnit({ n })))]);
				panel.hidden = !open;
				if (!open) return;
				const control = pictures.get(row.id) ?? pictureControl(look, item, () => words.teamPicture({ name: counted(row.id)?.name ?? label }), reveal);
				pictures.set(row.id, control);
				if (control.element.parentNode !== panel) panel.append(control.element);
				control.render();
			},
		};
	}

	function render() {
		const first = new Set(matching.slice(0, limit));
		const shown = [...rows.entries()].filter(([, row]) => first.has(row) || pinned.has(row) || look.unsaved.has(`team/${row.id}`)).map(([index, row]) => {
			const one = views.get(row) ?? view(row);
			views.set(row, one);
			one.render(index);
			return one;
		});
		arrange(list, shown.map(one => [one.name.id, () => one.element]));
		[filters.hidden, heads.hidden] = [rows.length <= pageSize / 2 && !search.value && !onlyEmpty.checked, !shown.length];
		more.hidden = matching.every((row, i) => i < limit || pinned.has(row));
		const text = !rows.length ? words.noTeams : shown.length < rows.length ? words.showing({ n: shown.length, all: rows.length }) : "";
		if (status.textContent !== text) status.textContent = text;
		status.hidden = !text;
	}

	return {
		element, render, label: words.teams,
		get: () => rows.map(row => ({ ...row })),
		/** Unchanged rows keep their elements, and so the focus. @param {Row[]} value */
		set(value) {
			const before = new Map(rows.map(row => [JSON.stringify(row), row]));
			rows = value.map(row => {
				const key = JSON.stringify(row), same = before.get(key);
				before.delete(key);
				return same ?? { ...row };
			});
			for (const old of before.values()) {
				const successor = pinned.delete(old) && rows.find(row => nameKey(row.name) === nameKey(old.name));
				if (successor) pinned.add(successor);
			}
			filter();
		},
		/** Names the row that the next error is about. @param {number | undefined} index */
		blame(index) {
			faulty = index === undefined ? undefined : rows[index];
		},
		/** @param {string} text */
		setError(text) {
			if (faulty && text) pinned.add(faulty);
			render();
			for (const row of rows) views.get(row)?.setError(row === faulty ? text : "");
			failure.textContent = faulty ? "" : text;
		},
		focus: () => (faulty && views.get(faulty)?.name || list.querySelector("input"))?.focus(),
		showEmpty() {
			[onlyEmpty.checked, search.value, limit] = [true, "", pageSize];
			pinned.clear();
			filter();
			onlyEmpty.focus();
		},
	};
}
