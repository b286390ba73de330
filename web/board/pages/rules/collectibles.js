/** The list of collectibles as one field: renaming, translating, adding, removing and reordering. */

import { translatedName } from "../../../lib/brand.js";
import "../../../lib/face.js";
import { button } from "../../../lib/ui/action.js";
import { ask } from "../../../lib/ui/dialog.js";
import { focus, h } from "../../../lib/ui/draw.js";
import { bind } from "../../../lib/ui/edits.js";
import { lang } from "../../../lib/words.js";
import consoleWords from "../../../words/board/console.js";
import words from "../../../words/board/rules.js";
import { field } from "../../field.js";
import { actions } from "../../parts.js";

/** @typedef {import("../../../lib/messages.js").RulesCollectible} Collectible */
/** @typedef {Collectible & { [localID]?: number }} Row its id is empty until the gateway has derived one */
/** @typedef {"name" | "japanese" | "french"} Part */

/** Identifies an unsaved row. As a symbol, it is neither sent nor stored. */
const localID = Symbol();
let lastLocalID = 0;

const languageOf = { name: undefined, japanese: "ja", french: "fr" };

/** @param {Row} row */
function keyOf(row) {
	if (row.id) return row.id;
	row[localID] ??= ++lastLocalID;
	return `new ${row[localID]}`;
}

/** @param {Collectible} collectible */
const drawing = ({ id, name }) => h("pinfold-background", { sport: id, name, ariaHidden: "true" });

/**
 * Pinfold's own translations go with its own name. Otherwise readers of those languages would still see the old one.
 * @param {Row} row @param {string} name @param {Collectible} [builtIn]
 */
function renamed(row, name, builtIn) {
	const next = { ...row, name };
	for (const part of /** @type {const} */ (["japanese", "french"])) {
		if (name === builtIn?.name) next[part] ||= builtIn[part];
		else if (next[part] === builtIn?.[part]) next[part] = "";
	}
	return next;
}

/** Asks which of Pinfold's own collectibles to add. @param {Collectible[]} unused */
async function chooseBuiltIn(unused) {
	const content = () => h("div", { className: "drawn" }, unused.map(one => h("button", { value: one.id },
		drawing(one),
		h("bdi", {}, translatedName({ en: one.name, ja: one.japanese, fr: one.french })))));
	const id = await ask({ title: words.addDrawn, lines: unused.length ? [] : [words.allDrawnUsed], content, cancel: consoleWords.cancel });
	return unused.find(one => one.id === id);
}

/** @param {number} index @param {string} selector */
const focusInRow = (index, selector) => focus(`.collectible-rows > :nth-child(${index + 1}) ${selector}`);

/** @param {import("../../router.js").Board} board @param {import("../../editor.js").Editor} editor */
export function collectibleList({ store }, editor) {
	const builtIn = store.resource("RulesService/ListDrawnCollectibles");
	void builtIn.refresh(); // without them, the review points out an old translation
	/** A mark lasts until its value is changed. @type {{ row: Row, part: string, text: string }[]} */
	let marks = [];
	let translating = lang !== "en";
	let status = "";

	/** @returns {Row[]} */
	const rows = () => editor.values.collectibles;
	const setRows = (/** @type {Row[]} */ collectibles) => editor.edit({ collectibles });

	/** @param {Collectible} collectible */
	function add({ id, name, japanese, french }) {
		setRows([...rows(), { id, name, japanese, french }]);
		focusInRow(rows().length - 1, "input");
	}

	async function addBuiltIn() {
		const all = builtIn.value ?? await builtIn.refresh();
		if (!all) throw builtIn.error;
		const chosen = await chooseBuiltIn(all.collectibles.filter(({ id }) => !rows().some(row => row.id === id)));
		if (chosen) add(chosen);
	}

	/** @param {Row} row @param {number} to */
	function move(row, to) {
		if (!rows().includes(row) || !rows()[to]) return;
		setRows(rows().filter(other => other !== row).toSpliced(to, 0, row));
		status = words.moved({ name: row.name, n: to + 1 });
	}

	/** @param {Row} row */
	function remove(row) {
		const index = rows().indexOf(row);
		setRows(rows().filter(other => other !== row));
		status = words.removed({ name: row.name });
		if (rows().length) focusInRow(Math.min(index, rows().length - 1), "input");
		else focus(".collectible-list button");
	}

	/** @param {Row} row @param {number} index @param {Part} part */
	function drawPart(row, index, part) {
		const own = builtIn.value?.collectibles.find(({ id }) => id === row.id);
		const mark = marks.find(one => keyOf(one.row) === keyOf(row) && one.part === part && one.row[part] === row[part]);
		/** @param {string} text */
		const type = text => setRows(rows().with(index, part === "name" ? renamed(row, text, own) : { ...row, [part]: text }));
		return field({ label: words.row[part]({ n: index + 1 }), lang: languageOf[part], autocomplete: "off", error: mark?.text, ...bind(row[part], type) });
	}

	/** @param {Row} row @param {number} index */
	function drawRow(row, index) {
		/** @param {"up" | "down" | "remove"} command */
		function named(command) {
			const title = words.row[command]({ n: index + 1 });
			return { title, ariaLabel: title };
		}
		return h("li", { key: keyOf(row) },
			drawing(row),
			drawPart(row, index, "name"),
			actions(
				button("↑", { ...named("up"), ariaDisabled: String(index === 0), run: () => move(row, index - 1) }),
				button("↓", { ...named("down"), ariaDisabled: String(index === rows().length - 1), run: () => move(row, index + 1) }),
				button("✕", { ...named("remove"), subject: keyOf(row), run: () => remove(row) })),
			h("div", { className: "field-row translations" }, drawPart(row, index, "japanese"), drawPart(row, index, "french")));
	}

	return {
		draw: () => h("div", { className: "stack collectible-list" },
			h("label", { className: "check" }, h("input", { type: "checkbox", ...bind(translating, checked => translating = checked) }), words.showTranslations),
			h("ol", { className: "collectible-rows" }, rows().map(drawRow)),
			h("p", { className: "error", role: "alert" }, editor.errors.collectibles),
			actions(
				button(words.addDrawn, { run: addBuiltIn }),
				button(words.addOwn, { run: () => add({ id: "", name: "", japanese: "", french: "" }) })),
			h("p", { className: "unseen", role: "status" }, status)),

		/** Explains problems beside the names. @param {typeof marks} problems */
		mark(problems) {
			marks = problems;
			translating ||= problems.some(({ part }) => part !== "name");
		},
	};
}
