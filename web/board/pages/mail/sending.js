/** Starts a mailing, and shows its progress. The gateway sends, so every organiser sees the same. */

import { Refused } from "../../../lib/api.js";
import { button, fill, make } from "../../../lib/dom.js";
import mailWords from "../../../words/board/mail.js";
import { fromNow } from "../../dates.js";
import { field } from "../../field.js";
import { actions, callout, card, chip, linkButton, pageURL, progress } from "../../parts.js";
import { confirmPlan, replacesPaused, timeLeft } from "./confirm.js";
import { errorCallout, fieldAtFault, mailCallout } from "./notices.js";
import { parseSelection } from "./selection.js";

/**
 * @typedef {import("../../../lib/messages.js").Mailing} Mailing
 * @typedef {import("../../../lib/messages.js").MailSetup} MailSetup
 * @typedef {import("./notices.js").Notice} Notice
 */

const words = mailWords.sending;

/**
 * @param {import("../../router.js").Board} board
 * @param {{ focus: (problem: Notice) => void }} server @param {{ isEdited: () => boolean, suggest: (now: boolean) => void }} messages
 */
export function sendingCard({ api, store }, server, messages) {
	const latest = () => store.get("MailService/GetMailing");
	const resend = field(words.resend, make("input", { type: "checkbox", oninput: countRecipients }));
	const retry = field(words.retry, make("input", { type: "checkbox", oninput: countRecipients }));
	const notes = make("div", { className: "stack" }), failure = make("div", { className: "stack", role: "alert" });
	const heading = make("h3"), bar = progress(), problem = make("div", { className: "stack", role: "alert" }), attention = make("div", { className: "actions" });
	const toggle = button("", () => attempt(latest()?.state === "MAILING_STATE_RUNNING" ? () => api.call("MailService/PauseMailing") : resume));
	const status = make("div", { className: "stack mail-status" }, heading, bar.element, problem, actions(toggle));
	const invite = { text: make("span"), button: button(words.invite, () => attempt(() => start(0))) };
	const remind = { text: make("span"), button: button(words.remind, () => attempt(() => start(counts?.reminderRound ?? 1))) };
	const choices = make("div", {}, make("ul", { className: "lines" }, ...[invite, remind].map(one => make("li", {}, one.text, one.button))),
		make("details", {}, make("summary", {}, words.options), resend.element, retry.element));
	/** @type {import("../../../lib/messages.js").CountRecipientsResponse | undefined} */
	let counts;
	const element = card(words.title, notes, status, attention, choices, failure);
	/** If the address names an announcement, the card shows only a mailing that matters for it. */
	let announcement = "";
	let selected = "", reminding = false, badSelection = false, turn = 0;

	async function countRecipients() {
		const mine = ++turn, selection = parseSelection(selected);
		const result = selection && await api.call("MailService/CountRecipients", { selection, resend: resend.get(), retryRejected: retry.get() }, AbortSignal.timeout(5_000))
			.catch(error => error instanceof Refused && error.code === "invalid_argument" ? undefined : null); // polling reports an outage
		if (mine !== turn || result === null) return;
		[counts, badSelection] = [result, !result];
		render(store.get("MailService/GetMailSetup"));
	}

	/** @param {() => Promise<unknown>} work */
	async function attempt(work) {
		failure.replaceChildren();
		try {
			await work();
		} catch (error) {
			failure.replaceChildren(errorCallout(error));
		}
		await Promise.all([store.refresh(), countRecipients()]);
		const lostFocus = document.activeElement === document.body || !document.activeElement?.checkVisibility();
		if (lostFocus) [toggle, invite.button].find(one => one.checkVisibility())?.focus();
	}

	const unsaved = () => messages.isEdited() ? [words.unsavedMessage] : [];

	/** @param {number} round */
	async function start(round) {
		const options = { message: { round }, selection: parseSelection(selected), resend: !round && resend.get(), retryRejected: retry.get() };
		const plan = await api.call("MailService/StartMailing", { options, dryRun: true });
		const warnings = [...unsaved(), ...replacesPaused(latest())];
		if (await confirmPlan(plan, round ? "reminder" : "invitation", warnings)) await api.call("MailService/StartMailing", { options });
	}

	async function resume() {
		if (await confirmPlan(await api.call("MailService/ResumeMailing", { dryRun: true }), "resume", latest()?.announcement ? [] : unsaved())) await api.call("MailService/ResumeMailing");
	}

	/** @param {Notice | undefined} blocked why no mailing can start */
	function drawNotes(blocked) {
		const everyone = linkButton(words.everyone, pageURL("mail"));
		return [
			blocked && mailCallout(blocked.code === "event_closed" ? "info" : "error", blocked),
			badSelection && callout("error", make("p", {}, words.badSelection), actions(everyone)),
			counts && selected && !blocked && callout("info", make("p", {}, words.onlySelected({ n: counts.selected })), actions(everyone)),
			counts?.selected === 0 && !selected && blocked?.code !== "event_closed" && actions(make("span", {}, words.noGuests), linkButton(words.addGuests, pageURL("guests"))),
		].filter(part => part instanceof Node);
	}

	/** @param {Mailing} mailing @param {Notice | undefined} blocked */
	function renderMailing(mailing, blocked) {
		const { state, sent, rejected, remaining, options, startedMs } = mailing, round = options?.message?.round ?? 0;
		const running = state === "MAILING_STATE_RUNNING", done = state === "MAILING_STATE_DONE", total = sent + rejected + (done ? 0 : remaining);
		const started = words.started({ when: fromNow(startedMs, store.now()) });
		fill(heading, [round, mailing.announcement, state, started], () => [make("span", {}, mailing.announcement ? words.announcement : round ? words.reminderNumber({ n: round }) : words.invitations),
			chip(done ? words.done : running ? words.running : words.paused, done ? "good" : running ? "" : "bad"), make("small", {}, started)]);
		const texts = [words.sent({ n: sent, total }), rejected > 0 && words.rejected({ n: rejected }), running && words.left({ time: timeLeft(mailing) })];
		bar.show(texts.filter(Boolean).join(" · "), total ? (sent + rejected) / total : 1);
		const notice = mailing.problem?.code === blocked?.code || blocked?.code === "event_closed" ? undefined : mailing.problem;
		fill(problem, [notice, state], () => notice ? [mailCallout("warning", notice, !done && !running && notice.code !== "mail_restored" && make("p", {}, words.thenResume),
			!done && (!!fieldAtFault(notice) || notice.code === "mail_quota") && actions(button(words.checkSettings, () => server.focus(notice))))] : []);
		[toggle.hidden, toggle.className] = [done || !running && !!blocked, running ? "" : "act"];
		if (toggle.textContent !== (running ? words.pause : words.resume)) toggle.textContent = running ? words.pause : words.resume;
	}

	/** @param {MailSetup | undefined} setup */
	function render(setup) {
		if (!setup) return;
		const mailing = latest(), blocked = setup.problem, paused = mailing?.state === "MAILING_STATE_PAUSED";
		fill(notes, [blocked, badSelection, selected, counts?.selected], () => drawNotes(blocked));
		status.hidden = !mailing?.options || !!announcement && mailing.state === "MAILING_STATE_DONE" && mailing.announcement !== announcement;
		if (mailing?.options) renderMailing(mailing, mailing.announcement ? setup.announcementProblem : blocked);
		notes.hidden = attention.hidden = !!announcement;
		element.hidden = !setup.server?.address || !!announcement && status.hidden;
		choices.hidden = !!announcement || !counts?.selected || !!blocked || !mailing || mailing.state === "MAILING_STATE_RUNNING";
		const { invitations = 0, reminders = 0, failed = 0 } = counts ?? {};
		if (counts) messages.suggest(!element.hidden && !announcement && invitations > 0);
		invite.text.textContent = invitations ? words.toInvite({ n: invitations }) : words.noneToInvite;
		remind.text.textContent = reminders ? words.toRemind({ n: reminders }) : words.noneToRemind;
		invite.button.className = invitations && !(reminding && reminders) && !paused ? "act" : "";
		remind.button.className = reminders && reminding && !paused ? "act" : "";
		fill(attention, failed, () => failed ? [make("span", { className: "bad" }, words.failed({ n: failed })), linkButton(words.seeProblems, pageURL("guests", { filter: "problems" }))] : []);
	}

	return {
		element, render, count: countRecipients,
		/** @param {URLSearchParams} query */
		open(query) {
			announcement = query.get("announcement") ?? "";
			[selected, reminding, counts, badSelection] = [query.get("selection") ?? "", query.has("remind"), undefined, false];
			failure.replaceChildren();
			render(store.get("MailService/GetMailSetup"));
			return countRecipients();
		},
	};
}
