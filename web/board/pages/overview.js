/** The Overview page: the event's figures, the next step and what needs attention. */

import { button } from "../../lib/ui/action.js";
import { h } from "../../lib/ui/draw.js";
import consoleWords from "../../words/board/console.js";
import words from "../../words/board/overview.js";
import { fromNow } from "../dates.js";
import { count, more, pageHeader } from "../parts.js";
import { attention, describeRequest } from "./overview/attention.js";
import { checklist } from "./overview/checklist.js";
import { clockJumped, clockProblem } from "./overview/clock.js";
import { lines } from "./overview/lines.js";
import { tryOnPhone } from "./overview/try.js";
import { describeStage, isJoinable } from "./results/stage.js";

/** @typedef {import("../../lib/messages.js").Overview} Overview */

const source = "OverviewService/GetOverview";
const trading = "OrganiserService/GetTrading";

/** @param {string} label @param {number} n -1 if it is unknown @param {number} whole */
function tile(label, n, whole) {
	const part = Math.min(1, Math.max(0, n) / (whole || 1));
	return h("div", {},
		h("dt", {}, label),
		h("dd", {}, h("strong", {}, n < 0 ? "–" : count(n)), h("i", { className: "bar", style: { "--part": part } })));
}

/** @param {Overview} overview */
function drawTiles({ invited, mailed, joined, met, notJoined, poster, posterPlaces, lifecycle }) {
	if (!invited && poster) {
		const places = joined + posterPlaces;
		return [tile(words.joined, joined, places), tile(words.places, posterPlaces, places), tile(words.met, met, joined)];
	}
	return [
		tile(words.invited, invited, invited),
		tile(words.mailed, Number(lifecycle?.finishedMs) ? -1 : mailed, invited),
		tile(words.joined, joined, Math.max(invited, joined + notJoined)),
		tile(words.met, met, joined),
	];
}

/** @param {ReturnType<typeof checklist>} list */
const drawSteps = ({ title, steps }) => h("section", { className: "card", id: "steps" }, h("h2", {}, title), lines("ol", steps));

/** @param {import("../router.js").Board} board @param {Overview} overview @param {number} now */
function drawAttention(board, overview, now) {
	const problems = attention(overview.attention);
	if (clockJumped(board.store)) problems.unshift(clockProblem(board));
	const requests = problems.filter(({ request }) => request);
	const detailsLabel = clockJumped(board.store) ? "" : consoleWords.technical; // the banner then has that label
	const backupMs = Number(overview.lastBackupMs);
	return h("section", { className: "card", id: "attention" },
		h("h2", {}, words.needsAttention),
		problems.length ? lines("ul", problems) : h("p", {}, words.calm),
		requests.length > 0 && more(detailsLabel, h("div", { className: "stack" }, requests.map(describeRequest))),
		backupMs > 0 && h("p", { className: "quiet" }, words.lastBackup({ when: fromNow(Math.min(backupMs, now), now) })));
}

/** @param {import("../router.js").Board} board @returns {import("../router.js").Page} */
export function page(board) {
	const { api, store, may } = board;
	function draw() {
		const overview = store.get(source);
		const life = overview?.lifecycle;
		const now = store.now();
		const jumped = clockJumped(store); // the stage and its steps may then be wrong
		return h("div", { id: "overview" },
			pageHeader(life && !jumped ? describeStage(life, now) : consoleWords.pages.overview,
				life && may("register") && isJoinable(life) && button(words.tryIt, { run: () => tryOnPhone(api, overview) }),
				h("a", { href: `/wall${location.search}`, className: "button", target: "_blank" }, words.openWall)),
			life && h("div", { className: "stack" },
				h("dl", { className: "tiles" }, drawTiles(overview)),
				h("div", { className: jumped ? "stack" : "columns" },
					!jumped && drawSteps(checklist({ ...overview, trading: store.get(trading) }, life, now, may)),
					drawAttention(board, overview, now))));
	}
	const pollTrading = () => store.resource(trading).poll(); // not in needs, because this page works without the rewards service
	return { needs: [source], draw, open: pollTrading, tick: pollTrading };
}
