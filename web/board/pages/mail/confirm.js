/** Asks before a mailing starts or resumes. */

import { ask } from "../../../lib/ui/dialog.js";
import { h } from "../../../lib/ui/draw.js";
import { locale } from "../../../lib/words.js";
import words from "../../../words/board/mail.js";
import { callout } from "../../parts.js";
import { mailCallouts } from "./notices.js";

const own = words.confirm;

/** The time that the remaining messages need. @param {import("../../../lib/messages.js").Mailing} mailing */
export function timeLeft({ remaining, options }) {
	const minutes = remaining / (options?.rate || 1);
	if (minutes < 1) return own.underAMinute;
	const unit = minutes < 90 ? "minute" : "hour";
	const amount = unit === "minute" ? Math.round(minutes) : Math.round(minutes / 30) / 2;
	return own.about({ time: amount.toLocaleString(locale, { style: "unit", unit, unitDisplay: "long" }) });
}

/** The warning for a mailing that a new one would replace. @param {import("../../../lib/messages.js").Mailing | undefined} latest */
export const replacesPaused = latest => latest?.state === "MAILING_STATE_PAUSED" ? [words.sending.replacesPaused({ n: latest.remaining })] : [];

/**
 * @param {import("../../../lib/messages.js").MailingPlan} plan
 * @param {"invitation" | "reminder" | "announcement" | "resume"} action @param {string[]} warnings the page's own
 * @returns {Promise<boolean>}
 */
export async function confirmPlan({ mailing, recipients, notices }, action, warnings) {
	if (!mailing) return false;
	const total = mailing.remaining;
	const mayRepeat = notices.some(notice => notice.code === "mail_may_repeat");
	const details = h("div", { className: "stack mail-plan" },
		mailCallouts("warning", notices),
		total > 0 && warnings.map(text => callout("warning", h("p", {}, text))),
		total > 0 && h("details", { open: mayRepeat },
			h("summary", {}, own.recipients),
			h("ul", {},
				recipients.map(({ attendee }) => h("li", {}, h("bdi", {}, attendee?.name), " ", h("small", {}, attendee?.email))),
				total > recipients.length && h("li", {}, own.more({ n: total - recipients.length })))));
	const content = () => details;
	if (!total && action !== "resume") {
		await ask({ title: own.nobody, lines: [own.nobodyWhy[action]], content, cancel: words.close });
		return false;
	}
	const lines = [own.summary({ n: total, time: timeLeft(mailing) }), own.background, ...mailing.announcement ? [own.final] : []];
	const yes = action === "resume" ? own.resume : own.send;
	return await ask({ title: own.title[action], lines, content, answers: { yes }, cancel: words.cancel }) === "yes";
}
