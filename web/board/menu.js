/** The board's side bar: the links to its pages, the gateway's health and the operator. On a phone, it folds into one button. */

import { Refused } from "../lib/api.js";
import { button } from "../lib/ui/action.js";
import { h } from "../lib/ui/draw.js";
import words from "../words/board/console.js";
import boardWords from "../words/board/main.js";
import { formatTime } from "./dates.js";
import { gatewayHealth } from "./health.js";
import { icon } from "./icons.js";
import { count } from "./parts.js";
import { reportCount } from "./reportcount.js";

/** @import { Board, PageName, Stage } from "./router.js" */

/** The open reports and the mail are checked once in this many rounds of polling. */
const countRounds = 3;
/** How long before a sign-in expires the menu shows that time. */
const showExpiryMs = 24 * 3_600_000;
const highlightExpiryMs = 10 * 60_000;

/** @param {Board} board */
function drawOperator({ operator, store, may }) {
	const leftMs = operator.ends - store.now();
	const until = leftMs < showExpiryMs && boardWords.until({ time: formatTime(Date.now() + leftMs, "clock") });
	return h("p", { id: "operator" },
		h("strong", {}, h("bdi", {}, operator.label)), " ",
		!may("organiser") && !operator.enrolment && h("span", {}, operator.roles.join(", ")), " ",
		h("span", { className: leftMs < highlightExpiryMs ? "soon" : undefined }, until));
}

/** @param {Board} board @param {{ name: PageName, stage?: Stage }[]} items @param {() => Promise<void>} signOut */
export function menu(board, items, signOut) {
	const { api, store, may, operator } = board;
	const health = gatewayHealth(store);
	const reports = reportCount(api);
	const stages = Array.from(new Set(items.map(({ stage }) => stage)));
	let expanded = false;

	function toggle() {
		expanded = !expanded;
	}

	function fold() {
		expanded = false;
	}

	const drawReports = () => [" ", h("span", { className: "count", hidden: !reports.value }, reports.value !== undefined && count(reports.value))];

	/** @param {PageName} name @param {PageName} [current] */
	function drawLink(name, current) {
		return h("a", { href: `#${name}`, id: `tab-${name}`, ariaCurrent: name === current ? "page" : undefined, onclick: fold },
			icon(name), words.pages[name], name === "moderation" && drawReports());
	}

	/** @param {Stage | undefined} stage @param {PageName} [current] */
	function drawStage(stage, current) {
		const links = items.filter(item => item.stage === stage).map(({ name }) => drawLink(name, current));
		if (!stage) return h("div", {}, links);
		return h("div", { role: "group", ariaLabel: words.stages[stage] }, h("small", { ariaHidden: "true" }, words.stages[stage]), links);
	}

	return {
		/** @type {import("./store.js").Source[]} */
		needs: may("support", "audit", "direct") ? ["OperatorService/GetState"] : [],
		drawStatus: health.drawBanner,

		/** @param {PageName} [current] */
		draw: current => [
			h("button", { type: "button", id: "menu-toggle", ariaExpanded: String(expanded), onclick: toggle }, words.menu, drawReports()),
			h("nav", { id: "tabs", ariaLabel: words.menu }, stages.map(stage => drawStage(stage, current))),
			health.drawLine(),
			h("footer", {}, drawOperator(board), button(boardWords.forget, { run: signOut })),
		],

		/** The menu shows no errors of these requests, because the banner and the pages do. @param {number} round */
		tick(round) {
			if (operator.ends <= store.now()) void operator.refused(new Refused({ code: "unauthenticated", reason: "TOKEN_EXPIRED" }));
			if (round % countRounds) return;
			if (may("organiser")) void store.resource("OverviewService/GetOverview").poll();
			if (may("support")) void reports.poll();
		},
	};
}
