/** The organiser's choices on how an import reads its file: their words, and how they are added and undone. */

import { h } from "../../../lib/ui/draw.js";
import words from "../../../words/board/guest-import.js";
import { actions, more } from "../../parts.js";
import { columnName } from "./notices.js";

/**
 * @import { ImportGuestsResponse, ImportOptions, ListChoices } from "../../../lib/messages.js"
 * @typedef {"column" | "status" | "skip" | "answer"} Setting
 * @typedef {{ options: ImportOptions, response: ImportGuestsResponse }} Preview
 * @typedef {ReturnType<typeof choiceControls>} Controls
 */

export const fieldNames = /** @type {Record<string, string>} */ (words.fields);
const settings = /** @type {Setting[]} */ (["column", "status", "skip", "answer"]);

/** @returns {ListChoices} */
export const noChoices = () => ({ sheet: "", column: [], status: [], skip: [], answer: [] });

/** Splits a choice. A status and an answer have their free text first. @param {string} setting @param {string} value */
export function split(setting, value) {
	const at = setting === "status" || setting === "answer" ? value.lastIndexOf("=") : value.indexOf("=");
	return { left: value.slice(0, at), right: value.slice(at + 1) };
}

/** The name of the column that a choice refers to by header or by number. @param {string} reference @param {ImportGuestsResponse} response */
export const referredColumn = (reference, { sample }) => /^\d+$/.test(reference) ? columnName(Number(reference), sample?.headers[Number(reference) - 1]) : reference;

/** Describes a choice in words. @param {string} setting @param {string} value @param {ImportGuestsResponse} response */
export function describe(setting, value, response) {
	const { left, right } = split(setting, value);
	const field = fieldNames[left];
	switch (setting) {
	case "column":
		if (right) return words.readAs({ column: referredColumn(right, response), field });
		return left === "email" ? words.noAddresses : words.ignore({ field });
	case "status": return (right === "skip" ? words.skipStatus : words.inviteStatus)({ status: left });
	case "skip": return (right ? words.skipValue : words.skipEmpty)({ column: referredColumn(left, response), value: right });
	case "answer": return right === "skip" && /** @type {Record<string, string>} */ (words.skipAll)[left.split("@")[0]] || words.kept;
	case "sheet": return words.readSheet({ sheet: value });
	default: return words.useList({ list: value });
	}
}

/** Adds values to those of a setting, and drops the ones that they contradict. @param {Setting} setting @param {string[]} earlier @param {string[]} values */
function combine(setting, earlier, values) {
	const subjects = values.map(value => split(setting, value).left);
	const kept = earlier.filter(value => setting === "skip" || !subjects.includes(split(setting, value).left));
	return Array.from(new Set([...kept, ...values]));
}

/**
 * @param {object} state
 * @param {() => ListChoices} state.get returns the choices that add to the list's remembered ones
 * @param {(choices: ListChoices, options?: { forget: boolean }) => unknown} state.set `forget` drops the remembered choices
 * @param {(list: string) => unknown} state.useList
 */
export function choiceControls({ get, set, useList }) {
	/** The preview whose choices Undo or Reset has replaced. It stays on screen until the next arrives. @type {Preview | undefined} */
	let replaced;

	const changed = () => JSON.stringify(get()) !== JSON.stringify(noChoices());

	/** @param {ListChoices} choices @param {Preview} [preview] */
	function replace(choices, preview) {
		replaced = preview;
		return set(choices, { forget: true });
	}

	/** @param {Preview} [preview] */
	const reset = preview => actions(h("button", { type: "button", subject: "choices", onclick: () => replace(noChoices(), preview) }, words.reset));

	/** The choices of a preview, with the changes since it was requested. @param {Preview} preview */
	function latestChoices(preview) {
		const { options, response } = preview;
		if (preview === replaced || !response.choices) return get();
		const choices = { ...response.choices };
		for (const setting of settings) {
			const added = get()[setting].filter(choice => !options.choices?.[setting]?.includes(choice));
			choices[setting] = combine(setting, choices[setting] ?? [], added);
		}
		return choices;
	}

	/** Replaces the remembered choices with those that apply to this file, except one. @param {string} choice @param {Setting} setting @param {Preview} preview */
	function undo(choice, setting, preview) {
		const { notices } = preview.response;
		const choices = latestChoices(preview);
		/** An older gateway names the choice only in the text. @param {string} one */
		const unfit = one => notices.some(({ code, text, values }) => code === "choice_not_applied" && (values ? values.choice === one : text.includes(JSON.stringify(one))));
		const kept = noChoices();
		for (const key of settings) kept[key] = choices[key].filter(one => !unfit(one) && (key !== setting || one !== choice));
		return replace({ ...kept, sheet: unfit(choices.sheet) ? "" : choices.sheet }, preview);
	}

	/** @param {string} choice @param {Setting} setting @param {Preview} preview */
	function drawChoice(choice, setting, preview) {
		const text = describe(setting, choice, preview.response);
		return h("li", { key: `${setting} ${choice}` },
			h("span", {}, text),
			h("button", { type: "button", ariaLabel: `${words.undo}: ${text}`, subject: choice, onclick: () => undo(choice, setting, preview) }, words.undo));
	}

	return {
		get,

		/** A button that discards the choices, if there are any. */
		reset: () => changed() && reset(),

		/** Adds values to a setting, and drops those that they contradict. @param {string} setting @param {string[]} values @param {ImportGuestsResponse} response */
		add(setting, values, response) {
			if (setting === "list") return useList(values[0]);
			if (setting === "sheet") return set({ ...noChoices(), sheet: values[0] });
			const key = /** @type {Setting} */ (setting);
			// A new skipped value would replace the remembered ones of its column.
			const columns = key === "skip" ? values.map(value => split(key, value).left) : [];
			const remembered = response.choices?.skip.filter(value => columns.includes(split("skip", value).left)) ?? [];
			return set({ ...get(), [key]: combine(key, [...get()[key], ...remembered], values) });
		},

		/** Adds column choices, and drops the earlier ones that name this column. @param {string} reference @param {string[]} values */
		setColumn(reference, values) {
			const others = get().column.filter(choice => split("column", choice).right !== reference);
			return set({ ...get(), column: combine("column", others, values) });
		},

		/** The choices in force, folded away, each with a button that undoes it. @param {Preview} preview */
		inForce(preview) {
			const { response } = preview;
			const choices = response.choices ?? get();
			const rows = settings.flatMap(setting => (choices[setting] ?? []).map(choice => drawChoice(choice, setting, preview)));
			if (choices.sheet) rows.unshift(h("li", { key: "sheet" }, h("span", {}, describe("sheet", choices.sheet, response))));
			return (rows.length > 0 || changed()) && more(words.inForce({ n: rows.length }), h("ul", { className: "lines" }, rows), reset(preview));
		},
	};
}
