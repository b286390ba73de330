/** The card that starts an audit on the server and explains its verdict. */

import { button } from "../../../lib/ui/action.js";
import { h, withProps } from "../../../lib/ui/draw.js";
import resultsWords from "../../../words/board/results.js";
import { formatTime } from "../../dates.js";
import { actions, callout, card, count, more, progress, technical } from "../../parts.js";

/** @import { Audit, AuditFinding } from "../../../lib/messages.js" */
/** @typedef {NonNullable<Audit["result"]>} Result */

const words = resultsWords.audit;
const tones = { clean: "info", suspect: "warning", broken: "error" };

/** @param {AuditFinding} finding */
const describeFinding = ({ seq, kind, expected, found }) => `Record ${seq}, ${kind}: expected ${expected}. Found ${found}.`;

/** @param {Result} result @param {string} startedMs */
function drawVerdict(result, startedMs) {
	const verdict = result.verdict === "clean" || result.verdict === "suspect" ? result.verdict : "broken";
	const [title, meaning] = words.verdicts[verdict];
	return h("div", { className: `callout callout-${tones[verdict]} verdict-${verdict}` },
		h("h3", {}, title),
		h("p", {}, meaning),
		Object.entries(words.kinds).map(([kind, text]) => result.findings.some(one => one.kind === kind) && h("p", {}, text)),
		h("p", { className: "quiet" }, words.upTo({ time: formatTime(startedMs, "long") })));
}

/** @param {string} label @param {number | string} n */
const drawFigure = (label, n) => [h("dt", {}, label), h("dd", {}, count(n))];

/** @param {Result} result */
const drawFigures = ({ facts, friendships, medals, rulesAdopted, rarityChangeCount }) => h("dl", { className: "details" },
	drawFigure(words.records, facts),
	drawFigure(words.friendships, friendships),
	drawFigure(words.medals, medals),
	drawFigure(words.ruleChanges, Math.max(0, Number(rulesAdopted) - 1)),
	Number(rarityChangeCount) > 0 && drawFigure(words.rarity, rarityChangeCount));

/** @param {Result} result */
function drawFindings({ findings, findingCount, rarityChanges = [], rarityChangeCount }) {
	const lines = [];
	if (findings.length > 0) lines.push(words.findings({ shown: findings.length, all: Number(findingCount) }), ...findings.map(describeFinding));
	if (rarityChanges.length > 0) lines.push(words.rarityChanges({ shown: rarityChanges.length, all: Number(rarityChangeCount) }), ...rarityChanges);
	return lines.length > 0 && technical(...lines);
}

/** @param {Audit} audit */
function drawOutcome({ state, result, failure, startedMs }) {
	if (state === "AUDIT_STATE_INTERRUPTED") return callout("warning", h("p", {}, words.interrupted));
	if (state === "AUDIT_STATE_FAILED") return callout("error", h("p", {}, words.failed), technical(failure));
	return result && [drawVerdict(result, startedMs), drawFigures(result), drawFindings(result)];
}

/** @param {import("../../router.js").Board} board */
export function auditCard({ api, store }) {
	const audit = store.resource("ResultService/GetAudit");
	const { state = "AUDIT_STATE_UNSPECIFIED", checked, total } = audit.value ?? {};
	const running = state === "AUDIT_STATE_RUNNING";
	const label = state === "AUDIT_STATE_UNSPECIFIED" || running ? words.start : words.again;

	async function start() {
		if (!running) await audit.save(() => api.call("ResultService/StartAudit"));
	}

	const content = [
		h("p", {}, words.about),
		h("div", { className: "stack", ariaLive: "polite" }, audit.value && drawOutcome(audit.value)),
		progress(running ? words.running : "", Number(total) ? Number(checked) / Number(total) : undefined),
		actions(button(label, { subject: state, run: start, ...running && { ariaDisabled: "true" } })),
		more(words.more, h("p", {}, words.limits)),
	];
	return withProps(card(words.title, content), { id: "audit" });
}
