/** The fields of the rules. The gateway checks their values. */

import { translatedName } from "../../../lib/brand.js";
import { button, make } from "../../../lib/dom.js";
import { format } from "../../../lib/message.js";
import { lang } from "../../../lib/words.js";
import words from "../../../words/board/rules.js";
import { browserZone, formatDays, formatLocal } from "../../dates.js";
import { field, FieldErrors } from "../../field.js";
import { foldedCard } from "../../folded.js";
import { card, more as folded } from "../../parts.js";
import { collectibleList } from "./collectibles.js";

/** @typedef {import("../../../lib/messages.js").RulesForm} RulesForm */
/** @typedef {import("../../../lib/messages.js").RulesProblem} RulesProblem */

/** @param {RulesProblem} problem */
export const describeProblem = ({ code, min, max, choices }) => choices?.length ? words.whichZone({ zones: new Intl.ListFormat(lang, { type: "disjunction" }).format(choices) }) :
	format(words.problems[/** @type {keyof typeof words.problems} */ (code)] ?? words.badValue, code === "bad_day" ? { min: String(min), max: String(max) } : { min, max }); // years are not grouped

/** @param {import("../../router.js").Board} board */
export function rulesForm(board) {
	/** @type {Map<string, HTMLInputElement>} */
	const controls = new Map();
	/** @param {keyof typeof words.hints} name @param {Partial<HTMLInputElement>} [properties] */
	function input(name, properties) {
		const control = make("input", { autocomplete: "off", ...properties });
		controls.set(name, control);
		return field(words.labels[name], control, words.hints[name]);
	}
	const number = { inputMode: "numeric" }, day = { type: "date", max: "9999-12-31" }, time = { type: "time" }, collectibles = collectibleList(board);
	const fields = {
		name: input("name"), firstDay: input("firstDay", day), openingTime: input("openingTime", time), lastDay: input("lastDay", day),
		closingTime: input("closingTime", time), timeZone: input("timeZone", { spellcheck: false }),
		bronze: input("bronze", number), silver: input("silver", number), gold: input("gold", number),
		starterCollectibles: input("starterCollectibles", number), friendsPerCollectible: input("friendsPerCollectible", number), collectibles,
		stepGoal: input("stepGoal", number), graceHours: input("graceHours", { inputMode: "decimal" }), qrTaps: input("qrTaps", { type: "checkbox" }),
	};
	const zones = make("datalist", { id: "time-zones" }, ...Array.from(new Set(["UTC", ...Intl.supportedValuesOf("timeZone")]), value =>
		make("option", { value }, value.replace(/.*\//, "").replaceAll("_", " "))));
	controls.get("timeZone")?.setAttribute("list", zones.id);
	const ownZone = browserZone(), useZone = button(words.useZone({ zone: ownZone }), () => {
		fields.timeZone.set(ownZone);
		controls.get("timeZone")?.dispatchEvent(new Event("input", { bubbles: true }));
		fields.timeZone.focus();
	});
	fields.timeZone.element.append(useZone);
	/** @param {...(keyof typeof fields)} names */
	const row = (...names) => make("div", { className: "field-row" }, ...names.map(name => fields[name].element));
	const quiet = (/** @type {string} */ text) => make("p", { className: "quiet" }, text);
	const more = foldedCard(words.more, row("stepGoal", "graceHours"), fields.qrTaps.element).element;
	const times = folded(words.times, row("openingTime", "closingTime"));
	/** Opens the section that has a field. @param {string} name */
	const reveal = name => fields[/** @type {keyof typeof fields} */ (name)]?.element.closest("details")?.setAttribute("open", "");
	return {
		fields,
		layout: [
			card(words.event, fields.name.element, row("firstDay", "lastDay"), times, fields.timeZone.element, zones),
			card(words.medals, quiet(words.aboutMedals), row("bronze", "silver", "gold")),
			foldedCard(words.labels.collectibles, row("starterCollectibles", "friendsPerCollectible"), quiet(words.aboutCollectibles), collectibles.element).element,
			more,
		],
		/** Follows the values: a time is never folded away, and the browser's zone is offered if it is another. */
		adapt() {
			times.open ||= !!(fields.openingTime.get() || fields.closingTime.get());
			useZone.hidden = fields.timeZone.get() === ownZone;
		},
		/** Throws if a date or time is half typed. The browser reports it as empty, which would mean no limit. */
		checkComplete() {
			const partial = Array.from(controls).filter(([, control]) => control.validity.badInput);
			for (const [name] of partial) reveal(name);
			if (partial.length) throw new FieldErrors(Object.fromEntries(partial.map(([name]) => [name, words.incomplete])));
		},
		/** Reveals the fields that have problems, and returns the error that explains them. @param {RulesProblem[]} problems */
		explain(problems) {
			for (const { field: name, row } of problems) reveal(row ? "collectibles" : name);
			collectibles.mark(problems.filter(problem => problem.row).map(problem => ({ ...problem, text: describeProblem(problem) })));
			return new FieldErrors(Object.fromEntries(problems.map(problem => problem.row ? ["collectibles", words.checkMarked] : [problem.field, describeProblem(problem)])));
		},
	};
}

/** What the phone's preview shows of a form. Values that are not valid yet are left out. @param {RulesForm} form @returns {import("../../preview.js").Draft} */
export function previewDraft(form) {
	/** @param {string} text */
	function number(text, least = 1) {
		const digits = text.normalize("NFKC").replace(/[\s,']/g, "");
		return /^\d{1,7}$/.test(digits) && Number(digits) >= least ? Number(digits) : undefined;
	}
	const [bronze, silver, gold] = [form.bronze, form.silver, form.gold].map(text => number(text));
	const [first, last] = [form.firstDay, form.lastDay].map(day => formatLocal(day, "longDay"));
	return {
		name: form.name.trim() || undefined,
		dates: formatDays(form.firstDay, form.lastDay) || (first ? words.from({ day: first }) : last && words.until({ day: last })),
		medals: bronze && silver && gold ? { bronze, silver, gold } : undefined,
		collectibles: form.collectibles.map(({ id, name, japanese, french }) => ({ id, name: translatedName({ en: name, ja: japanese, fr: french }) })),
		friendsPerCollectible: number(form.friendsPerCollectible),
		starterCollectibles: number(form.starterCollectibles, 0),
	};
}
