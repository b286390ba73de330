/** The state of the mail that attendees have chosen: notices of requests, and their contacts after closing. */

import { ask, button, fill, make } from "../../../lib/dom.js";
import words from "../../../words/board/attendee-mail.js";
import consoleWords from "../../../words/board/console.js";
import { actions, callout, card, count, more } from "../../parts.js";
import { focusCard } from "../results/focus.js";
import { fieldAtFault, mailCallout } from "./notices.js";

/** @typedef {import("../../../lib/messages.js").AttendeeMail} AttendeeMail */

const { cancel } = consoleWords;
/** These problems last until someone changes the settings. */
const settingsProblems = ["mail_not_configured", "mail_flags_invalid", "mail_saver_revoked", "no_public_url", "local_links", "event_finished"];

/** @param {string} name @param {...(string | false)} figures */
const line = (name, ...figures) => make("li", {}, make("span", {}, name),
	make("span", { className: "mail-figures" }, ...figures.flatMap((text, n) => text ? [n ? " · " : "", make("span", {}, text)] : [])));

/** @param {AttendeeMail} mail @param {boolean} closed */
const lines = (mail, closed) => [
	line(words.notices, words.chosen({ n: mail.noticesChosen }), words.sent({ n: mail.noticesSent })),
	line(words.contacts, words.chosen({ n: mail.contactsChosen }), closed && words.sent({ n: mail.contactsSent }), closed && words.waiting({ n: mail.contactsWaiting })),
	...mail.rejected ? [line(words.rejected, count(mail.rejected))] : [],
];

/** @param {import("../../router.js").Board} board @param {{ focus: (problem: import("./notices.js").Notice) => void }} server */
export function attendeesCard({ api, store }, server) {
	const latest = () => store.get("AttendeeMailService/GetAttendeeMail");
	const finished = make("p", { className: "quiet" }, words.finished), intro = more("", make("p", {}, words.intro));
	const notes = make("div", { className: "stack", role: "status" }), figures = make("ul", { className: "lines" });
	const element = Object.assign(card(words.title, finished, notes, figures, intro), { ariaLabel: words.title }); // it can get the focus

	async function retry() {
		await api.call("AttendeeMailService/ResumeAttendeeMail");
		await store.refresh();
		if (document.activeElement === document.body) focusCard(element); // the button has gone
	}

	async function resume() {
		const hidden = latest()?.hiddenCards, warnings = hidden ? [callout("warning", make("p", {}, words.hidden({ n: hidden })))] : [];
		if (await ask(words.resumeTitle, [words.mayRepeat], { yes: words.resumeNow }, cancel, ...warnings) === "yes") await retry();
	}

	/** @param {AttendeeMail} mail @param {boolean} closed @param {string} [shown] the problem that the card for invitations shows */
	function drawNotes({ problem, paused }, closed, shown) {
		const all = paused ? [callout("warning", make("p", {}, words.paused), actions(button(words.resume, resume, { className: "act" })))] : [];
		if (!problem || problem.code === "attendee_mail_restored" || problem.code === shown) return all;
		const settings = (fieldAtFault(problem) ?? "to") !== "to" && button(problem.code === "mail_not_configured" ? words.setUp : words.checkSettings, () => server.focus(problem));
		if (!settingsProblems.includes(problem.code)) return [...all, mailCallout("warning", problem, make("p", {}, words.retrying), actions(button(words.retry, retry), settings))];
		return closed ? [...all, mailCallout("warning", problem, settings && actions(settings))] : all; // until then, the card for invitations shows it
	}

	return {
		element,
		/** @param {boolean} closed @param {boolean} hasServer */
		render(closed, hasServer) {
			const mail = latest();
			element.hidden = !mail || !hasServer && !mail.finished && !mail.noticesChosen && !mail.contactsChosen;
			if (!mail) return;
			figures.hidden = intro.hidden = mail.finished;
			finished.hidden = !mail.finished;
			const shown = closed ? undefined : store.get("MailService/GetMailing")?.problem?.code;
			fill(notes, [mail.problem, mail.paused, closed, shown], () => drawNotes(mail, closed, shown));
			fill(figures, [mail, closed], () => lines(mail, closed));
		},
	};
}
