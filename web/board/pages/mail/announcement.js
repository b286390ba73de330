/** Chooses who gets an announcement by mail, and shows its preview. The card for sending shows the progress. */

import { Refused } from "../../../lib/api.js";
import { button, fill, make } from "../../../lib/dom.js";
import mailWords from "../../../words/board/mail.js";
import { field } from "../../field.js";
import { actions, callout } from "../../parts.js";
import { confirmPlan, replacesPaused } from "./confirm.js";
import { foldedCard } from "../../folded.js";
import { errorCallout, mailCallout } from "./notices.js";
import { drawAnnouncement } from "./preview.js";
import { parseSelection } from "./selection.js";

/** @typedef {import("../../../lib/messages.js").MailingPlan} MailingPlan */

const words = mailWords.announcement;
/** A plan reads the whole guest list, so it is repeated only once in this many rounds of polling. */
const planRounds = 5;
const joined = JSON.stringify({ states: ["GUEST_STATE_JOINED"] });
const notJoined = JSON.stringify({ states: ["READY", "NO_LINK", "WITHHELD", "DOUBTFUL", "UNCONFIRMED"].map(state => `GUEST_STATE_${state}`) });

/** Replaces a select's options. The choice stays if it still exists. @param {HTMLSelectElement} control @param {string[][]} options values and labels @param {string} chosen */
function setOptions(control, options, chosen) {
	fill(control, options, () => options.map(([value, text]) => make("option", { value }, text)));
	if (control.value !== chosen) control.value = chosen;
}

/** @param {import("../../router.js").Board} board */
export function announcementCard({ api, store }) {
	const mailing = () => store.get("MailService/GetMailing"), setup = () => store.get("MailService/GetMailSetup");
	const which = make("select", { dir: "auto", oninput: () => choose(which.value, audience) }), to = make("select", { oninput: () => choose(id, to.value) });
	const whichField = field(words.which, which), retry = field(mailWords.sending.retry, make("input", { type: "checkbox", oninput: render }));
	const status = make("p", { role: "status" }), notes = make("div", { className: "stack" }), failure = make("div", { className: "stack", role: "alert" });
	const send = button(words.send, start), sample = make("div");
	const fold = foldedCard(words.title, make("div", { className: "mail-editing" },
		make("div", { className: "stack" }, whichField.element, field(words.to, to, words.toHint).element, status, actions(send), failure, notes, retry.element), sample));
	/** The announcement and the selection, as JSON, that are chosen and that the address names. */
	let id = "", audience = "", linked = "", selected = "";
	/** @type {{ plan?: MailingPlan, error?: unknown }} */
	let result = {};
	let planned = "", turn = 0;

	const request = () => ({ announcement: id, selection: parseSelection(audience), retryRejected: retry.get() });

	/** @param {string} announcement @param {string} selection */
	function choose(announcement, selection) {
		[id, audience, result] = [announcement, selection, {}];
		failure.replaceChildren();
		render();
	}

	async function plan() {
		const mine = ++turn, outcome = await api.call("OrganiserService/MailAnnouncement", { ...request(), dryRun: true }).then(plan => ({ plan }), error => ({ error }));
		if (mine !== turn) return;
		result = outcome;
		render();
	}

	async function start() {
		failure.replaceChildren();
		try {
			const chosen = request(), latest = await api.call("OrganiserService/MailAnnouncement", { ...chosen, dryRun: true });
			if (!await confirmPlan(latest, "announcement", replacesPaused(mailing()))) return;
			await api.call("OrganiserService/MailAnnouncement", chosen);
			await store.refresh();
			document.querySelector("main")?.focus();
		} catch (error) {
			failure.replaceChildren(errorCallout(error));
		}
	}

	function renderChoices() {
		const all = store.get("OrganiserService/ListAnnouncements")?.announcements ?? [], lists = store.get("GuestService/ListGuestLists")?.lists ?? [];
		if (!linked && !all.some(one => one.id === id)) id = (all.find(one => !one.pending) ?? all[0])?.id ?? "";
		setOptions(which, all.map(one => [one.id, one.text.replace(/\s+/g, " ")]), id);
		whichField.element.hidden = all.every(one => one.id === id);
		const options = [["", words.everyone], [joined, words.joined], [notJoined, words.notJoined], ...lists.map(({ name }) => [JSON.stringify({ list: name }), words.list({ name })])];
		setOptions(to, selected && !options.some(([value]) => value === selected) ? [[selected, words.selected], ...options] : options, audience);
	}

	function renderPlan() {
		const { plan, error } = result, notices = plan?.notices ?? [], n = plan?.mailing?.remaining ?? 0, blocked = setup()?.announcementProblem;
		const running = mailing()?.state === "MAILING_STATE_RUNNING", valid = !!parseSelection(audience);
		const text = !plan || !valid ? "" : running ? words.busy : n ? words.waiting({ n }) : words.noneWaiting;
		if (status.textContent !== text) status.textContent = text;
		send.hidden = !n || !valid || running || !!blocked || notices.some(({ code }) => code === "announcement_pending");
		send.className = linked || setup()?.problem ? "act" : "";
		retry.element.hidden = !retry.get() && !notices.some(({ code }) => code === "announcement_rejected");
		const badSelection = !valid || error instanceof Refused && error.code === "invalid_argument" && error.metadata.field !== "announcement";
		fill(notes, [notices, String(error), badSelection, blocked], () => badSelection ? [callout("error", make("p", {}, mailWords.sending.badSelection))] : [
			...error ? [errorCallout(error)] : [], ...blocked ? [mailCallout("error", blocked)] : [],
			...notices.filter(({ code }) => code !== blocked?.code).map(notice => mailCallout("info", notice)),
		]);
		fill(sample, plan?.preview, () => plan?.preview ? drawAnnouncement(plan.preview, plan.mailing?.options?.message?.language ?? "en") : []);
	}

	function render() {
		renderChoices();
		fold.element.hidden = !id || !setup()?.server?.address;
		fold.openIf(!!linked || !!selected || setup()?.problem?.code === "event_closed");
		if (fold.element.hidden || !fold.element.open) return;
		const key = JSON.stringify([request(), mailing()?.state, mailing()?.startedMs, store.get("OrganiserService/ListAnnouncements")]);
		if (key !== planned) void plan();
		planned = key;
		renderPlan();
	}

	fold.element.addEventListener("toggle", render);
	return {
		element: fold.element, render,
		/** @param {URLSearchParams} query */
		open(query) {
			[linked, selected, planned] = [query.get("announcement") ?? "", query.get("selection") ?? "", ""];
			fold.reset();
			choose(linked, selected);
		},
		/** @param {number} round */
		tick: round => round % planRounds === 0 && fold.element.open && !fold.element.hidden && plan(),
	};
}
