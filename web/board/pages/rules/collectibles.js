/** The list of collectibles as one field: renaming, translating, adding, removing and reordering. */

import { translatedName } from "../../../lib/brand.js";
import { arrange, ask, button, make } from "../../../lib/dom.js";
import { picture } from "../../../lib/face.js";
import { lang } from "../../../lib/words.js";
import consoleWords from "../../../words/board/console.js";
import words from "../../../words/board/rules.js";
import { field } from "../../field.js";
import { same } from "../../merge.js";
import { actions } from "../../parts.js";

/** @typedef {import("../../../lib/messages.js").RulesCollectible} Collectible */
/** @typedef {"up" | "down" | "remove"} Command */

const translations = /** @type {const} */ (["japanese", "french"]), parts = /** @type {const} */ (["name", ...translations]);

let lastKey = 0;

/** @param {string} id @param {string} name */
const drawing = (id, name) => picture("pinfold-background", { sport: id, name, "aria-hidden": "true" });

/**
 * One row. It keeps its id, which is empty until the gateway has derived one.
 * @param {Collectible} initial @param {() => Collectible | undefined} builtIn the drawn collectible with that id @param {(command: Command) => void} run
 */
function collectibleRow(initial, builtIn, run) {
	const inputs = { name: make("input"), japanese: make("input", { lang: "ja" }), french: make("input", { lang: "fr" }) };
	const fields = { name: field("", inputs.name), japanese: field("", inputs.japanese), french: field("", inputs.french) }, image = drawing(initial.id, initial.name);
	const buttons = Object.fromEntries(Object.entries({ up: "↑", down: "↓", remove: "✕" }).map(([command, sign]) =>
		[command, make("button", { type: "button", onclick: () => run(/** @type {Command} */ (command)) }, sign)]));
	for (const part of parts) Object.assign(inputs[part], { value: initial[part], autocomplete: "off" });
	inputs.name.addEventListener("input", () => {
		image.setAttribute("name", inputs.name.value);
		// Pinfold's own translations go with its own name. Otherwise readers of those languages would still see the old one.
		const own = builtIn();
		for (const part of own ? translations : []) {
			if (inputs.name.value === own?.name) inputs[part].value ||= own[part];
			else if (inputs[part].value === own?.[part]) inputs[part].value = "";
		}
	});
	return {
		fields, buttons, key: String(++lastKey),
		element: make("li", {}, image, fields.name.element, actions(...Object.values(buttons)),
			make("div", { className: "field-row translations" }, fields.japanese.element, fields.french.element)),
		/** @returns {Collectible} */
		get: () => ({ id: initial.id, name: inputs.name.value, japanese: inputs.japanese.value, french: inputs.french.value }),
		/** Names the controls by the row's position. @param {number} n @param {number} total */
		number(n, total) {
			for (const part of parts) fields[part].element.querySelector("label")?.replaceChildren(words.row[part]({ n }));
			for (const [command, one] of Object.entries(buttons)) one.title = one.ariaLabel = words.row[/** @type {Command} */ (command)]({ n });
			buttons.up.ariaDisabled = String(n === 1);
			buttons.down.ariaDisabled = String(n === total);
		},
	};
}

/** @param {import("../../router.js").Board} board */
export function collectibleList({ api }) {
	/** @type {ReturnType<typeof collectibleRow>[]} */
	let rows = [];
	/** The first field that has a problem. @type {import("../../field.js").Field | undefined} */
	let marked;
	/** @type {Collectible[]} */
	let drawn = [];
	const loadDrawn = async () => drawn = (await api.call("RulesService/ListDrawnCollectibles")).collectibles;
	loadDrawn().catch(() => {}); // without them, the review points out an old translation
	const list = make("ol", { className: "collectible-rows" }), status = make("p", { className: "unseen", role: "status" }), error = make("p", { className: "error", role: "alert" });
	const translate = make("input", { type: "checkbox", checked: lang !== "en" });
	const addDrawn = button(words.addDrawn, chooseDrawn), addOwn = button(words.addOwn, () => add({ id: "", name: "", japanese: "", french: "" }));
	const element = make("div", { className: "stack collectible-list" }, make("label", { className: "check" }, translate, words.showTranslations), list, error, actions(addDrawn, addOwn), status);

	function draw() {
		rows.forEach((row, i) => row.number(i + 1, rows.length));
		arrange(list, rows.map(row => [row.key, () => row.element])); // a picture that is moved is drawn again
	}

	function edited() {
		draw();
		list.dispatchEvent(new Event("input", { bubbles: true }));
	}

	/** @param {Collectible} value */
	function create(value) {
		const row = collectibleRow(value, () => drawn.find(({ id }) => id === value.id), command => {
			const from = rows.indexOf(row), to = command === "up" ? from - 1 : from + 1;
			if (command === "remove") rows.splice(from, 1);
			else if (rows[to]) [rows[from], rows[to]] = [rows[to], row];
			else return;
			edited();
			status.textContent = command === "remove" ? words.removed({ name: row.get().name }) : words.moved({ name: row.get().name, n: to + 1 });
			(command === "remove" ? (rows[from] ?? rows.at(-1))?.buttons.remove ?? addDrawn : row.buttons[command]).focus();
		});
		return row;
	}

	/** @param {Collectible} value */
	function add(value) {
		rows.push(create(value));
		edited();
		rows.at(-1)?.fields.name.focus();
	}

	async function chooseDrawn() {
		const unused = (await loadDrawn()).filter(({ id }) => !rows.some(row => row.get().id === id));
		const gallery = make("div", { className: "drawn" }, ...unused.map(({ id, name, japanese, french }) =>
			make("button", { value: id }, drawing(id, name), make("bdi", {}, translatedName({ en: name, ja: japanese, fr: french })))));
		const id = await ask(words.addDrawn, unused.length ? [] : [words.allDrawnUsed], {}, consoleWords.cancel, gallery);
		const chosen = unused.find(one => one.id === id);
		if (chosen) add(chosen);
	}

	list.addEventListener("input", () => error.replaceChildren());
	return {
		element, label: words.labels.collectibles,
		get: () => rows.map(row => row.get()),
		/** Unchanged rows keep their elements, and so the focus. @param {Collectible[]} values */
		set(values) {
			const before = [...rows];
			rows = values.map(value => {
				const at = before.findIndex(row => same(row.get(), value));
				return at < 0 ? create(value) : before.splice(at, 1)[0];
			});
			draw();
		},
		/** @param {string} text "" also clears the marks */
		setError(text) {
			error.textContent = text;
			if (text) return;
			marked = undefined;
			for (const row of rows) for (const part of parts) row.fields[part].setError("");
		},
		focus: () => (marked ?? addDrawn).focus(),
		/** Explains problems beside the names. @param {{ row: number, field: string, text: string }[]} problems rows are counted from 1 */
		mark(problems) {
			for (const { row, field: part, text } of problems) {
				const one = rows[row - 1]?.fields[/** @type {typeof parts[number]} */ (part)];
				one?.setError(text);
				marked ??= one;
				translate.checked ||= part !== "name";
			}
		},
	};
}
