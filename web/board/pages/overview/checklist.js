/** The steps that fit the event's stage, and which of them is next. */

import words from "../../../words/board/overview.js";
import { formatDay, formatTime } from "../../dates.js";
import { pageURL } from "../../parts.js";
import { isJoinable, uploadsEnd } from "../results/stage.js";
import { eventSize, isOutgrown } from "../trading/editions.js";

/**
 * @typedef {import("../../../lib/messages.js").TradingSetup} TradingSetup
 * @typedef {import("../../../lib/messages.js").Overview & { trading?: TradingSetup }} Overview
 * @typedef {import("../../../lib/messages.js").Lifecycle} Lifecycle
 *
 * @typedef {object} Step
 * @property {keyof typeof words.steps} id
 * @property {string} href
 * @property {boolean} [done]
 * @property {"optional" | "later"} [need] an optional step is next only if no other is due, and a later one never is
 * @property {string} [text] in place of the usual one
 * @property {string} [hint]
 */

/** A reminder is due this long after the last message. */
const remindAfterMs = 2 * 24 * 3_600_000;

/** @param {Overview} o @param {number} now @returns {Step[]} */
function mailSteps({ unsent, remindable, mailed, mailConfigured, mailing, lastMailedMs }, now) {
	if (!unsent && !mailed) return [];
	/** @type {Step[]} */
	const steps = [
		{ id: "server", href: pageURL("mail"), done: mailConfigured || !unsent && !remindable },
		{ id: "send", href: pageURL("mail"), done: !unsent, ...unsent ? { text: (mailing ? words.sending : words.unsent)({ n: unsent }) } : {}, ...mailing && { need: "later" } },
	];
	if (!remindable || mailing) return steps;
	return [...steps, { id: "remind", href: pageURL("mail", { remind: "1" }), text: words.notJoined({ n: remindable }), ...now - Number(lastMailedMs) < remindAfterMs && { need: "later" } }];
}

/** The step is due while the number of rare pins rests on a guess. @param {TradingSetup | undefined} setup @returns {Step} */
function tradingStep(setup) {
	const step = /** @type {const} */ ({ id: "trading", href: pageURL("trading") });
	if (!setup?.adopted) return { ...step, need: "later" };
	if (!setup.editions?.on) return { ...step, done: true, text: words.tradingOff };
	const n = eventSize(setup);
	const done = setup.limitsFixed || (setup.editions.paced ? setup.saved || setup.guests >= n : setup.guests <= n);
	return { ...step, done: done && !isOutgrown(setup), hint: words.rareFor({ n }) };
}

/** @param {Overview} o @param {Lifecycle} life @param {number} now @returns {Step[]} */
function before(o, life, now) {
	const begun = o.invited > 0 || o.poster;
	/** @type {Step[]} */
	const joining = begun ? [{ id: o.invited ? "list" : "poster", href: "", done: true }]
		: [{ id: "list", href: pageURL("guests", { import: "1" }) }, { id: "poster", href: pageURL("poster"), text: words.orPoster, need: "later" }];
	/** @type {Step[]} */
	const print = o.invited ? [{ id: "print", href: pageURL("print"), need: "optional" }] : o.poster ? [{ id: "hang", href: pageURL("poster"), need: "optional" }] : [];
	return [
		{ id: "dates", href: pageURL("rules"), done: Number(life.closesMs) > 0 },
		{ id: "look", href: pageURL("look"), done: o.hasLook, ...begun && { need: "later" } },
		{ id: "privacy", href: pageURL("look", { section: "links" }), done: o.hasPrivacyNotice, ...begun && { need: "later" } },
		...joining, tradingStep(o.trading), ...mailSteps(o, now), ...print,
		{ id: "desk", href: pageURL("staff"), done: o.desks > 0 },
		{ id: "spare", href: pageURL("staff"), done: o.organisers > 1, hint: words.whySpare },
	];
}

/** @param {Overview} o @param {Lifecycle} life @param {number} now @returns {Step[]} */
const during = (o, life, now) => [
	...before(o, life, now).filter(({ id, done, need }) => !done && (!need || id === "privacy")),
	{ id: "wall", href: `/wall${location.search}`, need: "optional" },
	{ id: "announce", href: pageURL("announcements"), need: "optional" },
	{ id: "help", href: pageURL("desk"), need: "optional" },
	{ id: "leaders", href: pageURL("results"), need: "optional" },
];

/** @param {Overview} o @param {Lifecycle} life @param {number} now @returns {Step[]} */
function after(o, life, now) {
	const section = (/** @type {string} */ name) => pageURL("results", { section: name }), closes = Number(life.closesMs);
	const finished = life.stage === "STAGE_FINISHED", begun = Number(life.finishedMs) > 0, early = !begun && now < Number(life.finishAdvisedMs);
	/** @type {Step[]} */
	const announcements = begun ? [] : [{
		id: "winners", href: pageURL("results"), need: "later", hint: life.stage === "STAGE_UPLOADING" ? words.mayChange({ time: formatTime(uploadsEnd(life), "long") }) : undefined,
	}, { id: "contacts", href: pageURL("announcements", { ready: "contacts" }), need: "later" }];
	return [
		...announcements,
		{ id: "report", href: section("report"), done: Number(life.reportMs) >= closes, ...begun && { need: "optional" } },
		{ id: "audit", href: section("audit"), done: Number(o.auditMs) >= closes, ...begun && { need: "optional" } },
		{ id: "finish", href: section("finish"), done: finished, ...early && { need: "later", hint: words.finishOn({ day: formatDay(life.finishAdvisedMs) }) } },
	];
}

/** An event that is open still gets the set-up's steps until two people have met. @param {Overview} o @param {Lifecycle} life */
function stageOf(o, life) {
	if (life.stage === "STAGE_NOT_OPEN") return { title: words.before, list: before };
	if (!isJoinable(life)) return { title: words.after, list: after };
	return o.met === 0 ? { title: words.getReady, list: before } : { title: words.during, list: during };
}

/**
 * @param {Overview} o @param {Lifecycle} life @param {number} now @param {import("../../board.js").May} may
 * @returns {{ title: string, steps: import("./lines.js").Line[] }}
 */
export function checklist(o, life, now, may) {
	const { title, list } = stageOf(o, life);
	const steps = list(o, life, now).filter(({ id }) => id !== "audit" || may("audit"));
	const open = steps.filter(({ done }) => !done);
	const next = open.find(({ need }) => !need) ?? open.find(({ need }) => need === "optional");
	return {
		title,
		steps: steps.map(step => {
			const { id, done, href } = step, [text, action] = words.steps[id], state = done ? "done" : step === next ? "next" : "todo";
			return { id, state, stateLabel: words.states[state], text: step.text ?? text, ...!done && { hint: step.hint, link: { label: action, href } } };
		}),
	};
}
