/** Steps, day by day. */

import { h, withProps } from "../../lib/ui/draw.js";
import { locale } from "../../lib/words.js";
import words from "../../words/awards.js";
import { bar } from "./bar.js";
import { pinDisplay } from "./display.js";
import { board } from "./leaderboard.js";
import { hasHardware } from "./wearable.js";

const date = new Intl.DateTimeFormat(locale, { weekday: "short", day: "numeric", month: "short", timeZone: "UTC" });

/** Reports whether the wearer has a step counter, or had one. @param {import("../model/visit.js").Visit} visit */
export const countsSteps = visit => hasHardware(visit) || !!visit.store.state.days?.days.length;

/** @param {import("../../lib/messages.js").Face} face */
function drawToday({ today, stepGoal }) {
	const count = today?.steps ?? 0;
	return [h("strong", {}, count.toLocaleString(locale)), words.today({ n: count, goal: stepGoal })];
}

/** @param {{ day: string, steps: number, goalReached: boolean }[]} days @param {number} goal */
function drawDays(days, goal) {
	const full = Math.max(1.1 * goal, ...days.map(day => day.steps), 1);
	const rows = days.map(day => h("li", { key: day.day, className: day.goalReached ? "reached" : "" },
		h("span", {}, date.format(new Date(day.day))),
		bar(day.steps / full),
		h("span", {}, day.steps.toLocaleString(locale), day.goalReached && " ✓")));
	return h("ol", { className: "days", style: { "--goal": goal / full } }, rows);
}

/** @param {import("../model/visit.js").Visit} visit @returns {import("./screen.js").View} */
export function steps(visit) {
	const { actions, store } = visit;
	/** Each opening of the screen gets a new display, which does not celebrate friends who were made earlier. */
	let openedMs = 0;

	return {
		draw() {
			const { face, days, stepsStanding } = store.state;
			return h("section", { className: "steps" },
				hasHardware(visit) && withProps(pinDisplay(visit), { key: openedMs }),
				h("p", { className: "today" }, face && drawToday(face)),
				face && drawDays(days?.days ?? [], face.stepGoal),
				h("h2", {}, words.ranking),
				h("div", { className: "ranking" }, stepsStanding && board(visit, stepsStanding.places, "steps")));
		},
		open() {
			openedMs = performance.now();
		},
		update() {
			const { face } = store.state;
			if (face) actions.refreshLeaderboard("stepsStanding", face.today?.steps ?? 0);
		},
	};
}
