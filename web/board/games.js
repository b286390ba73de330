/** The event's live figures, from GetState. */

import { h, redraw } from "../lib/ui/draw.js";
import { locale } from "../lib/words.js";
import consoleWords from "../words/board/console.js";
import words from "../words/board/main.js";
import { standings } from "./health.js";
import { count, more } from "./parts.js";
import { hasSteps } from "./steps.js";

/** @import { Message } from "../lib/api.js" */
/** @typedef {{ value?: string, note?: string, chart?: import("../lib/ui/draw.js").Child }} Figure */

const minuteMs = 60_000;
const hourMinutes = 60;
const short = new Intl.NumberFormat(locale, { notation: "compact", maximumSignificantDigits: 4 });

/** @param {number} n @param {string} unit */
const withUnit = (n, unit) => n.toLocaleString(locale, { style: "unit", unit, unitDisplay: "long", maximumFractionDigits: 0 });

/** A duration in minutes, hours or days. @param {number} ms */
function formatDuration(ms) {
	const minutes = ms / minuteMs;
	if (minutes < 90) return withUnit(minutes, "minute");
	const hours = minutes / hourMinutes;
	return hours < 48 ? withUnit(hours, "hour") : withUnit(hours / 24, "day");
}

/** @param {string} name @param {Figure} [figure] */
function drawTile(name, { value, note, chart } = {}) {
	return h("div", {}, h("dt", {}, name), h("dd", {}, h("strong", {}, value), h("small", {}, note)), chart);
}

/** @param {number[]} values one for each minute of the last hour */
function drawCurve(values) {
	const highest = Math.max(...values, 1);
	const points = values.map((n, i) => `${i},${20 - 19 * n / highest}`).join(" ");
	return h("svg", { viewBox: `0 0 ${hourMinutes - 1} 20`, preserveAspectRatio: "none", ariaHidden: "true" }, h("polyline", { points }));
}

/** @param {Map<number, number>} halves by the start of their minute @param {number} now @returns {Figure} */
function tapsFigure(halves, now) {
	const elapsedMs = now % minuteMs;
	const halvesAt = (/** @type {number} */ minutesAgo) => halves.get(now - elapsedMs - minutesAgo * minuteMs) ?? 0;
	const lastMinute = halvesAt(0) + halvesAt(1) * (1 - elapsedMs / minuteMs);
	const lastHour = Array.from({ length: hourMinutes }, (_, i) => halvesAt(hourMinutes - 1 - i));
	return { value: count(Math.round(lastMinute / 2)), note: words.lastHour, chart: drawCurve(lastHour) };
}

/** @param {Message} outcomes @returns {Figure} */
const friendshipsFigure = ({ friendships, formed }) => ({ value: count(friendships), note: words.formed({ n: Number(formed) }) });

/** @param {Message} outcomes @returns {Figure} */
function waitingFigure({ pending, oldestPendingMs }) {
	const oldest = Number(oldestPendingMs);
	return { value: count(pending), note: oldest < minuteMs ? "" : words.oldest({ time: formatDuration(oldest) }) };
}

/** @param {Message} totals @returns {Figure} */
function stepsFigure({ steps, days, goals }) {
	return { value: short.format(Number(steps)), note: words.days({ days: Number(days), goals: Number(goals) }) };
}

/** @param {{ key: string, name: string, note?: string, halves: string }} outcome */
function drawOutcome({ key, name, note, halves }) {
	return h("tr", { key }, h("th", { scope: "row" }, name, note && h("small", {}, note)), h("td", {}, count(halves)));
}

/** @param {Message} refused */
function drawRefusal({ refusal, text, halves }) {
	const note = /** @type {Record<string, string>} */ (words.refusals)[refusal] ?? text;
	return drawOutcome({ key: refusal, name: words.refused, note, halves });
}

/** @param {Message} outcomes */
const drawOutcomes = outcomes => [
	Object.entries(words.outcomes).map(([key, name]) => drawOutcome({ key, name, halves: outcomes[key] })),
	outcomes.refused.map(drawRefusal),
];

/** @param {ReturnType<typeof standings>[number]} standing */
const drawStanding = ({ part, fresh, text }) => h("li", { key: part, className: fresh ? "fresh" : undefined }, text);

/** @param {import("./store.js").Store} store */
export function games(store) {
	const source = store.resource("OperatorService/GetState");
	/** It covers every gateway that has responded, because one that has just started knows no earlier minutes. @type {Map<number, number>} */
	const halves = new Map();
	/** A service's figures stay while it is unavailable. @type {{ outcomes?: Message, steps?: Message }} */
	let known = {};

	function update() {
		const state = source.value;
		if (!state) return;
		for (const minute of state.minutes) {
			const began = Number(minute.beganMs);
			halves.set(began, Math.max(halves.get(began) ?? 0, minute.halves));
		}
		known = { outcomes: state.outcomes ?? known.outcomes, steps: state.steps ?? known.steps };
		redraw();
	}

	function draw() {
		const state = source.value;
		const { outcomes, steps } = known;
		return h("section", { id: "games" },
			h("dl", { className: "tiles" },
				drawTile(words.taps, state ? tapsFigure(halves, Number(state.timeMs)) : { chart: drawCurve([]) }),
				drawTile(words.friendships, outcomes && friendshipsFigure(outcomes)),
				drawTile(words.waiting, outcomes && waitingFigure(outcomes)),
				steps && hasSteps(store) && drawTile(words.steps, stepsFigure(steps))),
			more(consoleWords.technical,
				h("h2", {}, words.parts),
				h("ul", { className: "parts" }, state && standings(state).map(drawStanding)),
				h("h2", {}, words.halves),
				h("table", { className: "board" }, h("tbody", {}, outcomes && drawOutcomes(outcomes)))));
	}

	return { update, draw };
}
