/** The card with the series and their pins. */

import { button } from "../../../lib/ui/action.js";
import { confirmDanger } from "../../../lib/ui/dialog.js";
import { h } from "../../../lib/ui/draw.js";
import { lang } from "../../../lib/words.js";
import common from "../../../words/board/console.js";
import words from "../../../words/board/trading.js";
import { localInput } from "../../dates.js";
import { actions, announce, callout, card } from "../../parts.js";
import { describeDays, firstGap, missesEvent } from "./days.js";
import { change, expectedAttendees, itemOf, packPins, pinName, seriesName, setupOf } from "./editions.js";
import { attendeesForm, pinForm, seriesForm } from "./forms.js";
import { pinCanvas } from "./pin.js";
import { dropPictures } from "./transfer.js";

/**
 * @import { Edition, Editions, Series } from "../../../lib/messages.js"
 * @import { Board } from "../../router.js"
 * @import { Trading } from "../trading.js"
 */

const lastNumber = (/** @type {Editions} */ { series }) => Math.max(0, ...series.map(({ number }) => number));

/** The first days of the event without a series. Without dates, the event has only today. @param {Board} board @param {Editions} editions */
function uncovered({ store }, { series }) {
	const form = store.get("RulesService/GetRulesForm")?.form;
	if (!form) return undefined;
	const today = localInput(store.now()).slice(0, 10);
	const first = form.firstDay > today ? form.firstDay : today;
	return firstGap(series, first, form.lastDay || first);
}

/** @param {Trading} trading @param {number} after the number of the last series that was shown */
async function addSeries({ board, panels }, after) {
	const focused = document.activeElement;
	await change(board, editions => {
		if (lastNumber(editions) > after) return false;
		editions.series.push({ number: 0, name: "", firstDay: "", lastDay: "", ...uncovered(board, editions), editions: [] });
	});
	if (document.activeElement !== focused) return; // the organiser has moved on, and may be typing in another panel
	const added = lastNumber(setupOf(board).editions);
	panels.open(`series ${added}`, () => seriesForm(board, added));
}

/** @param {Board} board @param {Series} series */
async function removeSeries(board, series) {
	const title = words.removeAsk({ name: seriesName(series) });
	if (!await confirmDanger({ title, lines: [words.seriesLoss], confirm: words.remove, cancel: common.cancel })) return;
	await change(board, editions => {
		editions.series = editions.series.filter(({ number }) => number !== series.number);
	});
	announce(words.removed);
	await dropPictures(board, series.editions);
}

/** @param {Edition} pin */
function describeCopies({ issued, limit }) {
	if (issued) return limit ? words.issuedOf({ issued, limit }) : words.issued({ n: issued });
	return limit ? words.copies({ n: limit }) : "";
}

/** @param {Trading} trading @param {Edition} pin @param {string} position */
function drawTile(trading, pin, position) {
	const { panels, pictures } = trading;
	const key = `pin ${pin.id}`;
	const open = !!panels.opened(key);
	const name = pinName(pin);
	const copies = describeCopies(pin);
	const ariaLabel = [name, pin.limit && words.rare, copies, position].filter(Boolean).join(", ");
	return h("li", { key },
		h("button", { type: "button", ariaLabel, ariaExpanded: String(open), onclick: () => panels.toggle(key, () => pinForm(trading, pin)) },
			pinCanvas(pin, { pixels: 192, picture: open ? pictures.unsaved(itemOf(pin)) : undefined }),
			h("span", { className: "edition-caption" }, h("bdi", {}, name), h("span", { className: pin.limit ? "chip rare" : "quiet" }, copies))));
}

/** @param {Board} board @param {Series} series */
function drawRemove(board, series) {
	if (series.editions.some(pin => pin.issued)) return h("small", {}, words.seriesKept);
	return button(words.removeSeries, { className: "danger", run: () => removeSeries(board, series) });
}

/** @param {Trading} trading @param {Series} series */
function drawSeries(trading, series) {
	const { board, panels } = trading;
	const { number, editions: pins } = series;
	const key = `series ${number}`;
	const panel = panels.opened(key);
	const pinPanel = pins.map(pin => panels.opened(`pin ${pin.id}`)).find(Boolean);
	const days = [describeDays(series, lang) || words.everyDay, missesEvent(series, board) && words.outside].filter(Boolean).join(" · ");
	const toggle = () => panels.toggle(key, () => seriesForm(board, number));
	return h("section", { key, className: "edition-series" },
		h("header", {},
			h("h3", {}, h("bdi", {}, seriesName(series)), " ", h("small", {}, days)),
			button(words.edit, { ariaLabel: words.editSeries({ n: number }), ariaExpanded: String(!!panel), run: toggle })),
		h("div", {}, panel && h("div", { className: "edition-panel" }, panel.draw(), actions(drawRemove(board, series)))),
		h("ul", { className: "edition-grid" }, pins.map((pin, i) => drawTile(trading, pin, words.position({ series: number, n: i + 1 })))),
		h("div", {}, pinPanel && h("div", { className: "edition-panel" }, pinPanel.draw())));
}

/** @param {Trading} trading */
export function seriesCard(trading) {
	const { board } = trading;
	const attendees = attendeesForm(board);

	function draw() {
		const { editions } = setupOf(board);
		const gap = uncovered(board, editions);
		const last = lastNumber(editions);
		const limitsCanChange = expectedAttendees(editions) > 0 && !packPins(editions).some(pin => pin.limit && pin.issued);
		return card(words.series,
			h("p", { className: "quiet" }, words.seriesHint),
			h("div", { role: "status" }, gap && callout("warning", h("p", {}, words.gap({ days: describeDays(gap, lang) })))),
			limitsCanChange && attendees.draw(),
			h("div", {}, editions.series.map(series => drawSeries(trading, series))),
			actions(button(words.addSeries, { subject: `series after ${last}`, run: () => addSeries(trading, last) })));
	}

	return { draw };
}
