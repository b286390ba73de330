/** Lists the announcements, series and places that depend on the event's dates, in the review of a change. */

import { h } from "../../../lib/ui/draw.js";
import { lang } from "../../../lib/words.js";
import rulesWords from "../../../words/board/rules.js";
import tradingWords from "../../../words/board/trading.js";
import { formatLocal } from "../../dates.js";
import { callout } from "../../parts.js";
import { describeDays } from "../trading/days.js";
import { beforeAndAfter } from "./review.js";

/** @import { ScheduledItem } from "../../../lib/messages.js" */

const words = rulesWords.schedule;

/** @param {string} value a local time, or two days with a slash between them */
function describeTime(value) {
	if (!value.includes("/")) return formatLocal(value, "medium");
	const [firstDay, lastDay] = value.split("/");
	return describeDays({ firstDay, lastDay }, lang) || tradingWords.everyDay;
}

/** @param {ScheduledItem} item */
function describeChange({ before, after, moves }) {
	if (!before) return after && rulesWords.differences.added + rulesWords.colon + describeTime(after);
	if (!after) return rulesWords.differences.removed;
	if (before !== after) return beforeAndAfter(describeTime(before), describeTime(after));
	return (moves ? words.inNewZone : words.stays)({ time: describeTime(after) });
}

/** @param {ScheduledItem} item */
function drawItem(item) {
	const kind = item.series ? tradingWords.seriesNumber({ n: item.series }) : words.kinds[/** @type {keyof typeof words.kinds} */ (item.kind)];
	const warning = words.warnings[/** @type {keyof typeof words.warnings} */ (item.warning)] ?? rulesWords.otherEffect;
	return h("div", {},
		h("dt", {}, kind ?? item.kind),
		h("dd", {},
			item.name && h("div", {}, h("bdi", {}, item.name)),
			h("div", {}, describeChange(item)),
			item.warning && callout("warning", h("p", {}, warning))));
}

/** @param {ScheduledItem[]} items @param {object} [choice] binds the checkbox that moves them; absent if nothing can move */
export const scheduleReview = (items, choice) => items.length > 0 && [
	h("h3", {}, words.title),
	choice && h("label", { className: "check" }, h("input", { type: "checkbox", ...choice }), words.move),
	h("dl", {}, items.map(drawItem)),
	items.some(({ kind, moves }) => kind === "place" && moves) && callout("info", h("p", {}, words.signs)),
];
