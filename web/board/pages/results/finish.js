/** The card that finishes the event, which destroys its personal data. */

import { Refused } from "../../../lib/api.js";
import { ask, button, fill, make } from "../../../lib/dom.js";
import attendeeMailWords from "../../../words/board/attendee-mail.js";
import consoleWords from "../../../words/board/console.js";
import resultsWords from "../../../words/board/results.js";
import { formatDay, formatTime } from "../../dates.js";
import { field } from "../../field.js";
import { actions, callout, card, more, progress, staffLabel } from "../../parts.js";
import { focusCard } from "./focus.js";
import { isJoinable, uploadsEnd } from "./stage.js";

/** @typedef {import("../../../lib/messages.js").Lifecycle} Lifecycle */

const words = resultsWords.finish, { cancel } = consoleWords, { unsent } = attendeeMailWords;
const source = "ResultService/GetLifecycle", mail = "AttendeeMailService/GetAttendeeMail";

/** @param {string} title @param {string[]} items */
const list = (title, items) => make("div", {}, make("h3", {}, title), make("ul", { className: "bullets" }, ...items.map(item => make("li", {}, item))));

/**
 * Asks the operator to type a word. Case, spaces and quotes do not matter.
 * @param {Lifecycle} life @param {number} now @param {number} waiting the number of attendees whose contacts mail is unsent
 */
async function confirm({ finishAdvisedMs, reportMs, closesMs, stage }, now, waiting) {
	const input = make("input", { autocomplete: "off", autocapitalize: "none", spellcheck: false }), typed = field(words.type, input);
	const check = () => input.setCustomValidity(input.value.normalize("NFKC").toLowerCase().replace(/\P{L}/gu, "") === words.word ? "" : words.mistyped);
	input.addEventListener("input", check);
	input.addEventListener("invalid", event => {
		event.preventDefault();
		typed.setError(words.mistyped);
		typed.focus();
	});
	check();
	const cautions = stage !== "STAGE_CLOSED" ? []
		: [waiting > 0 && unsent({ n: waiting }), now < Number(finishAdvisedMs) && words.early({ day: formatDay(finishAdvisedMs) }), Number(reportMs) < Number(closesMs) && words.noReport].filter(Boolean);
	const answer = ask(words.confirm, [words.summary], { yes: words.yes }, cancel,
		...cautions.length ? [callout("warning", ...cautions.map(text => make("p", {}, text)))] : [], typed.element);
	document.querySelector("body > dialog:last-of-type .act")?.classList.add("danger");
	return await answer === "yes";
}

/** @param {Lifecycle} life @param {number} now @returns {["" | "info" | "error", string[]]} the tone of a callout, if any, and the paragraphs */
function describe(life, now) {
	const { stage, finishAdvisedMs, finishedMs, finishedBy, mayFinish } = life;
	if (stage === "STAGE_FINISHED") {
		const finished = words.finished({ time: formatTime(finishedMs, "long"), by: finishedBy });
		return life.keyCopySurvives ? ["error", [words.keyCopy, finished, words.copies]] : ["info", [finished, words.copies]];
	}
	if (stage === "STAGE_FINISH_INTERRUPTED") return ["error", [words.interrupted]];
	if (stage === "STAGE_FINISHING") return ["", []];
	if (isJoinable(life)) return ["", [words.about, words.adviceUndated]];
	const when = mayFinish ? [] : [stage === "STAGE_CLOSED" ? words.soon : words.possible({ time: formatTime(uploadsEnd(life), "long") })];
	return ["", [words.about, ...now < Number(finishAdvisedMs) ? [words.advice({ day: formatDay(finishAdvisedMs) })] : [], words.first, ...when]];
}

/** @param {import("../../router.js").Board} board */
export function finishCard({ api, store }) {
	const text = make("div", { className: "stack", ariaLive: "polite" }), effects = make("div", { className: "stack" }), working = progress();
	let calling = false;

	async function finish() {
		await store.refresh([mail]);
		const life = store.get(source);
		if (!life || !await confirm(life, store.now(), store.get(mail)?.contactsWaiting ?? 0)) return;
		calling = true;
		render();
		focusCard(element);
		const error = await api.call("OperatorService/FinishGames").then(() => undefined, error => error);
		await store.refresh([source]);
		calling = false;
		render();
		if (!error || Number(store.get(source)?.finishedMs)) return; // the gateway continues after a timeout, and the card shows the outcome
		throw error instanceof Refused && error.reason === "CLOSED" ? new Error(words.refused) : error;
	}

	function render() {
		const life = store.get(source);
		if (!life) return;
		const [tone, lines] = describe({ ...life, finishedBy: staffLabel(store, life.finishedBy) }, store.now()), finished = life.stage === "STAGE_FINISHED", running = !finished && (calling || life.stage === "STAGE_FINISHING");
		const paragraphs = () => lines.map(line => make("p", {}, line));
		fill(text, lines, () => tone ? [callout(tone, ...paragraphs())] : paragraphs());
		fill(effects, finished, () => [list(finished ? words.destroyed : words.destroys, words.destroyedItems), list(finished ? words.kept : words.keeps, words.keptItems)]);
		working.show(running ? `${words.steps[life.finishSteps] ?? ""} ${words.mayLeave}` : "");
		controls.hidden = finished || running || !life.mayFinish;
	}

	const controls = Object.assign(actions(button(words.action, finish, { className: "danger" })), { hidden: true });
	const element = Object.assign(card(words.title, text, working.element, controls, more(words.more, effects)), { id: "finish" });
	return { element, render };
}
