/** Starts a mailing, and shows its progress. The gateway sends, so every organiser sees the same. */

import { Refused } from "../../../lib/api.js";
import { Action, button } from "../../../lib/ui/action.js";
import { focusIfLost, h } from "../../../lib/ui/draw.js";
import { bind } from "../../../lib/ui/edits.js";
import { Resource } from "../../../lib/ui/resource.js";
import mailWords from "../../../words/board/mail.js";
import { fromNow } from "../../dates.js";
import { field } from "../../field.js";
import { openWhenNeeded } from "../../folded.js";
import { actions, callout, card, chip, linkButton, pageURL, progress } from "../../parts.js";
import { confirmPlan, replacesPaused, timeLeft } from "./confirm.js";
import { errorCallout, fieldAtFault, mailCallout } from "./notices.js";
import { parseSelection } from "./selection.js";

/**
 * @import { CountRecipientsResponse as Counts, Mailing, MailSetup, Notice } from "../../../lib/messages.js"
 * @typedef {{ selection?: import("./selection.js").Selection, resend: boolean, retryRejected: boolean }} Recipients the selection is missing if it is invalid
 */

const words = mailWords.sending;

const isRunning = (/** @type {Mailing} */ { state }) => state === "MAILING_STATE_RUNNING";
const isDone = (/** @type {Mailing} */ { state }) => state === "MAILING_STATE_DONE";

/** @param {Mailing} mailing */
function titleOf({ announcement, options }) {
	if (announcement) return words.announcement;
	return options?.message?.round ? words.reminderNumber({ n: options.message.round }) : words.invitations;
}

/** @param {Mailing} mailing */
function stateChip(mailing) {
	if (isDone(mailing)) return chip(words.done, "good");
	return isRunning(mailing) ? chip(words.running) : chip(words.paused, "bad");
}

/** @param {Mailing} mailing */
function drawProgress(mailing) {
	const { sent, rejected, remaining } = mailing;
	const total = sent + rejected + (isDone(mailing) ? 0 : remaining);
	const texts = [
		words.sent({ n: sent, total }),
		rejected > 0 && words.rejected({ n: rejected }),
		isRunning(mailing) && words.left({ time: timeLeft(mailing) }),
	];
	return progress(texts.filter(Boolean).join(" · "), total ? (sent + rejected) / total : 1);
}

/** @param {Counts} counts */
const drawFailed = ({ failed }) => failed > 0 && actions(
	h("span", { className: "bad" }, words.failed({ n: failed })),
	linkButton(words.seeProblems, pageURL("guests", { filter: "problems" })));

/**
 * @param {import("../../router.js").Board} board
 * @param {{ focus: (problem: Notice) => void }} server @param {{ isEdited: () => boolean }} messages
 */
export function sendingCard({ api, store }, server, messages) {
	const source = store.resource("MailService/GetMailing");
	/** Its errors are not shown, because polling reports an outage. */
	const counted = new Resource(countRecipients, { keepPrevious: true });
	const action = new Action();
	/** If the address names an announcement, the card shows only a mailing that matters for it. */
	let linked = { announcement: "", hasSelection: false, remind: false };
	/** @type {Recipients} */
	let recipients = { selection: {}, resend: false, retryRejected: false };

	const unsavedWarning = () => messages.isEdited() ? [words.unsavedMessage] : [];

	/** @param {Recipients} request @param {AbortSignal} signal @returns {Promise<{ counts?: Counts, badSelection?: boolean }>} */
	async function countRecipients(request, signal) {
		if (!request.selection) return { badSelection: true };
		try {
			return { counts: await api.call("MailService/CountRecipients", request, signal) };
		} catch (error) {
			if (error instanceof Refused && error.code === "invalid_argument") return { badSelection: true };
			throw error;
		}
	}

	/** @param {Partial<Recipients>} change */
	function choose(change) {
		recipients = { ...recipients, ...change };
		void counted.open(recipients);
	}

	/** @param {() => Promise<unknown>} write */
	async function changeMailing(write) {
		await source.save(write);
		void counted.refresh(); // Pause must not wait for it
		focusIfLost("#mail-page :is(.mail-status > .actions, .lines) button");
	}

	/** @param {number} round 0 for the invitation @param {Recipients} shown */
	async function start(round, shown) {
		const options = { ...shown, message: { round }, resend: !round && shown.resend };
		const plan = await api.call("MailService/StartMailing", { options, dryRun: true });
		if (!await confirmPlan(plan, round ? "reminder" : "invitation", [...unsavedWarning(), ...replacesPaused(source.value)])) return;
		await changeMailing(() => api.call("MailService/StartMailing", { options }));
	}

	const pause = () => changeMailing(() => api.call("MailService/PauseMailing"));

	/** @param {Mailing} shown */
	async function resume({ announcement }) {
		const plan = await api.call("MailService/ResumeMailing", { dryRun: true });
		if (!await confirmPlan(plan, "resume", announcement ? [] : unsavedWarning())) return;
		await changeMailing(() => api.call("MailService/ResumeMailing"));
	}

	/** @param {Notice | undefined} blocked why no mailing can start */
	function drawNotes(blocked) {
		const { counts, badSelection } = counted.value ?? {};
		const closed = blocked?.code === "event_closed";
		const noGuests = counts?.selected === 0 && !linked.hasSelection;
		const everyone = actions(linkButton(words.everyone, pageURL("mail")));
		return h("div", { className: "stack" },
			blocked && mailCallout(closed ? "info" : "error", blocked),
			badSelection && callout("error", h("p", {}, words.badSelection), everyone),
			counts && linked.hasSelection && !blocked && callout("info", h("p", {}, words.onlySelected({ n: counts.selected })), everyone),
			noGuests && !closed && actions(h("span", {}, words.noGuests), linkButton(words.addGuests, pageURL("guests"))));
	}

	/** @param {Mailing} mailing @param {Notice | undefined} blocked */
	function drawProblem(mailing, blocked) {
		const { problem } = mailing;
		if (!problem || problem.code === blocked?.code || blocked?.code === "event_closed") return undefined;
		const inSettings = fieldAtFault(problem) || problem.code === "mail_quota";
		return mailCallout("warning", problem, !isDone(mailing) && [
			!isRunning(mailing) && problem.code !== "mail_restored" && h("p", {}, words.thenResume),
			inSettings && actions(button(words.checkSettings, { run: () => server.focus(problem) })),
		]);
	}

	/** Pause and Resume are one element, which keeps the focus. @param {Mailing} mailing @param {Notice | undefined} blocked */
	function drawToggle(mailing, blocked) {
		const subject = `${mailing.startedMs} ${mailing.state}`;
		if (isRunning(mailing)) return button(words.pause, { subject, action, run: pause });
		return !isDone(mailing) && !blocked && button(words.resume, { className: "act", subject, action, run: () => resume(mailing) });
	}

	/** @param {Mailing} mailing @param {MailSetup} setup */
	function drawMailing(mailing, setup) {
		const irrelevant = linked.announcement && isDone(mailing) && mailing.announcement !== linked.announcement;
		if (!mailing.options || irrelevant) return undefined;
		const blocked = mailing.announcement ? setup.announcementProblem : setup.problem;
		const started = words.started({ when: fromNow(mailing.startedMs, store.now()) });
		return h("div", { className: "stack mail-status" },
			h("h3", {}, h("span", {}, titleOf(mailing)), stateChip(mailing), h("small", {}, started)),
			drawProgress(mailing),
			h("div", { className: "stack", role: "alert" }, drawProblem(mailing, blocked)),
			actions(drawToggle(mailing, blocked)));
	}

	/** @param {Counts} counts @param {Mailing} mailing */
	function drawChoices({ invitations, reminders, reminderRound }, mailing) {
		const shown = recipients;
		const paused = mailing.state === "MAILING_STATE_PAUSED";
		const suggestReminder = !paused && linked.remind && reminders > 0;
		const suggestInvitations = !paused && !suggestReminder && invitations > 0;
		return h("div", { hidden: isRunning(mailing) },
			h("ul", { className: "lines" },
				h("li", {},
					h("span", {}, invitations ? words.toInvite({ n: invitations }) : words.noneToInvite),
					button(words.invite, { className: suggestInvitations ? "act" : "", action, run: () => start(0, shown) })),
				h("li", {},
					h("span", {}, reminders ? words.toRemind({ n: reminders }) : words.noneToRemind),
					button(words.remind, { className: suggestReminder ? "act" : "", action, run: () => start(reminderRound, shown) }))),
			openWhenNeeded({ details: drawOptions(), needed: shown.resend || shown.retryRejected }));
	}

	const drawOptions = () => h("details", {},
		h("summary", {}, words.options),
		field({ label: words.resend, ...bind(recipients.resend, resend => choose({ resend })) }),
		field({ label: words.retry, ...bind(recipients.retryRejected, retryRejected => choose({ retryRejected })) }));

	/** @param {MailSetup} setup */
	function draw(setup) {
		const mailing = source.value;
		const counts = counted.value?.counts;
		const status = mailing && drawMailing(mailing, setup);
		if (!setup.server?.address || linked.announcement && !status) return undefined;
		return card(words.title,
			!linked.announcement && drawNotes(setup.problem),
			status,
			!linked.announcement && counts && [
				drawFailed(counts),
				counts.selected > 0 && !setup.problem && mailing && drawChoices(counts, mailing),
			],
			h("div", { className: "stack", role: "alert" }, errorCallout(action.error)));
	}

	return {
		draw,
		tick: () => counted.poll(),
		/** @param {MailSetup} setup */
		offersInvitations: setup => !!setup.server?.address && !linked.announcement && !!counted.value?.counts?.invitations,
		/** @param {URLSearchParams} query */
		open(query) {
			const selection = query.get("selection") ?? "";
			linked = { announcement: query.get("announcement") ?? "", hasSelection: !!selection, remind: query.has("remind") };
			action.dismiss();
			counted.clear();
			choose({ selection: parseSelection(selection) });
		},
	};
}
