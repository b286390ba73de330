/** The Overview page: the event's figures, the next step and what needs attention. */

import { bar, button, fill, make } from "../../lib/dom.js";
import consoleWords from "../../words/board/console.js";
import words from "../../words/board/overview.js";
import { fromNow } from "../dates.js";
import { count, linkButton, more, pageHeader } from "../parts.js";
import { attention, describeRequest } from "./overview/attention.js";
import { checklist } from "./overview/checklist.js";
import { lines } from "./overview/lines.js";
import { tryOnPhone } from "./overview/try.js";
import { describeStage, isJoinable } from "./results/stage.js";

/** @typedef {import("../../lib/messages.js").Overview} Overview */

const source = "OverviewService/GetOverview";

/** Each tile's label, number and whole. The number is -1 if it is unknown. @param {Overview} o @returns {[string, number, number][]} */
function figures({ invited, mailed, joined, met, notJoined, poster, posterPlaces, lifecycle }) {
	if (!invited && poster) {
		const places = joined + posterPlaces;
		return [[words.joined, joined, places], [words.places, posterPlaces, places], [words.met, met, joined]];
	}
	return [
		[words.invited, invited, invited], [words.mailed, Number(lifecycle?.finishedMs) ? -1 : mailed, invited],
		[words.joined, joined, Math.max(invited, joined + notJoined)], [words.met, met, joined],
	];
}

/** @param {[string, number, number]} figure */
const tile = ([label, n, whole]) => make("div", {}, make("dt", {}, label),
	make("dd", {}, make("strong", {}, n < 0 ? "–" : count(n)), bar(Math.min(1, Math.max(0, n) / (whole || 1)))));

/** @param {Node} node @param {string} text */
function setText(node, text) {
	if (node.textContent !== text) node.textContent = text;
}

/** @param {import("../router.js").Board} board @returns {import("../router.js").Page} */
export function page({ api, store, may }) {
	const title = make("span", {}, consoleWords.pages.overview), tiles = make("dl", { className: "tiles" });
	const stepsTitle = make("h2"), steps = lines("ol"), problems = lines("ul");
	const requests = make("div", { className: "stack" }), forVolunteer = more(consoleWords.technical, requests);
	const calm = make("p", {}, words.calm), backup = make("p", { className: "quiet" });
	const trial = button(words.tryIt, () => tryOnPhone(api, store.get(source)), { hidden: true });
	const wall = Object.assign(linkButton(words.openWall, `/wall${location.search}`), { target: "_blank" });
	const content = make("div", { className: "stack", hidden: true }, tiles, make("div", { className: "columns" },
		make("section", { className: "card", id: "steps" }, stepsTitle, steps.element),
		make("section", { className: "card", id: "attention" }, make("h2", {}, words.needsAttention), problems.element, forVolunteer, calm, backup)));
	return {
		element: make("div", { id: "overview" }, pageHeader(title, trial, wall), content),
		needs: [source],
		render() {
			const o = store.get(source), now = store.now();
			if (!o?.lifecycle) return;
			const shown = figures(o), list = checklist(o, o.lifecycle, now, may), items = attention(o.attention);
			setText(title, describeStage(o.lifecycle, now));
			fill(tiles, shown, () => shown.map(tile));
			setText(stepsTitle, list.title);
			steps.show(list.steps);
			problems.show(items);
			const asked = items.filter(({ request }) => request);
			fill(requests, asked, () => asked.map(describeRequest));
			forVolunteer.hidden = !asked.length;
			setText(backup, Number(o.lastBackupMs) ? words.lastBackup({ when: fromNow(Math.min(Number(o.lastBackupMs), now), now) }) : "");
			[content.hidden, calm.hidden, problems.element.hidden, backup.hidden] = [false, items.length > 0, !items.length, !backup.textContent];
			trial.hidden = !may("register") || !isJoinable(o.lifecycle);
		},
	};
}
