/** Shows what an import would do. */

import { button, make } from "../../../lib/dom.js";
import words from "../../../words/board/guest-import.js";
import { actions, callout, count, more } from "../../parts.js";
import { describe } from "./choices.js";
import { skipText, wordNotice } from "./notices.js";
import { ask, sortNotices } from "./questions.js";
import { sampleTable } from "./sample.js";

/**
 * @import { Attendee, ImportedPerson, ImportGroup, ImportGuestsResponse, ImportOptions, Notice } from "../../../lib/messages.js"
 * @import { Controls } from "./choices.js"
 */

const groupWords = /** @type {Record<string, string[] | undefined>} */ (words.groups), reasons = /** @type {Record<string, string | undefined>} */ (words.reasons);
/** The groups that an organiser should read before importing. */
const important = ["deactivated", "new_link", "new_address", "joined", "ambiguous"];

/** @param {ImportGuestsResponse} response @param {string} result */
export const groupSize = ({ groups }, result) => groups.find(group => group.result === result)?.total ?? 0;

/** @param {Attendee} [attendee] */
const inLine = attendee => [attendee?.name, attendee?.email, attendee?.organisation].filter(Boolean).join(" · ");

/** @param {ImportedPerson} person */
function personRow({ line, attendee, was, reason, others, lists }) {
	const notes = [was && words.was({ who: inLine(was) }), reasons[reason], lists.length && words.staysOn({ lists: lists.join(", ") }),
		...others.map(other => words.mayBe({ who: inLine(other.attendee) || words.erased }))];
	return make("li", {}, make("span", {}, make("bdi", { className: "breakable" }, inLine(attendee)), ...notes.map(note => !!note && make("small", {}, note))),
		line > 0 && make("small", {}, words.line({ n: line })));
}

/** @param {string} title @param {string} meaning @param {number} total @param {HTMLElement[]} rows @param {boolean} [open] */
const section = (title, meaning, total, rows, open) => make("details", { className: "import-group", open },
	make("summary", {}, `${title}: ${count(total)}`), make("p", { className: "quiet" }, meaning), make("ul", { className: "lines" }, ...rows),
	total > rows.length && make("p", { className: "quiet" }, words.more({ n: total - rows.length })));

/** Leaves out the groups whose people a sync lists again with what happens to them. @param {ImportGroup[]} groups */
function distinct(groups) {
	const settled = new Set(groups.filter(({ result }) => ["deactivated", "kept", "joined"].includes(result)).flatMap(({ people }) => people.map(({ id }) => id)));
	return groups.filter(({ result, people }) => !["cancelled", "unlisted"].includes(result) || people.some(({ id }) => !settled.has(id)));
}

/** The reason why a file cannot be imported, with a button if ignoring a column settles it. @param {Notice} problem @param {ImportGuestsResponse} response @param {Controls} controls */
function refusal(problem, response, controls) {
	const [{ setting = "", values = [] } = {}] = problem.code === "shared_ticket" ? problem.fixes : [];
	return Object.assign(callout("error", ...wordNotice(problem),
		!!setting && actions(button(describe(setting, values[0], response), () => controls.add(setting, values, response)))), { role: "alert" });
}

/** @param {ImportGuestsResponse} response @param {ImportOptions} options */
function totals(response, options) {
	const size = (/** @type {string} */ result) => groupSize(response, result);
	const numbers = options.count ? { created: response.created }
		: { created: response.created, changed: size("changed") + size("reinstated"), cancelled: size("deactivated"), skipped: response.skipped };
	return make("dl", { className: "tiles" }, ...Object.entries(numbers).map(([key, n]) =>
		make("div", {}, make("dt", {}, words.tiles[/** @type {keyof typeof words.tiles} */ (key)]), make("dd", {}, make("strong", {}, count(n))))));
}

/** Returns a function that draws a preview. @param {Controls} controls */
export function previewCard(controls) {
	const table = sampleTable(controls);
	/** @param {ImportGuestsResponse} response @param {ImportOptions} options */
	return (response, options) => {
		const { problem, groups, skipped, skippedRows } = response, { questions, notes } = sortNotices(response);
		return make("section", { className: "card" },
			make("h2", { id: "import-preview", tabIndex: -1 }, problem ? words.cannot : words.preview({ list: options.list })),
			problem ? refusal(problem, response, controls) : questions.length > 0 && ask(questions, response, controls),
			...table(response, problem ? undefined : questions[0]),
			!problem && totals(response, options),
			!problem && !options.count && make("p", { className: "quiet" }, words.read({ n: response.attendees })),
			make("div", { className: "import-folds" }, ...distinct(groups).map(({ result, total, people }) => {
				const [title, meaning] = groupWords[result] ?? [result, ""];
				return section(title, meaning, total, people.map(personRow), important.includes(result) && total <= 10);
			}), skipped > 0 && section(words.tiles.skipped, words.skippedMeans, skipped, skippedRows.map(row =>
				make("li", {}, make("span", {}, make("bdi", {}, skipText(row))), make("small", {}, words.line({ n: row.line }))))),
			notes.length > 0 && more(words.notes({ n: notes.length }), make("ul", { className: "bullets" }, ...notes.map(note => make("li", {}, ...wordNotice(note))))),
			!options.count && controls.inForce(response)));
	};
}
