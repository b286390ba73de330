/** Words the notices and the skipped rows of a guest list or a team list, from their codes and values. */

import { format } from "../../../lib/message.js";
import { h } from "../../../lib/ui/draw.js";
import guestWords from "../../../words/board/guests.js";
import words from "../../../words/board/import-notices.js";
import { technical } from "../../parts.js";

/**
 * @import { Notice, SkippedRow } from "../../../lib/messages.js"
 * @typedef {Record<string, string | ((values: any) => string) | undefined>} Texts
 */

/** @type {Record<"notices" | "causes" | "skips", Texts>} */
const { notices, causes, skips } = words;
/** Codes that stand for many different errors. */
const vague = ["unreadable_file", "invalid_file", "invalid_choice"];

/** @param {number} number @param {string} [header] */
export const columnName = (number, header) => header || words.column({ n: number });

/** Returns the notice in the page's language, or "" if its code is unknown. @param {Notice} notice @returns {string} */
export function noticeText(notice) {
	const { code, text, count, line, column, values, fixes } = notice;
	if (!values) return text; // from an older gateway
	if (code === "possible_status" && values.empty) return noticeText({ ...notice, code: "possible_status_empty", count: Number(values.empty) });
	const message = code === "local_links" ? guestWords.localLinks : causes[values.cause] ?? notices[code];
	const value = code === "similar_list" ? fixes[0]?.values[0] : values.value;
	return format(message ?? "", { ...values, value, n: count, line: Number(values.line ?? line), column: columnName(column, values.column) });
}

/** Returns a paragraph that words a notice. If that says less than the gateway's English text, the text follows for the volunteer. @param {Notice} notice */
export function wordNotice(notice) {
	const text = noticeText(notice);
	const precise = !!text && (!notice.values || !vague.includes(notice.code) || !!causes[notice.values.cause]);
	return [h("p", {}, text || words.unknown), !precise && technical(notice.text)];
}

/** Says in a few words why a row is skipped. @param {SkippedRow} row */
export function skipText({ code, column, header, value, earlierLine, reason }) {
	if (!code) return reason; // from an older gateway
	const message = column ? skips[value ? "value" : "empty"] : skips[code];
	return format(message ?? words.skipped, { column: columnName(column, header), value, earlier: earlierLine });
}
