/** The card that finishes the event, which destroys its personal data. */

import { Refused } from "../../../lib/api.js";
import { button, withAction } from "../../../lib/ui/action.js";
import { confirmDanger } from "../../../lib/ui/dialog.js";
import { h, withProps } from "../../../lib/ui/draw.js";
import { bind } from "../../../lib/ui/edits.js";
import attendeeMailWords from "../../../words/board/attendee-mail.js";
import consoleWords from "../../../words/board/console.js";
import resultsWords from "../../../words/board/results.js";
import { formatDay, formatTime } from "../../dates.js";
import { operatorLabel } from "../../desk/names.js";
import { field } from "../../field.js";
import { actions, callout, card, more, progress } from "../../parts.js";
import { focusCard } from "./focus.js";
import { clockJumped } from "../overview/clock.js";
import { isJoinable, uploadsEnd } from "./stage.js";

/** @import { Lifecycle } from "../../../lib/messages.js" */
/** @import { Board } from "../../router.js" */

const words = resultsWords.finish;
const source = "ResultService/GetLifecycle";
const mail = "AttendeeMailService/GetAttendeeMail";

/** @param {(string | false)[]} lines */
const paragraphs = lines => lines.map(line => line && h("p", {}, line));

/** Reasons not to finish yet. @param {Board["store"]} store */
function cautionsOf(store) {
	const life = store.get(source);
	if (life?.stage !== "STAGE_CLOSED") return [];
	const unsent = store.get(mail)?.contactsWaiting ?? 0;
	return [
		clockJumped(store) && words.clockJumped,
		unsent > 0 && attendeeMailWords.unsent({ n: unsent }),
		store.now() < Number(life.finishAdvisedMs) && words.early({ day: formatDay(life.finishAdvisedMs) }),
		Number(life.reportMs) < Number(life.closesMs) && words.noReport,
	];
}

/** Case, spaces and quotes do not matter. @param {string} typed */
const isTheWord = typed => typed.normalize("NFKC").toLowerCase().replace(/\P{L}/gu, "") === words.word;

/** Asks the operator to type a word. @param {(string | false)[]} cautions */
function confirm(cautions) {
	let typed = "";
	let error = "";

	/** @param {string} text */
	function type(text) {
		typed = text;
		error = "";
	}

	/** @param {Event & { target: HTMLInputElement }} event */
	function oninvalid(event) {
		event.preventDefault();
		error = words.mistyped;
		event.target.focus();
	}

	const content = () => [
		cautions.some(Boolean) && callout("warning", paragraphs(cautions)),
		field({
			label: words.type, error, autocomplete: "off", autocapitalize: "none", spellcheck: false, ...bind(typed, type), oninvalid,
			ondraw: input => input.setCustomValidity(isTheWord(typed) ? "" : words.mistyped),
		}),
	];
	return confirmDanger({ title: words.confirm, lines: [words.summary], content, confirm: words.yes, cancel: consoleWords.cancel });
}

/** @param {Board} board */
async function finish({ api, store }) {
	const life = store.resource(source);
	focusCard("finish");
	try {
		await life.save(() => api.call("OperatorService/FinishGames"));
	} catch (error) {
		await life.refresh();
		if (Number(life.value?.finishedMs)) return; // the gateway continues after a timeout, and the card shows the outcome
		throw error instanceof Refused && error.reason === "CLOSED" ? new Error(words.refused) : error;
	}
}

/** @param {Lifecycle} life @param {Board} board */
function drawStage(life, board) {
	const { stage, finishAdvisedMs, finishedMs, finishedBy, mayFinish, keyCopySurvives } = life;
	if (stage === "STAGE_FINISHED") {
		const finished = words.finished({ time: formatTime(finishedMs, "long"), by: operatorLabel(board, finishedBy) });
		return callout(keyCopySurvives ? "error" : "info", paragraphs([keyCopySurvives && words.keyCopy, finished, words.copies]));
	}
	if (stage === "STAGE_FINISH_INTERRUPTED") return callout("error", paragraphs([words.interrupted]));
	if (stage === "STAGE_FINISHING") return undefined;
	if (isJoinable(life)) return paragraphs([words.about, words.adviceUndated]);
	const advice = board.store.now() < Number(finishAdvisedMs) && words.advice({ day: formatDay(finishAdvisedMs) });
	const when = stage === "STAGE_CLOSED" ? words.soon : words.possible({ time: formatTime(uploadsEnd(life), "long") });
	return paragraphs([words.about, advice, words.first, !mayFinish && when]);
}

/** @param {string} title @param {string[]} items */
const drawList = (title, items) => h("div", {}, h("h3", {}, title), h("ul", { className: "bullets" }, items.map(item => h("li", {}, item))));

/** @param {Board} board */
export const finishCard = board => withAction(finishing => {
	const { store } = board;
	const life = store.get(source);
	const finished = life?.stage === "STAGE_FINISHED";
	const running = life && !finished && (finishing.busy || life.stage === "STAGE_FINISHING");

	async function confirmAndFinish() {
		await store.refresh([mail, "OverviewService/GetOverview"]);
		if (await confirm(cautionsOf(store))) await finishing.run(() => finish(board));
	}

	const content = [
		h("div", { className: "stack", ariaLive: "polite" }, life && drawStage(life, board)),
		progress(running ? `${words.steps[life.finishSteps] ?? ""} ${words.mayLeave}` : ""),
		life?.mayFinish && !finished && !running && actions(button(words.action, { className: "danger", run: confirmAndFinish })),
		more(words.more, h("div", { className: "stack" },
			drawList(finished ? words.destroyed : words.destroys, words.destroyedItems),
			drawList(finished ? words.kept : words.keeps, words.keptItems))),
	];
	return withProps(card(words.title, content), { id: "finish" });
});
