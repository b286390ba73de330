/** The card with the series and their pins. */

import { button } from "../../../lib/ui/action.js";
import { h } from "../../../lib/ui/draw.js";
import { lang } from "../../../lib/words.js";
import words from "../../../words/board/trading.js";
import { actions, callout, card } from "../../parts.js";
import { describeDays, missesEvent, newSeries, uncovered } from "./days.js";
import { change, findSeries, inPacks, itemOf, pinName, seriesName, setupOf } from "./editions.js";
import { pinForm, seriesForm } from "./forms.js";
import { pinCanvas } from "./pin.js";
import { appendPin } from "./rarity.js";
import { drawRemoval } from "./removal.js";

/**
 * @import { Edition, Editions, Series } from "../../../lib/messages.js"
 * @import { Trading } from "../trading.js"
 */

const lastNumber = (/** @type {Editions} */ { series }) => Math.max(0, ...series.map(({ number }) => number));

/** @param {Trading} trading @param {number} after the number of the last series that was shown */
async function addSeries({ board, panels }, after) {
	const focused = document.activeElement;
	await change(board, editions => {
		if (lastNumber(editions) > after) return false;
		newSeries(board, editions);
	});
	if (document.activeElement !== focused) return; // the organiser has moved on, and may be typing in another panel
	const added = lastNumber(setupOf(board).editions);
	panels.open(`series ${added}`, () => seriesForm(board, added));
}

/** @param {Trading} trading @param {Series} shown */
async function addPin(trading, shown) {
	const { board, panels } = trading;
	const focused = document.activeElement;
	const added = (/** @type {Editions} */ editions) => findSeries(editions, shown.number).editions.find(pin => !shown.editions.some(({ id }) => id === pin.id));
	await change(board, editions => {
		if (added(editions)) return false;
		appendPin(findSeries(editions, shown.number), { name: "", limit: 0 });
	});
	const pin = added(setupOf(board).editions);
	if (pin && document.activeElement === focused) panels.open(`pin ${pin.id}`, () => pinForm(trading, pin));
}

/** @param {Edition} pin */
function describeCopies({ issued, limit, weight }) {
	if (!weight) return words.withdrawn;
	if (issued) return limit ? words.issuedOf({ issued, limit }) : words.issued({ n: issued });
	return limit ? words.copies({ n: limit }) : "";
}

/** @param {Trading} trading @param {Edition} pin @param {string} position */
function drawTile(trading, pin, position) {
	const { board, panels, pictures } = trading;
	const key = `pin ${pin.id}`;
	const open = !!panels.opened(key);
	const name = pinName(pin);
	const copies = describeCopies(pin);
	const ariaLabel = [name, pin.limit && words.rare, copies, position].filter(Boolean).join(", ");
	const content = [
		pinCanvas(pin, { pixels: 192, picture: open ? pictures.unsaved(itemOf(pin)) : undefined }),
		h("span", { className: "edition-caption" }, h("bdi", {}, name), h("span", { className: pin.limit ? "chip rare" : "quiet" }, copies)),
	];
	const onclick = () => panels.toggle(key, () => pinForm(trading, pin));
	return h("li", { key, className: inPacks(pin) ? undefined : "withdrawn" },
		setupOf(board).finished ? h("div", {}, content) : h("button", { type: "button", ariaLabel, ariaExpanded: String(open), onclick }, content));
}

/** @param {Trading} trading @param {Series} series */
function drawSeriesPanel(trading, series) {
	const { board, panels, uploads } = trading;
	const { number, editions: pins } = series;
	const panel = panels.opened(`series ${number}`);
	return panel && h("div", { className: "edition-panel" }, panel.draw(), actions(
		uploads.drawButton(number, words.addPictures),
		button(words.addPin, { subject: `pin ${pins.length} of ${number}`, run: () => addPin(trading, series) }),
		drawRemoval(board, series)));
}

/** @param {Trading} trading @param {Series} series @param {Edition} pin */
function drawPinPanel({ board, panels }, series, pin) {
	const panel = panels.opened(`pin ${pin.id}`);
	return panel && h("div", { key: pin.id, className: "edition-panel" }, panel.draw(), actions(drawRemoval(board, series, pin)));
}

/** @param {Trading} trading @param {Series} series */
function drawSeries(trading, series) {
	const { board, panels, uploads } = trading;
	const { number, editions: pins } = series;
	const key = `series ${number}`;
	const editable = !setupOf(board).finished;
	const editing = editable && !!panels.opened(key);
	const days = [describeDays(series, lang) || words.everyDay, missesEvent(series, board) && words.outside].filter(Boolean).join(" · ");
	const toggle = () => panels.toggle(key, () => seriesForm(board, number));
	return h("section", { key, className: "edition-series", ...editable && uploads.dropTarget(number) },
		h("header", {},
			h("h3", {}, h("bdi", {}, seriesName(series)), " ", h("small", {}, pins.some(inPacks) ? days : words.withdrawn)),
			editable && button(words.edit, { ariaLabel: words.editSeries({ n: number }), ariaExpanded: String(editing), run: toggle })),
		h("div", {}, editing && drawSeriesPanel(trading, series)),
		h("div", {}, uploads.drawOutcome(number)),
		h("ul", { className: "edition-grid" }, pins.map((pin, i) => drawTile(trading, pin, words.position({ series: number, n: i + 1 })))),
		h("div", {}, editable && pins.map(pin => drawPinPanel(trading, series, pin))));
}

/** @param {Trading} trading */
export function drawSeriesCard(trading) {
	const { board, uploads } = trading;
	const { editions, finished } = setupOf(board);
	const list = h("div", {}, editions.series.map(series => drawSeries(trading, series)));
	if (finished) return card(words.series, list);
	const gap = uncovered(board, editions);
	const last = lastNumber(editions);
	return card(words.series,
		h("p", { className: "quiet" }, words.seriesHint),
		h("div", { role: "status" }, gap && callout("warning", h("p", {}, words.gap({ days: describeDays(gap, lang) })))),
		list,
		h("div", { className: "edition-drop stack", ...uploads.dropTarget(0) },
			actions(
				uploads.drawButton(0, words.fromPictures),
				button(words.addSeries, { subject: `series after ${last}`, run: () => addSeries(trading, last) })),
			h("small", {}, words.dropHint),
			uploads.drawOutcome(0)));
}
