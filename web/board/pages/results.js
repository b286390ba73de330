/** The Results page: the winners, the report, the audit, closing and finishing. #results?section=ID shows one card. */

import { make } from "../../lib/dom.js";
import words from "../../words/board/console.js";
import { chip, openPerson, pageHeader } from "../parts.js";
import { reportPanel } from "../report.js";
import { winnersPanel } from "../winners.js";
import { auditCard } from "./results/audit.js";
import { closingCard } from "./results/closing.js";
import { finishCard } from "./results/finish.js";
import { focusCard } from "./results/focus.js";
import { describeStage } from "./results/stage.js";

const source = "ResultService/GetLifecycle";
/** The winners are reloaded once in this many rounds of polling. */
const reloadRounds = 6;

/** @param {import("../router.js").Board} board @returns {import("../router.js").Page} */
export function page(board) {
	const { api, store, may } = board;
	const winners = may("support", "audit") ? winnersPanel({ call: api.desk, may, store, openPerson }) : undefined;
	/** In the order of the work. @type {{ element: HTMLElement, render?: () => void }[]} */
	const cards = [
		...may("direct") ? [closingCard(board)] : [], ...may("audit", "direct") ? [{ element: reportPanel(board) }] : [],
		...may("audit") ? [auditCard(board)] : [], ...may("direct") ? [finishCard(board)] : [],
	];
	const sections = cards.map(({ element }) => element);
	const stage = Object.assign(chip(""), { hidden: true });
	/** @type {import("../store.js").Source[]} */
	const needs = [source];
	if (may("audit")) needs.push("ResultService/GetAudit");
	if (may("direct")) needs.push("AttendeeMailService/GetAttendeeMail");
	return {
		element: make("div", { id: "results" }, pageHeader(words.pages.results, stage),
			make("div", { className: "stack" }, winners?.element, make("div", { className: "pairs" }, ...sections))),
		needs,
		render() {
			const life = store.get(source);
			for (const { render } of cards) render?.();
			winners?.showFinished(life?.stage === "STAGE_FINISHED");
			if (life) [stage.textContent, stage.hidden] = [describeStage(life, store.now()), false];
		},
		async open(query) {
			const section = sections.find(({ id }) => id === query.get("section"));
			await Promise.all([winners?.refresh(), section && store.refresh(needs)]); // their content moves the card
			if (section) focusCard(section);
		},
		tick: round => round % reloadRounds === 0 && winners?.refresh(),
	};
}
