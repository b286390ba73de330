/** The state of the mail that attendees have chosen: notices of requests, and their contacts after closing. */

import { button } from "../../../lib/ui/action.js";
import { ask } from "../../../lib/ui/dialog.js";
import { focusIfLost, h, withProps } from "../../../lib/ui/draw.js";
import words from "../../../words/board/attendee-mail.js";
import consoleWords from "../../../words/board/console.js";
import { actions, callout, card, count, more } from "../../parts.js";
import { fieldAtFault, mailCallout } from "./notices.js";

/** @import { AttendeeMail, MailSetup, Notice } from "../../../lib/messages.js" */

const { cancel } = consoleWords;
/** These problems last until someone changes the settings. */
const settingsProblems = ["mail_not_configured", "mail_flags_invalid", "mail_saver_revoked", "no_public_url", "local_links", "event_finished"];

/** @param {string} name @param {...(string | false)} figures */
const line = (name, ...figures) => h("li", {}, h("span", {}, name),
	h("span", { className: "mail-figures" }, figures.map((text, n) => text && [n > 0 && " · ", h("span", {}, text)])));

/** @param {AttendeeMail} mail @param {boolean} closed */
const lines = (mail, closed) => [
	line(words.notices, words.chosen({ n: mail.noticesChosen }), words.sent({ n: mail.noticesSent })),
	line(words.contacts, words.chosen({ n: mail.contactsChosen }), closed && words.sent({ n: mail.contactsSent }), closed && words.waiting({ n: mail.contactsWaiting })),
	mail.rejected > 0 && line(words.rejected, count(mail.rejected)),
];

/** @param {import("../../router.js").Board} board @param {MailSetup} setup @param {{ focus: (problem: Notice) => void }} server */
export function attendeesCard({ api, store }, setup, server) {
	const source = store.resource("AttendeeMailService/GetAttendeeMail");
	const closed = setup.problem?.code === "event_closed";

	async function retry() {
		await source.save(() => api.call("AttendeeMailService/ResumeAttendeeMail"), resumed => resumed);
		focusIfLost("#mail-attendees");
	}

	/** @param {AttendeeMail} shown */
	async function resume({ hiddenCards: n }) {
		const content = n ? () => callout("warning", h("p", {}, words.hidden({ n }))) : undefined;
		if (await ask({ title: words.resumeTitle, lines: [words.mayRepeat], content, answers: { yes: words.resumeNow }, cancel })) await retry();
	}

	/** @param {AttendeeMail} shown */
	const drawPaused = shown => callout("warning",
		h("p", {}, words.paused),
		actions(button(words.resume, { className: "act", run: () => resume(shown) })));

	/** @param {Notice} problem */
	function drawProblem(problem) {
		const needsSettings = settingsProblems.includes(problem.code);
		const shownForInvitations = !closed && (needsSettings || problem.code === store.get("MailService/GetMailing")?.problem?.code);
		if (shownForInvitations || problem.code === "attendee_mail_restored") return undefined;
		const label = problem.code === "mail_not_configured" ? words.setUp : words.checkSettings;
		const settings = (fieldAtFault(problem) ?? "to") !== "to" && button(label, { run: () => server.focus(problem) });
		if (needsSettings) return mailCallout("warning", problem, settings && actions(settings));
		return mailCallout("warning", problem,
			h("p", {}, words.retrying),
			actions(button(words.retry, { subject: problem.code, run: retry }), settings));
	}

	const mail = source.value;
	if (!mail || !setup.server?.address && !mail.finished && !mail.noticesChosen && !mail.contactsChosen) return undefined;
	const content = [
		mail.finished && h("p", { className: "quiet" }, words.finished),
		h("div", { className: "stack", role: "status" }, mail.paused && drawPaused(mail), mail.problem && drawProblem(mail.problem)),
		!mail.finished && [h("ul", { className: "lines" }, lines(mail, closed)), more("", h("p", {}, words.intro))],
	];
	return withProps(card(words.title, content), { id: "mail-attendees", ariaLabel: words.title }); // it can get the focus
}
