/** Words the gateway's notices about mail in the reader's language. */

import { Refused } from "../../../lib/api.js";
import { make } from "../../../lib/dom.js";
import words from "../../../words/board/mail.js";
import { describeError } from "../../desk/action.js";
import { callout } from "../../parts.js";

/** @typedef {import("../../../lib/messages.js").Notice} Notice */

/** @type {Record<string, string | undefined>} */
const notices = words.notices;
/** @type {Record<string, ((values: { n: number }) => string) | undefined>} */
const counted = words.counted;
/** @type {Record<string, string | undefined>} */
const failures = words.failures;

/** A mail server's failure gets a heading, and keeps its English text, which quotes the server's reply. @param {Notice} notice */
function parts({ code, text, count: n }) {
	const own = n ? counted[code]?.({ n }) : notices[code];
	return own ? { lead: own, detail: "" } : { lead: failures[code] ?? "", detail: text };
}

/** @param {Notice} notice */
export const noticeText = notice => Object.values(parts(notice)).filter(Boolean).join(" ");

/** @param {"info" | "warning" | "error"} tone @param {Notice} notice @param {...import("../../parts.js").Child} more */
export function mailCallout(tone, notice, ...more) {
	const { lead, detail } = parts(notice);
	return callout(tone, !!lead && make("p", {}, detail ? make("strong", {}, lead) : lead), !!detail && make("p", { lang: "en" }, detail), ...more);
}

/** @param {unknown} error */
export const errorText = error => error instanceof Refused && notices[error.metadata.notice] || describeError(error);

/** Returns the name of the field that may resolve a failure, if one does. @param {Notice} notice */
export function fieldAtFault({ code, fixes }) {
	const settings = fixes.map(fix => fix.setting);
	if (code === "mail_quota") return undefined;
	if (["mail_recipient", "mail_refused"].includes(code)) return "to";
	if (code === "mail_sender") return "sender";
	if (settings.includes("smtp-password-file")) return "password";
	if (settings.includes("smtp-user")) return "user";
	return settings.includes("smtp") || ["mail_not_configured", "mail_saver_revoked"].includes(code) ? "address" : undefined;
}
