/** How the Games are doing: what GetState says, every two seconds. Nothing moves but what has changed. */

import { fill, make } from "../lib/dom.js";
import { locale } from "../lib/words.js";
import consoleWords from "../words/board/console.js";
import words from "../words/board/main.js";
import { standings } from "./menu.js";
import { count, more } from "./parts.js";

/** @typedef {import("../lib/api.js").Message} Message */

const minute = 60_000, hour = 60;
const short = new Intl.NumberFormat(locale, { notation: "compact", maximumSignificantDigits: 4 });

/** A time in words, to the unit that matters. @param {number} ms */
function span(ms) {
	const minutes = ms / minute;
	const [n, unit] = minutes < 90 ? [minutes, "minute"] : minutes < 48 * hour ? [minutes / hour, "hour"] : [minutes / 24 / hour, "day"];
	return new Intl.NumberFormat(locale, { style: "unit", unit, unitDisplay: "long", maximumFractionDigits: 0 }).format(n);
}

/** A number with its name, and what there is to say of it. @param {string} name */
function tile(name) {
	const value = make("strong"), note = make("small");
	return {
		element: make("div", {}, make("dt", {}, name), make("dd", {}, value, note)),
		/** @param {string} text @param {string} hint */
		set: (text, hint) => [value.textContent, note.textContent] = [text, hint],
	};
}

/** The last hour as a line. */
function curve() {
	const [svg, line] = ["svg", "polyline"].map(name => document.createElementNS("http://www.w3.org/2000/svg", name));
	svg.setAttribute("viewBox", `0 0 ${hour - 1} 20`);
	svg.setAttribute("preserveAspectRatio", "none");
	svg.setAttribute("aria-hidden", "true");
	svg.append(line);
	return { svg, draw: (/** @type {number[]} */ values) => line.setAttribute("points", values.map((n, i) => `${i},${20 - 19 * n / Math.max(...values, 1)}`).join(" ")) };
}

export function games() {
	const taps = tile(words.taps), friendships = tile(words.friendships), waiting = tile(words.waiting), steps = tile(words.steps);
	const parts = make("ul", { className: "parts" }), outcomes = make("tbody"), hourly = curve();
	taps.element.append(hourly.svg);
	steps.element.hidden = true;
	/** Halves by the minute, from every gateway that has answered: one that was just started knows no others. @type {Map<number, number>} */
	const halves = new Map();

	/** @param {Message} state */
	function showPace({ minutes, timeMs }) {
		for (const m of minutes) halves.set(Number(m.beganMs), Math.max(halves.get(Number(m.beganMs)) ?? 0, m.halves));
		const now = Number(timeMs), began = now - now % minute;
		const at = (/** @type {number} */ ago) => halves.get(began - ago * minute) ?? 0;
		taps.set(count(Math.round((at(0) + at(1) * (1 - now % minute / minute)) / 2)), words.lastHour);
		hourly.draw(Array.from({ length: hour }, (_, i) => at(hour - 1 - i)));
	}

	/** @param {Message} o */
	function showOutcomes(o) {
		friendships.set(count(o.friendships), words.formed({ n: Number(o.formed) }));
		waiting.set(count(o.pending), Number(o.oldestPendingMs) < minute ? "" : words.oldest({ time: span(Number(o.oldestPendingMs)) }));
		const rows = Object.entries(words.outcomes).map(([key, name]) => [name, "", o[key]])
			.concat(o.refused.map((/** @type {Message} */ r) => [words.refused, words.refusals[/** @type {"REFUSAL_CLOSED"} */ (r.refusal)] ?? r.text, r.halves]));
		fill(outcomes, rows, () => rows.map(([name, text, n]) => make("tr", {}, make("th", { scope: "row" }, name, text && make("small", {}, text)), make("td", {}, count(n)))));
	}

	return {
		element: make("section", { id: "games" },
			make("dl", { className: "tiles" }, ...[taps, friendships, waiting, steps].map(one => one.element)),
			more(consoleWords.technical, make("h2", {}, words.parts), parts, make("h2", {}, words.halves), make("table", { className: "board" }, outcomes))),
		/** What could not be asked stays as it was. @param {import("../lib/messages.js").GetStateResponse} state */
		show(state) {
			showPace(state);
			if (state.outcomes) showOutcomes(state.outcomes);
			steps.element.hidden &&= !Number(state.steps?.steps); // as in steps.js
			if (state.steps) steps.set(short.format(Number(state.steps.steps)), words.days({ days: Number(state.steps.days), goals: Number(state.steps.goals) }));
			const all = standings(state);
			fill(parts, all, () => all.map(({ fresh, text }) => make("li", { className: fresh ? "fresh" : "" }, text)));
		},
	};
}
