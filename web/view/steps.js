/** Steps, day by day. */

import { bar, fill, make } from "../lib/dom.js";
import { inLanguage, lang } from "../lib/words.js";
import * as languages from "../words/companion.js";
import { board } from "./board.js";

const words = inLanguage(languages);
/** Days that are shown. */
const most = 14;
const date = new Intl.DateTimeFormat(lang, { weekday: "short", day: "numeric", month: "short", timeZone: "UTC" });

/** @param {import("../companion.js").Visit} visit @returns {import("../companion.js").View} */
export function steps({ app, memory }) {
	const today = make("p", { className: "today" });
	const chart = make("ol", { className: "days" });
	const ranks = make("div");
	let drawn = "";

	/** @param {{ day: string, steps: number, goalReached: boolean }[]} days @param {number} goal */
	function drawDays(days, goal) {
		const full = Math.max(1.1 * goal, ...days.map(day => day.steps), 1);
		chart.style.setProperty("--goal", String(goal / full));
		fill(chart, [days, goal], () => days.map(day => make("li", { className: day.goalReached ? "reached" : "" },
			make("span", {}, date.format(new Date(day.day))), bar(day.steps / full), make("span", {}, day.steps.toLocaleString(lang), day.goalReached && " ✓"))));
	}

	return {
		element: make("section", {}, make("h1", {}, words.views.steps), today, chart, make("h2", {}, words.ranking), ranks),
		async refresh({ seq, today: now, stepGoal = 0 }, anew) {
			const key = JSON.stringify([now, stepGoal]);
			if (!anew && key === drawn) return;
			today.replaceChildren(make("strong", {}, (now?.steps ?? 0).toLocaleString(lang)), words.today(stepGoal.toLocaleString(lang)));
			await Promise.all([
				memory.read("ListDays", { pageSize: most, minSeq: seq }, ({ days }) => drawDays(days, stepGoal)),
				memory.read("GetStepsStanding", { neighbours: 3 }, ({ places }) => fill(ranks, places, () => [board(places, app.wearer, "steps")])),
			]);
			if (app.online) drawn = key;
		},
	};
}
