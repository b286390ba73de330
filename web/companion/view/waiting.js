/** The parts that show a waiting person: their name, their state, the place for their pin and the actions on the request. */

import { confirmDanger } from "../../lib/ui/dialog.js";
import { h } from "../../lib/ui/draw.js";
import badgeWords from "../../words/badge.js";
import companionWords from "../../words/companion.js";
import waitingWords from "../../words/waiting.js";
import { goTo } from "../back.js";
import { dismiss, noteAbout, sendAgain } from "../model/waiting.js";
import { badgeName } from "./badges.js";
import { report, reportLabel } from "./complaint.js";
import { untilClosingMs, whyNoTaps } from "./schedule.js";
import { dateTime } from "./screen.js";

/**
 * @import { Received } from "../model/taps.js"
 * @import { Visit } from "../model/visit.js"
 * @import { Request, Waiting } from "../model/waiting.js"
 * @typedef {import("../../lib/ui/action.js").ButtonOptions & { label: string }} Choice a button's label and options
 */

const words = { ...companionWords, ...badgeWords };
const texts = waitingWords.awaited;

/** @param {Visit} visit */
const isOver = visit => visit.finished || untilClosingMs(visit) <= 0;
/** Whether someone may have accepted since the page last heard from the gateway. @param {Visit} visit */
const mayBeOutdated = visit => visit.finished || !visit.app.online;

/** @param {Waiting} person */
export function waitingName({ card, requests: [request] }) {
	if (card.name) return card.name;
	return request && "badge" in request ? badgeName(request.badge) : words.someone;
}

/** The state in a word or two. @param {Visit} visit @param {Waiting} person */
export function waitingLabel(visit, { state }) {
	const { labels } = texts;
	if (state === "note") return labels.note;
	if (isOver(visit)) return mayBeOutdated(visit) ? labels.scanned : labels.closed;
	if (["sent", "unsent", "saved"].includes(state)) return labels.open;
	return state === "expired" ? labels.expired : labels.ended;
}

/** The state in a sentence. It is the same if the other person has blocked the wearer. @param {Visit} visit @param {Waiting} person */
export function waitingStatus(visit, { state }) {
	if (state === "note" || !isOver(visit)) return texts.states[state];
	if (!mayBeOutdated(visit)) return texts.states.closed;
	const { updatedMs } = visit.store;
	return updatedMs ? texts.noAnswerBy({ date: dateTime(updatedMs) }) : texts.unconfirmed;
}

/** The place of a pin that has not arrived, with the person's initial. @param {Waiting} person */
export function emptyPin({ card }) {
	const initial = card.name.match(/[\p{L}\p{N}]\p{M}*/u)?.[0] ?? "?";
	return h("i", { className: "empty-pin", ariaHidden: "true" }, h("span", {}, initial));
}

/** Blocks the other person of a request, after a confirmation. @param {Visit} visit @param {Request | Received} request */
export async function askToBlock({ taps }, request) {
	const question = { title: words.blockAsk, lines: [words.blockMeans], confirm: words.block, cancel: words.no };
	if (await confirmDanger(question)) await taps?.block(request);
}

/** Removes a person. It asks first if that deletes a note. @param {Visit} visit @param {Waiting} person */
async function askToDismiss(visit, person) {
	const question = { title: texts.dismissAsk, lines: [texts.dismissMeans], confirm: texts.dismiss, cancel: words.no };
	if (!noteAbout(visit, person).trim() || await confirmDanger(question)) await dismiss(visit, person);
}

/** @param {Visit} visit @param {Waiting} person @returns {Choice[]} */
export function waitingChoices(visit, person) {
	if (visit.finished) return [];
	const { taps } = visit;
	const { id: subject, state, wearer, card: { name, organisation }, requests: [request] } = person;
	const pin = request && "pin" in request ? request.pin : undefined;
	const canAsk = taps && !whyNoTaps(visit);
	/** @type {Choice[]} */
	const choices = [];
	if (canAsk && ["saved", "expired", "former"].includes(state)) {
		choices.push({ key: "again", label: texts.sendAgain, className: "act", subject, run: () => sendAgain(visit, person) });
	}
	if (canAsk && state === "blank" && "badge" in request) {
		choices.push({ key: "open", label: words.badge.open, run: () => goTo(`#badge=${request.badge}`) });
	}
	choices.push({ key: "dismiss", label: texts.dismiss, subject, run: () => askToDismiss(visit, person) });
	if (taps && (pin || request?.wearer)) {
		choices.push({ key: "block", label: words.block, className: "danger", subject, run: () => askToBlock(visit, request) });
	}
	if (pin || wearer) {
		const blocked = () => request && taps?.remove(request);
		const run = () => report(visit, { wearer: wearer || undefined, pin, card: { name, organisation } }, { blocked });
		choices.push({ key: "report", label: reportLabel, className: "danger report", run });
	}
	return choices;
}
