/** The list in which teams are edited. It is one field of a form, and shows only some of its rows at a time. */

import { searchable, terms } from "../../../lib/search.js";
import { button } from "../../../lib/ui/action.js";
import { focus, h } from "../../../lib/ui/draw.js";
import { bind } from "../../../lib/ui/edits.js";
import { pinImage } from "../../../lib/ui/pins.js";
import words from "../../../words/board/look.js";
import { actions, count } from "../../parts.js";
import { imageOf } from "./items.js";
import { matchEntries, nameKey, newEntry, previewID, withAliases } from "./team-rows.js";

/** @import { Entry, Row } from "./team-rows.js" */

const pageSize = 20;

const itemOf = (/** @type {Row} */ row) => `team/${row.id}`;

/** @param {number | undefined} n */
const drawMembers = n => h("span", { className: "members" },
	n !== undefined && h("span", { className: n ? "chip" : "chip bad" }, count(n), h("span", { className: "unit" }, words.memberUnit({ n }))));

const drawHeads = () => h("div", { className: "team-heads", ariaHidden: "true" },
	["", words.name, words.aliases, words.members].map(text => h("span", {}, text)));

/**
 * @param {import("../look.js").Look} look
 * @param {object} form
 * @param {(id: string) => { name: string, members: number } | undefined} form.counted a saved team's members
 * @param {(rows: Row[]) => void} form.edit
 */
export function teamList({ pictures, turnTo }, { counted, edit }) {
	/** @type {Entry[]} */
	let entries = [];
	let filters = { search: "", onlyEmpty: false };
	/** The keys of the rows that the filters found. Editing a row does not hide it. @type {Set<number>} */
	let matching = new Set();
	/** The keys of the rows that are shown regardless of the filters: new ones, and one with an error. @type {Set<number>} */
	const pinned = new Set();
	/** The key of the row that the form's error is about. @type {number | undefined} */
	let faulty;
	let limit = pageSize;
	/** The id of the team whose picture is open. */
	let opened = "";

	const reveal = (/** @type {Row} */ row) => turnTo("teams", previewID(row));

	/** Follows the form's value. @param {Row[]} rows */
	function follow(rows) {
		if (rows.length === entries.length && rows.every((row, i) => row === entries[i].row)) return;
		entries = matchEntries(rows, entries);
		applyFilters();
	}

	function applyFilters() {
		const wanted = terms(filters.search);
		const found = entries
			.filter(({ row }) => !filters.onlyEmpty || counted(row.id)?.members === 0)
			.filter(({ row }) => wanted.every(term => searchable(row.name, [row.aliases]).includes(term)));
		matching = new Set(found.map(({ key }) => key));
	}

	/** @param {Partial<typeof filters>} changes */
	function setFilters(changes) {
		filters = { ...filters, ...changes };
		limit = pageSize;
		pinned.clear();
		applyFilters();
	}

	/** @param {Entry[]} edited */
	function setEntries(edited) {
		entries = edited;
		edit(entries.map(({ row }) => row));
	}

	/** @param {number} key @param {(row: Row) => Row} change */
	function editRow(key, change) {
		const index = entries.findIndex(entry => entry.key === key);
		if (index < 0) return;
		const row = change(entries[index].row);
		if (row === entries[index].row) return;
		setEntries(entries.with(index, { key, row }));
		reveal(row);
	}

	/** Guests who are members by the old name stay members. @param {Row} row */
	function withOldName(row) {
		const saved = counted(row.id);
		return saved?.members && nameKey(row.name) ? withAliases(row, [saved.name]) : row;
	}

	function add() {
		const entry = newEntry({ id: "", name: "", aliases: "" });
		pinned.add(entry.key);
		setEntries([...entries, entry]);
		focus(`#team-${entry.key}`);
	}

	/** @param {Entry} entry */
	function remove({ key, row }) {
		matching.delete(key);
		pictures.discard(itemOf(row));
		setEntries(entries.filter(entry => entry.key !== key));
	}

	/** @param {number} next the key of the first row that appears */
	function showMore(next) {
		limit += 5 * pageSize;
		focus(`#team-${next}`);
	}

	/** @param {Row} row */
	function togglePicture(row) {
		opened = opened === row.id ? "" : row.id;
		reveal(row);
	}

	/** @param {Row} row @param {{ name: string, open: boolean }} state */
	const drawPin = (row, { name, open }) => button(pinImage({ team: { id: previewID(row), name: row.name, picture: imageOf(itemOf(row)) } }), {
		className: "team-pin",
		disabled: !row.id,
		title: row.id ? words.changePicture : words.saveFirst,
		ariaLabel: words.teamPicture({ name }),
		ariaExpanded: String(open),
		run: () => togglePicture(row),
	});

	/** @param {Entry} entry @param {"name" | "aliases"} part @param {import("../../../lib/ui/draw.js").Props<HTMLInputElement>} props */
	const drawInput = ({ key, row }, part, props) => h("input", {
		placeholder: words[part],
		autocomplete: "off",
		onfocus: () => reveal(row),
		...bind(row[part], text => editRow(key, latest => ({ ...latest, [part]: text }))),
		...props,
	});

	/** @param {Entry} entry @param {{ n: number, error?: string }} state n is its position in the whole list, from 1 */
	function drawRow(entry, { n, error }) {
		const { key, row } = entry;
		const id = `team-${key}`;
		const saved = counted(row.id);
		const name = row.name.trim() || words.teamNumber({ n });
		const open = !!row.id && (opened === row.id || !!pictures.unsaved(itemOf(row)));
		return h("li", { key },
			drawPin(row, { name, open }),
			drawInput(entry, "name", {
				id,
				ariaLabel: words.nameOf({ n }),
				ariaInvalid: error ? "true" : undefined,
				"aria-describedby": `${id}-error`,
				onchange: () => editRow(key, withOldName),
			}),
			drawInput(entry, "aliases", { ariaLabel: words.aliasesOf({ name }) }),
			drawMembers(saved?.members),
			button("×", { className: "team-remove", ariaLabel: `${words.remove}: ${words.team({ name })}`, subject: id, run: () => remove(entry) }),
			h("p", { id: `${id}-error`, className: "error", role: "alert" }, error),
			open && h("div", { className: "picture-panel" },
				pictures.of(itemOf(row)).draw({ label: words.teamPicture({ name: saved?.name ?? name }), reveal: () => reveal(row) })));
	}

	const drawFilters = () => h("div", { className: "team-filters" },
		h("input", {
			type: "search",
			ariaLabel: words.searchTeams,
			placeholder: words.searchTeams,
			onkeydown: event => event.key === "Enter" && event.preventDefault(),
			...bind(filters.search, search => setFilters({ search })),
		}),
		h("label", { className: "check" },
			h("input", { type: "checkbox", ...bind(filters.onlyEmpty, onlyEmpty => setFilters({ onlyEmpty })) }),
			words.onlyEmpty));

	/** @param {number} shown */
	function statusText(shown) {
		if (!entries.length) return words.noTeams;
		return shown < entries.length ? words.showing({ n: shown, all: entries.length }) : "";
	}

	/** @param {{ error?: string, tools: import("../../../lib/ui/draw.js").Child }} options the tools are more ways to add teams */
	function draw({ error, tools }) {
		const found = Array.from(matching);
		const first = new Set(found.slice(0, limit));
		const next = found.slice(limit).find(key => !pinned.has(key));
		const rows = entries.flatMap((entry, i) => {
			const shown = first.has(entry.key) || pinned.has(entry.key) || pictures.unsaved(itemOf(entry.row));
			return shown ? drawRow(entry, { n: i + 1, error: entry.key === faulty ? error : undefined }) : [];
		});
		const status = statusText(rows.length);
		return h("div", { className: "stack team-list" },
			(entries.length > pageSize / 2 || filters.search || filters.onlyEmpty) && drawFilters(),
			h("div", {}, rows.length > 0 && drawHeads(), h("ul", { className: "teams" }, rows)),
			h("p", { className: "quiet", role: "status", hidden: !status }, status),
			h("p", { className: "error", role: "alert" }, !faulty && error),
			actions(button(words.addTeam, { run: add }), tools, next && button(words.showMore, { run: () => showMore(next) })));
	}

	return {
		draw,
		follow,
		/** Names the row that the next error is about. @param {Row | undefined} row */
		blame(row) {
			faulty = entries.find(entry => entry.row === row)?.key;
			if (faulty) pinned.add(faulty);
		},
		showEmpty() {
			setFilters({ search: "", onlyEmpty: true });
			focus("#look .team-filters [type=checkbox]");
		},
	};
}
