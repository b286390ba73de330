/** The card that starts an audit on the server and explains its verdict. */

import { button, fill, make } from "../../../lib/dom.js";
import resultsWords from "../../../words/board/results.js";
import { formatTime, zoneVersion } from "../../dates.js";
import { actions, callout, card, count, more, progress, technical } from "../../parts.js";

const words = resultsWords.audit;
const source = "ResultService/GetAudit";

/** @param {import("../../../lib/messages.js").AuditFinding} finding */
const describeFinding = ({ seq, kind, expected, found }) => `Record ${seq}, ${kind}: expected ${expected}. Found ${found}.`;

/** @param {import("../../../lib/messages.js").Audit} audit @returns {Node[]} */
function outcome({ state, result, failure, startedMs }) {
	if (state === "AUDIT_STATE_INTERRUPTED") return [callout("warning", make("p", {}, words.interrupted))];
	if (state === "AUDIT_STATE_FAILED") return [callout("error", make("p", {}, words.failed), technical(failure))];
	if (!result) return [];
	const { facts, friendships, medals, rulesAdopted, findings, findingCount } = result;
	const verdict = result.verdict === "clean" || result.verdict === "suspect" ? result.verdict : "broken", [title, meaning] = words.verdicts[verdict];
	const box = callout(verdict === "broken" ? "error" : verdict === "suspect" ? "warning" : "info", make("h3", {}, title), make("p", {}, meaning),
		...Object.entries(words.kinds).map(([kind, text]) => findings.some(one => one.kind === kind) && make("p", {}, text)),
		make("p", { className: "quiet" }, words.upTo({ time: formatTime(startedMs, "long") })));
	box.classList.add(`verdict-${verdict}`);
	const figures = [[words.records, count(facts)], [words.friendships, count(friendships)], [words.medals, count(medals)],
		[words.ruleChanges, count(Math.max(0, Number(rulesAdopted) - 1))]];
	const details = technical(words.findings({ shown: findings.length, all: Number(findingCount) }), ...findings.map(describeFinding));
	return [box, make("dl", { className: "details" }, ...figures.flatMap(([label, value]) => [make("dt", {}, label), make("dd", {}, value)])), ...findings.length ? [details] : []];
}

/** @param {import("../../router.js").Board} board */
export function auditCard({ api, store }) {
	const working = progress(), result = make("div", { className: "stack", ariaLive: "polite" });
	const start = button(words.start, async () => {
		if (store.get(source)?.state !== "AUDIT_STATE_RUNNING") await api.call("ResultService/StartAudit");
		await store.refresh([source]);
	});
	return {
		element: Object.assign(card(words.title, make("p", {}, words.about), result, working.element, actions(start), more(words.more, make("p", {}, words.limits))), { id: "audit" }),
		render() {
			const audit = store.get(source);
			if (!audit) return;
			const { state, checked, total } = audit, running = state === "AUDIT_STATE_RUNNING", label = state === "AUDIT_STATE_UNSPECIFIED" || running ? words.start : words.again;
			working.show(running ? words.running : "", Number(total) ? Number(checked) / Number(total) : undefined);
			fill(result, [state, audit.startedMs, zoneVersion], () => outcome(audit));
			fill(start, label, () => [new Text(label)]);
			start.ariaDisabled = String(running);
		},
	};
}
