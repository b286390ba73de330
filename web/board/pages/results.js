/** The Results page: the winners, the report, the audit, closing and finishing. #results?section=ID shows one card. */

import { h } from "../../lib/ui/draw.js";
import words from "../../words/board/console.js";
import { chip, pageHeader } from "../parts.js";
import { reportPanel } from "../report.js";
import { winnersPanel } from "../winners.js";
import { auditCard } from "./results/audit.js";
import { closingCard } from "./results/closing.js";
import { finishCard } from "./results/finish.js";
import { focusCard } from "./results/focus.js";
import { describeStage } from "./results/stage.js";

const source = "ResultService/GetLifecycle";
const sections = ["close", "report", "audit", "finish"];
/** The winners are reloaded once in this many rounds of polling. */
const reloadRounds = 6;

/** @param {import("../router.js").Board} board @returns {import("../router.js").Page} */
export function page(board) {
	const { store, may } = board;
	const winners = may("support", "audit") ? winnersPanel(board) : undefined;
	/** @type {import("../store.js").Source[]} */
	const needs = [source];
	if (may("audit")) needs.push("ResultService/GetAudit");
	if (may("direct")) needs.push("AttendeeMailService/GetAttendeeMail");

	/** The cards are in the order of the work. */
	function draw() {
		const life = store.get(source);
		return h("div", { id: "results" },
			pageHeader(words.pages.results, life && chip(describeStage(life, store.now()))),
			h("div", { className: "stack" },
				winners?.draw(),
				h("div", { className: "pairs" },
					may("direct") && closingCard(board),
					may("audit", "direct") && reportPanel(board),
					may("audit") && auditCard(board),
					may("direct") && finishCard(board))));
	}

	return {
		draw,
		needs,
		async open(query, left) {
			const section = sections.find(id => id === query.get("section"));
			await Promise.all([winners?.refresh(), section && store.refresh(needs)]); // their content moves the card
			if (section && !left.aborted) focusCard(section);
		},
		update: winners?.update,
		tick: round => round % reloadRounds === 0 && winners?.poll(),
	};
}
