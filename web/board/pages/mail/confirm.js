/** Asks before a mailing starts or resumes. */

import { ask, make } from "../../../lib/dom.js";
import { locale } from "../../../lib/words.js";
import words from "../../../words/board/mail.js";
import { callout } from "../../parts.js";
import { mailCallout } from "./notices.js";

const own = words.confirm;

/** The time that the remaining messages need. @param {import("../../../lib/messages.js").Mailing} mailing */
export function timeLeft({ remaining, options }) {
	const minutes = remaining / (options?.rate || 1);
	if (minutes < 1) return own.underAMinute;
	const [amount, unit] = minutes < 90 ? [Math.round(minutes), "minute"] : [Math.round(minutes / 30) / 2, "hour"];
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
	const total = mailing?.remaining ?? 0, mayRepeat = notices.some(notice => notice.code === "mail_may_repeat");
	const content = make("div", { className: "stack mail-plan" },
		...notices.map(notice => mailCallout("warning", notice)), ...total ? warnings.map(text => callout("warning", make("p", {}, text))) : [],
		total > 0 && make("details", { open: mayRepeat }, make("summary", {}, own.recipients), make("ul", {},
			...recipients.map(({ attendee }) => make("li", {}, make("bdi", {}, attendee?.name), " ", make("small", {}, attendee?.email))),
			total > recipients.length && make("li", {}, own.more({ n: total - recipients.length })))));
	if (!mailing) return false;
	if (!total && action !== "resume") return !!await ask(own.nobody, [own.nobodyWhy[action]], {}, words.close, content);
	const lines = [own.summary({ n: total, time: timeLeft(mailing) }), own.background, ...mailing.announcement ? [own.final] : []];
	return await ask(own.title[action], lines, { yes: action === "resume" ? own.resume : own.send }, words.cancel, content) === "yes";
}
