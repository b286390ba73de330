/** The questions of an import's preview, of which one is shown at a time. */

import { h, withProps } from "../../../lib/ui/draw.js";
import words from "../../../words/board/guest-import.js";
import noticeWords from "../../../words/board/import-notices.js";
import { actions, callout } from "../../parts.js";
import { describe, referredColumn, split } from "./choices.js";
import { wordNotice } from "./notices.js";

/** @import { Fix, ImportGuestsResponse, Notice } from "../../../lib/messages.js" */

const { coming, addresses, whichAddress, names, organisation, once, sheet, list, person } = noticeWords.questions;
/** @type {Record<string, string | undefined>} */
const headings = {
	unclear_status: coming, possible_status: coming, cancellation_word: coming, also_cancelled: coming, hidden_rows: coming,
	buyers_address: addresses, no_addresses: addresses, guessed_addresses: addresses, other_address: whichAddress,
	possible_names: names, partial_names: names, possible_organisation: organisation, repeated_person: once, other_sheet: sheet, similar_list: list, first_row: person,
};

/** @param {string} setting @param {string} value @returns {Fix} */
const fix = (setting, value) => ({ purpose: "", setting, values: [value] });

/** Without addresses, the gateway cannot tell an unknown header from a person. @param {ImportGuestsResponse} response @returns {Notice[]} */
function firstRow({ sample, columns, skippedRows }) {
	const { field = "", number = 0 } = columns.find(column => column.field.endsWith("name")) ?? {};
	const row = sample?.rows[0];
	const value = row?.cells[number - 1] ?? "";
	if (!row || sample.headers.some(Boolean) || skippedRows[0]?.line === row.line || row.cells.some(cell => cell.includes("@")) || !/\p{L}/u.test(value)) return [];
	return [{ code: "first_row", text: "", count: 1, line: row.line, column: number, values: { value }, answers: [], fixes: [fix("column", `${field}=${value}`)] }];
}

/** Divides a preview's notices into the open questions and the notes. @param {ImportGuestsResponse} response */
export function sortNotices(response) {
	/** @type {Notice[]} */
	const questions = [];
	const notes = [];
	for (const notice of [...firstRow(response), ...response.notices]) {
		const keep = `${notice.code}=keep`;
		if (response.sample && (notice.code === "first_row" || notice.code === "similar_list")) { // an older gateway has no sample, and takes no answers
			if (!response.choices?.answer?.includes(keep)) questions.unshift({ ...notice, answers: [fix("answer", keep), ...notice.fixes] });
		} else if (notice.answers?.length && headings[notice.code]) {
			questions.push(notice);
		} else if (notice.code !== "nobody_invited") { // the preview's problem says so
			notes.push(notice);
		}
	}
	return { questions, notes };
}

/** @param {Notice} question @param {Fix} answer @param {ImportGuestsResponse} response */
function answerText({ code, answers }, answer, response) {
	const { setting, values } = answer;
	const reference = split(setting, values[0]).right;
	if (answer === answers[0]) return headings[code] === coming ? words.keepInvited : words.keep;
	if (code === "first_row") return words.isHeading;
	if (code === "buyers_address" && reference) return words.ownOnly({ column: referredColumn(reference, response) });
	return values.map(value => describe(setting, value, response)).join(" · ");
}

/** Draws the first question. @param {Notice[]} questions @param {ImportGuestsResponse} response @param {import("./choices.js").Controls} controls */
export function drawQuestion([question, ...later], response, controls) {
	const [keep, ...changes] = question.answers;
	const key = `${question.code} ${keep.values}`;
	const buttons = [...changes, keep].map(answer => {
		const subject = `${answer.setting} ${answer.values}`;
		const onclick = () => controls.add(answer.setting, answer.values, response);
		return h("button", { key: subject, type: "button", subject, onclick }, answerText(question, answer, response));
	});
	const box = callout("warning",
		h("h3", { id: "import-question", tabIndex: -1 }, headings[question.code]),
		wordNotice(question),
		actions(buttons),
		later.length > 0 && h("small", {}, words.moreQuestions({ n: later.length })));
	return withProps(box, { key, className: `${box.props.className} import-question` });
}
