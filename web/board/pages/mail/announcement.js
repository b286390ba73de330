/** Chooses who gets an announcement by mail, and shows its preview. The card for sending shows the progress. */

import { Refused } from "../../../lib/api.js";
import { Action, button } from "../../../lib/ui/action.js";
import { focusIfLost, h } from "../../../lib/ui/draw.js";
import { bind } from "../../../lib/ui/edits.js";
import { Resource } from "../../../lib/ui/resource.js";
import mailWords from "../../../words/board/mail.js";
import { field } from "../../field.js";
import { actions, callout } from "../../parts.js";
import { confirmPlan, replacesPaused } from "./confirm.js";
import { foldedCard } from "../../folded.js";
import { errorCallout, mailCallout, mailCallouts } from "./notices.js";
import { drawAnnouncement } from "./preview.js";
import { parseSelection } from "./selection.js";

/**
 * @import { MailingPlan, MailSetup, Notice } from "../../../lib/messages.js"
 * @typedef {{ announcement: string, selection?: import("./selection.js").Selection, retryRejected: boolean }} Request
 */

const words = mailWords.announcement;
/** A plan reads the whole guest list, so it is repeated only once in this many rounds of polling. */
const planRounds = 5;
const joined = JSON.stringify({ states: ["GUEST_STATE_JOINED"] });
const notJoined = JSON.stringify({ states: ["READY", "NO_LINK", "WITHHELD", "DOUBTFUL", "UNCONFIRMED"].map(state => `GUEST_STATE_${state}`) });

/** @param {MailingPlan | undefined} plan @param {string} code */
const hasNotice = (plan, code) => !!plan?.notices.some(notice => notice.code === code);

/** @param {import("../../router.js").Board} board */
export function announcementCard({ api, store }) {
	const mailing = store.resource("MailService/GetMailing");
	const planned = new Resource((/** @type {{ request: Request }} */ { request }, signal) => dryRun(request, signal), { keepPrevious: true });
	const starting = new Action();
	/** The announcement, and the selection as JSON, that the address names. */
	let linked = { id: "", audience: "" };
	let chosen = linked;
	let retryRejected = false;

	const announcements = () => store.get("OrganiserService/ListAnnouncements")?.announcements ?? [];
	const chosenRequest = () => ({ announcement: chosen.id, selection: parseSelection(chosen.audience), retryRejected });
	const isUnfolded = () => !!chosen.id && !!document.querySelector("#mail-announcement[open]");
	const isRunning = () => mailing.value?.state === "MAILING_STATE_RUNNING";

	/** @param {Request} request @param {AbortSignal} [signal] */
	const dryRun = (request, signal) => api.call("OrganiserService/MailAnnouncement", { ...request, dryRun: true }, signal);

	/** Chooses an announcement if necessary, and loads the plan if anything that it depends on has changed. */
	function update() {
		const all = announcements();
		if (!linked.id && !all.some(({ id }) => id === chosen.id)) {
			const usual = all.find(({ pending }) => !pending) ?? all[0];
			chosen = { ...chosen, id: usual?.id ?? "" };
			planned.clear();
		}
		const key = { request: chosenRequest(), state: mailing.value?.state, startedMs: mailing.value?.startedMs, all };
		if (isUnfolded() && !planned.hasKey(key)) void planned.open(key);
	}

	/** @param {Partial<typeof chosen>} change */
	function choose(change) {
		chosen = { ...chosen, ...change };
		planned.clear();
		starting.dismiss();
		update();
	}

	/** @param {boolean} checked */
	function setRetry(checked) {
		retryRejected = checked;
		update();
	}

	/** @param {Request} request */
	async function start(request) {
		if (!await confirmPlan(await dryRun(request), "announcement", replacesPaused(mailing.value))) return;
		await mailing.save(() => api.call("OrganiserService/MailAnnouncement", request));
		focusIfLost("main");
	}

	/** The labels of the selections, by their JSON. */
	function audiences() {
		/** @type {Map<string, string>} */
		const usual = new Map([["", words.everyone], [joined, words.joined], [notJoined, words.notJoined]]);
		for (const { name } of store.get("GuestService/ListGuestLists")?.lists ?? []) {
			usual.set(JSON.stringify({ list: name }), words.list({ name }));
		}
		return usual.has(linked.audience) ? usual : new Map([[linked.audience, words.selected], ...usual]);
	}

	function drawChoices() {
		const texts = new Map(announcements().map(({ id, text }) => [id, text.replace(/\s+/g, " ")]));
		const hasOthers = announcements().some(({ id }) => id !== chosen.id);
		return [
			hasOthers && field({ label: words.which, options: texts, dir: "auto", ...bind(chosen.id, id => choose({ id })) }),
			field({ label: words.to, hint: words.toHint, options: audiences(), ...bind(chosen.audience, audience => choose({ audience })) }),
		];
	}

	/** @param {number} n the number of recipients */
	function statusText(n) {
		if (isRunning()) return words.busy;
		return n ? words.waiting({ n }) : words.noneWaiting;
	}

	/** @param {Notice[]} notices @param {Notice | undefined} blocked */
	function drawNotes(notices, blocked) {
		const { error } = planned;
		const refused = error instanceof Refused && error.code === "invalid_argument" && error.metadata.field !== "announcement";
		if (refused || !parseSelection(chosen.audience)) return callout("error", h("p", {}, mailWords.sending.badSelection));
		return [
			errorCallout(error),
			blocked && mailCallout("error", blocked),
			mailCallouts("info", notices.filter(({ code }) => code !== blocked?.code)),
		];
	}

	/** @param {MailSetup} setup */
	function drawContent({ problem, announcementProblem: blocked }) {
		const plan = planned.error ? undefined : planned.value;
		const request = chosenRequest();
		const n = plan?.mailing?.remaining ?? 0;
		const canSend = n > 0 && request.selection && !isRunning() && !blocked && !hasNotice(plan, "announcement_pending");
		const canRetry = retryRejected || hasNotice(plan, "announcement_rejected");
		const className = linked.id || problem ? "act" : "";
		return h("div", { className: "mail-editing" },
			h("div", { className: "stack" },
				drawChoices(),
				h("p", { role: "status" }, plan && request.selection && statusText(n)),
				actions(canSend && button(words.send, { className, subject: request.announcement, action: starting, run: () => start(request) })),
				h("div", { className: "stack", role: "alert" }, errorCallout(starting.error)),
				h("div", { className: "stack" }, drawNotes(plan?.notices ?? [], blocked)),
				canRetry && field({ label: mailWords.sending.retry, ...bind(retryRejected, setRetry) })),
			h("div", {}, plan?.preview && drawAnnouncement(plan.preview, plan.mailing?.options?.message?.language ?? "en")));
	}

	return {
		update,
		/** @param {MailSetup} setup */
		draw: setup => chosen.id && setup.server?.address && foldedCard({
			id: "mail-announcement",
			title: words.title,
			content: drawContent(setup),
			needed: !!linked.id || !!linked.audience || setup.problem?.code === "event_closed",
			ontoggle: update,
		}),
		/** @param {URLSearchParams} query */
		open(query) {
			linked = { id: query.get("announcement") ?? "", audience: query.get("selection") ?? "" };
			choose(linked);
		},
		/** @param {number} round */
		tick: round => round % planRounds === 0 && isUnfolded() && planned.key && planned.poll(),
	};
}
