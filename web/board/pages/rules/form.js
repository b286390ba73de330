/** The fields of the rules. The gateway checks their values. */

import { translatedName } from "../../../lib/brand.js";
import { format } from "../../../lib/message.js";
import { button } from "../../../lib/ui/action.js";
import { focus, h } from "../../../lib/ui/draw.js";
import { lang } from "../../../lib/words.js";
import words from "../../../words/board/rules.js";
import { browserZone, formatDays, formatLocal } from "../../dates.js";
import { FieldErrors, incompleteFields } from "../../field.js";
import { foldedCard, openWhenNeeded } from "../../folded.js";
import { card, more } from "../../parts.js";
import { collectibleList } from "./collectibles.js";

/** @typedef {import("../../../lib/messages.js").RulesForm} RulesForm */
/** @typedef {import("../../../lib/messages.js").RulesProblem} RulesProblem */

export const source = "RulesService/GetRulesForm";

/** @param {RulesProblem} problem */
export const describeProblem = ({ code, min, max, choices }) => choices?.length ? words.whichZone({ zones: new Intl.ListFormat(lang, { type: "disjunction" }).format(choices) }) :
	format(words.problems[/** @type {keyof typeof words.problems} */ (code)] ?? words.badValue, code === "bad_day" ? { min: String(min), max: String(max) } : { min, max }); // years are not grouped

const count = { inputMode: "numeric" };
const day = { type: "date", max: "9999-12-31" };
const time = { type: "time" };

/** The properties of each field's input. */
const inputs = {
	name: {},
	firstDay: day,
	openingTime: time,
	lastDay: day,
	closingTime: time,
	timeZone: { spellcheck: false, list: "time-zones" },
	bronze: count,
	silver: count,
	gold: count,
	starterCollectibles: count,
	friendsPerCollectible: count,
	stepGoal: count,
	graceHours: { inputMode: "decimal" },
	qrTaps: {},
};

export const labels = Object.fromEntries(Object.entries(words.labels).filter(([name]) => name in inputs || name === "collectibles"));

const zoneNames = new Set(["UTC", ...Intl.supportedValuesOf("timeZone")]);
const zones = h("datalist", { id: "time-zones" }, Array.from(zoneNames, value => h("option", { value }, value.replace(/.*\//, "").replaceAll("_", " "))));

const quiet = (/** @type {string} */ text) => h("p", { className: "quiet" }, text);

/** Throws if a date or time is half typed. The browser reports it as empty, which would mean no limit. */
export function checkComplete() {
	const names = incompleteFields("rules");
	if (names.length) throw new FieldErrors(Object.fromEntries(names.map(name => [name, words.incomplete])));
}

/** @param {import("../../router.js").Board} board @param {import("../../editor.js").Editor} editor */
export function rulesForm(board, editor) {
	const collectibles = collectibleList(board, editor);
	const ownZone = browserZone();

	/** @param {keyof typeof inputs} name @param {import("../../parts.js").Child} [extra] */
	const input = (name, extra) => editor.field(name, { name, hint: words.hints[name], autocomplete: "off", extra, ...inputs[name] });

	/** @param {...(keyof typeof inputs)} names */
	const row = (...names) => h("div", { className: "field-row" }, names.map(name => input(name)));

	function useOwnZone() {
		editor.edit({ timeZone: ownZone });
		focus("#rules [name=timeZone]");
	}

	function draw() {
		const { openingTime, closingTime, timeZone } = editor.values;
		return [
			card(words.event,
				input("name"),
				row("firstDay", "lastDay"),
				openWhenNeeded({ needed: !!(openingTime || closingTime), details: more(words.times, row("openingTime", "closingTime")) }),
				input("timeZone", timeZone !== ownZone && button(words.useZone({ zone: ownZone }), { run: useOwnZone })),
				zones),
			card(words.medals, quiet(words.aboutMedals), row("bronze", "silver", "gold")),
			foldedCard({
				title: words.labels.collectibles,
				needed: !!editor.errors.collectibles,
				content: [row("starterCollectibles", "friendsPerCollectible"), quiet(words.aboutCollectibles), collectibles.draw()],
			}),
			foldedCard({ title: words.more, content: [row("stepGoal", "graceHours"), input("qrTaps")] }),
		];
	}

	/** Marks the collectibles that have problems, and returns the error that explains all problems. @param {RulesForm} sent @param {RulesProblem[]} problems */
	function explain(sent, problems) {
		const inRows = problems.filter(problem => problem.row);
		const texts = Object.fromEntries(problems.filter(problem => !problem.row).map(problem => [problem.field, describeProblem(problem)]));
		collectibles.mark(inRows.map(problem => ({ row: sent.collectibles[problem.row - 1], part: problem.field, text: describeProblem(problem) })));
		if (inRows.length) texts.collectibles = words.checkMarked;
		return new FieldErrors(texts);
	}

	return { draw, explain };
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
