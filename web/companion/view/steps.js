/** Steps, day by day. */

import { bar, fill, make } from "../../lib/dom.js";
import { SoftwarePin } from "../../lib/pin.js";
import { inLanguage, lang } from "../../lib/words.js";
import * as languages from "../../words/awards.js";
import * as companion from "../../words/companion.js";
import { board } from "./leaderboard.js";

const words = inLanguage(languages);
/** Days that are shown. */
const most = 14;
const date = new Intl.DateTimeFormat(lang, { weekday: "short", day: "numeric", month: "short", timeZone: "UTC" });

/** @param {import("../companion.js").Visit} visit @returns {import("../companion.js").View} */
export function steps({ app, pin, memory }) {
	const today = make("p", { className: "today" });
	const chart = make("ol", { className: "days" });
	const ranks = make("div", { className: "ranking" });
	// A phone counts no steps, but its wearer may also have a hardware pin that does.
	const phone = pin instanceof SoftwarePin;
	const counted = make("div", { hidden: phone }, today, chart, make("h2", {}, words.ranking), ranks);
	const none = make("p", { className: "status", hidden: true }, words.phoneStepsMore);
	let drawn = "";

	/** @param {{ day: string, steps: number, goalReached: boolean }[]} days @param {number} goal */
	function drawDays(days, goal) {
		counted.hidden = phone && !days.length;
		none.hidden = !counted.hidden;
		const full = Math.max(1.1 * goal, ...days.map(day => day.steps), 1);
		chart.style.setProperty("--goal", String(goal / full));
		fill(chart, [days, goal], () => days.map(day => make("li", { className: day.goalReached ? "reached" : "" },
			make("span", {}, date.format(new Date(day.day))), bar(day.steps / full), make("span", {}, day.steps.toLocaleString(lang), day.goalReached && " ✓"))));
	}

	return {
		element: make("section", {}, make("h1", {}, inLanguage(companion).views.steps), phone && make("p", {}, words.phoneSteps), none, counted),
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
