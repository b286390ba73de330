/** Words the gateway's notices about mail in the reader's language. */

import { Refused } from "../../../lib/api.js";
import { h, withProps } from "../../../lib/ui/draw.js";
import words from "../../../words/board/mail.js";
import { describeError } from "../../errors.js";
import { FieldErrors } from "../../field.js";
import { callout, technical } from "../../parts.js";

/** @typedef {import("../../../lib/messages.js").Notice} Notice */

/** @type {Record<string, string | undefined>} */
const notices = words.notices;
/** @type {Record<string, ((values: { n: number }) => string) | undefined>} */
const counted = words.counted;
/** @type {Record<string, string | undefined>} */
const failures = words.failures;
/** @type {Record<string, string | ((values: { found: string }) => string) | undefined>} */
const invalid = words.invalid;
/** The gateway's text for these notices names the setting that the volunteer must change. */
const forVolunteer = ["no_public_url", "local_links"];

/** The translated sentence, and the English text if it adds to that, such as a mail server's reply. @param {Pick<Notice, "code" | "text" | "count">} notice */
function parts({ code, text, count: n }) {
	const own = n ? counted[code]?.({ n }) : notices[code];
	return { lead: own ?? failures[code] ?? words.failures.mail_failed, detail: own && !forVolunteer.includes(code) ? "" : text };
}

/** @param {Notice} notice */
export const noticeText = notice => parts(notice).lead;

/** @param {"info" | "warning" | "error"} tone @param {Pick<Notice, "code" | "text" | "count">} notice @param {...import("../../parts.js").Child} more */
export function mailCallout(tone, notice, ...more) {
	const { lead, detail } = parts(notice);
	return callout(tone, h("p", {}, lead), more, detail && technical(detail));
}

/** @param {"info" | "warning"} tone @param {Notice[]} list */
export const mailCallouts = (tone, list) => list.map(notice => withProps(mailCallout(tone, notice), { key: notice.code }));

/** Explains a failed call, if there is one. STALE without a notice means that another mailing has started. @param {unknown} error */
export function errorCallout(error) {
	if (!error) return undefined;
	if (!(error instanceof Refused) || error.passes) return callout("error", h("p", {}, describeError(error)));
	if (error.reason === "STALE" && !error.metadata.notice) return callout("error", h("p", {}, words.sending.otherRunning));
	return mailCallout("error", { code: error.metadata.notice, text: error.message, count: 0 });
}

/** Translates the gateway's refusal of a field's value. It returns any other error unchanged. @param {unknown} error */
export function inOwnWords(error) {
	if (!(error instanceof Refused) || !error.metadata.field) return error;
	const { field, notice, found } = error.metadata;
	const text = invalid[notice] ?? failures[notice];
	if (!text) return error;
	return new FieldErrors({ [field]: typeof text === "string" ? text : text({ found }) });
}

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
