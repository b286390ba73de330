/** Shows what an import would do. */

import { h, memo, withProps } from "../../../lib/ui/draw.js";
import words from "../../../words/board/guest-import.js";
import { actions, callout, count, more } from "../../parts.js";
import { describe } from "./choices.js";
import { skipText, wordNotice } from "./notices.js";
import { drawQuestion, sortNotices } from "./questions.js";
import { sampleTable } from "./sample.js";

/**
 * @import { Attendee, ImportedPerson, ImportGroup, ImportGuestsResponse, ImportOptions, Notice } from "../../../lib/messages.js"
 * @import { Controls } from "./choices.js"
 */

const groupWords = /** @type {Record<string, string[] | undefined>} */ (words.groups);
const reasons = /** @type {Record<string, string | undefined>} */ (words.reasons);
/** The groups that an organiser should read before importing. */
const important = ["deactivated", "new_link", "new_address", "joined", "ambiguous"];

/** @param {ImportGuestsResponse} response @param {string} result */
export const groupSize = ({ groups }, result) => groups.find(group => group.result === result)?.total ?? 0;

/** @param {Attendee} [attendee] */
const inLine = attendee => [attendee?.name, attendee?.email, attendee?.organisation].filter(Boolean).join(" · ");

/** @param {ImportedPerson} person */
function personRow({ line, attendee, was, reason, others, lists }) {
	const notes = [
		was && words.was({ who: inLine(was) }),
		reasons[reason],
		lists.length > 0 && words.staysOn({ lists: lists.join(", ") }),
		...others.map(other => words.mayBe({ who: inLine(other.attendee) || words.erased })),
	];
	return h("li", {},
		h("span", {}, h("bdi", { className: "breakable" }, inLine(attendee)), notes.map(note => note && h("small", {}, note))),
		line > 0 && h("small", {}, words.line({ n: line })));
}

/** @param {import("../../../lib/messages.js").SkippedRow} row */
const skippedRow = row => h("li", {}, h("span", {}, h("bdi", {}, skipText(row))), h("small", {}, words.line({ n: row.line })));

/** @param {{ key: string, title: string, meaning: string, total: number, rows: import("../../parts.js").Child[], open?: boolean }} group */
const section = ({ key, title, meaning, total, rows, open }) => h("details", { key, className: "import-group", open },
	h("summary", {}, `${title}: ${count(total)}`),
	h("p", { className: "quiet" }, meaning),
	h("ul", { className: "lines" }, rows),
	total > rows.length && h("p", { className: "quiet" }, words.more({ n: total - rows.length })));

/** Leaves out the groups whose people a sync lists again with what happens to them. @param {ImportGroup[]} groups */
function distinct(groups) {
	const settled = new Set(groups.filter(({ result }) => ["deactivated", "kept", "joined"].includes(result)).flatMap(({ people }) => people.map(({ id }) => id)));
	return groups.filter(({ result, people }) => !["cancelled", "unlisted"].includes(result) || people.some(({ id }) => !settled.has(id)));
}

/** The reason why a file cannot be imported, with a button if ignoring a column settles it. @param {Notice} problem @param {ImportGuestsResponse} response @param {Controls} controls */
function refusal(problem, response, controls) {
	const fix = problem.code === "shared_ticket" && problem.fixes[0];
	const remedy = fix && h("button", { type: "button", onclick: () => controls.add(fix.setting, fix.values, response) },
		describe(fix.setting, fix.values[0], response));
	return withProps(callout("error", wordNotice(problem), remedy && actions(remedy)), { role: "alert" });
}

/** @param {ImportGuestsResponse} response @param {ImportOptions} options */
function totals(response, options) {
	const size = (/** @type {string} */ result) => groupSize(response, result);
	const numbers = options.count ? { created: response.created }
		: { created: response.created, changed: size("changed") + size("reinstated"), cancelled: size("deactivated"), skipped: response.skipped };
	return h("dl", { className: "tiles" }, Object.entries(numbers).map(([key, n]) =>
		h("div", { key }, h("dt", {}, words.tiles[/** @type {keyof typeof words.tiles} */ (key)]), h("dd", {}, h("strong", {}, count(n))))));
}

const drawGroups = memo((/** @type {ImportGuestsResponse} */ { groups, skipped, skippedRows }) => [
	distinct(groups).map(({ result, total, people }) => {
		const [title, meaning] = groupWords[result] ?? [result, ""];
		return section({ key: result, title, meaning, total, rows: people.map(personRow), open: important.includes(result) && total <= 10 });
	}),
	skipped > 0 && section({ key: "skipped", title: words.tiles.skipped, meaning: words.skippedMeans, total: skipped, rows: skippedRows.map(skippedRow) }),
]);

/** @param {Notice[]} notes */
const drawNotes = notes => more(words.notes({ n: notes.length }),
	h("ul", { className: "bullets" }, notes.map(note => h("li", { key: note.code }, wordNotice(note)))));

/** @param {{ response: ImportGuestsResponse, options: ImportOptions }} preview @param {Controls} controls */
export function previewCard(preview, controls) {
	const { response, options } = preview;
	const { problem, sample } = response;
	const { questions, notes } = sortNotices(response);
	const question = problem ? undefined : questions[0];
	return h("section", { className: "card" },
		h("h2", { id: "import-preview", tabIndex: -1 }, problem ? words.cannot : words.preview({ list: options.list })),
		problem && refusal(problem, response, controls),
		question && drawQuestion(questions, response, controls),
		sample && sampleTable({ sample, response, question, controls }),
		!problem && totals(response, options),
		!problem && !options.count && h("p", { className: "quiet" }, words.read({ n: response.attendees })),
		h("div", { className: "import-folds" },
			drawGroups(response),
			notes.length > 0 && drawNotes(notes),
			!options.count && controls.inForce(preview)));
}
