/** The card with the series and their pins. */

import { button, confirmDanger, fill, make } from "../../../lib/dom.js";
import { lang } from "../../../lib/words.js";
import common from "../../../words/board/console.js";
import words from "../../../words/board/trading.js";
import { localInput } from "../../dates.js";
import { actions, announce, callout, card } from "../../parts.js";
import { describeDays, firstGap, missesEvent } from "./days.js";
import { change, expectedAttendees, packPins, pinName, seriesName, setupOf } from "./editions.js";
import { attendeesForm, pinForm, seriesForm } from "./forms.js";
import { liveList } from "./list.js";
import { pinCanvas } from "./pin.js";
import { dropPictures } from "./transfer.js";

/**
 * @import { Edition, Series } from "../../../lib/messages.js"
 * @import { Trading } from "../trading.js"
 */

/** @param {Trading} trading @param {Edition} first @param {HTMLElement} slot for its panel @param {(pin: Edition) => string} position */
function pinTile(trading, first, slot, position) {
	const key = `pin ${first.id}`, canvas = pinCanvas(192), caption = make("span", { className: "edition-caption" });
	const tile = make("button", { type: "button", onclick: () => trading.toggle(key) }, canvas.element, caption);
	function panel() {
		const { element, render } = pinForm(trading, first, false);
		return { element: make("div", { className: "edition-panel" }, element), render };
	}
	return {
		element: make("li", {}, tile),
		/** @param {Edition} pin */
		render(pin) {
			const { issued, limit } = pin, name = pinName(pin), open = trading.showPanel(slot, key, panel);
			const counted = issued ? (limit ? words.issuedOf({ issued, limit }) : words.issued({ n: issued })) : limit ? words.copies({ n: limit }) : "";
			void canvas.show(pin, open ? trading.unsaved.get(`edition/${pin.id}`) : undefined);
			fill(caption, [name, counted], () => [make("bdi", {}, name), make("span", { className: limit ? "chip rare" : "quiet" }, counted)]);
			tile.ariaLabel = [name, limit && words.rare, counted, position(pin)].filter(Boolean).join(", ");
			tile.ariaExpanded = String(open);
		},
	};
}

/** @param {Trading} trading @param {Series} series */
function seriesSection(trading, series) {
	const { board } = trading, key = `series ${series.number}`, heading = make("h3"), ownSlot = make("div"), pinSlot = make("div");
	const edit = button(words.edit, () => trading.toggle(key)), grid = make("ul", { className: "edition-grid" });
	const showPins = liveList(grid, (/** @type {Edition} */ pin) => pin.id,
		pin => pinTile(trading, pin, pinSlot, one => words.position({ series: series.number, n: series.editions.indexOf(one) + 1 })));
	const kept = make("small", {}, words.seriesKept), remove = button(words.removeSeries, async () => {
		const { number, editions: pins } = series;
		if (!await confirmDanger(words.removeAsk({ name: seriesName(series) }), [words.seriesLoss], words.remove, common.cancel)) return;
		await change(board, editions => void (editions.series = editions.series.filter(one => one.number !== number)));
		announce(words.removed);
		await dropPictures(board, pins);
	}, { className: "danger" });
	function panel() {
		const { element, render } = seriesForm(board, series);
		return { element: make("div", { className: "edition-panel" }, element, actions(remove, kept)), render };
	}
	return {
		element: make("section", { className: "edition-series" }, make("header", {}, heading, edit), ownSlot, grid, pinSlot),
		/** @param {Series} latest */
		render(latest) {
			series = latest;
			const name = seriesName(series), days = [describeDays(series, lang) || words.everyDay, missesEvent(series, trading.board) && words.outside].filter(Boolean).join(" · ");
			fill(heading, [name, days], () => [make("bdi", {}, name), " ", make("small", {}, days)]);
			remove.hidden = series.editions.some(pin => pin.issued);
			kept.hidden = !remove.hidden;
			[edit.ariaLabel, edit.ariaExpanded] = [words.editSeries({ n: series.number }), String(trading.showPanel(ownSlot, key, panel))];
			showPins(series.editions);
		},
	};
}

/** @param {Trading} trading */
export function seriesCard(trading) {
	const { board } = trading, { store } = board, list = make("div"), gap = make("div", { role: "status" }), attendees = attendeesForm(board);
	attendees.element.querySelector(".act")?.classList.remove("act"); // adding a place is the main action
	const showSeries = liveList(list, (/** @type {Series} */ one) => one.number, one => seriesSection(trading, one));
	const add = button(words.addSeries, async () => {
		const last = () => Math.max(0, ...setupOf(board).editions.series.map(({ number }) => number)), before = last();
		await change(board, editions => last() <= before && void editions.series.push({ number: 0, name: "", firstDay: "", lastDay: "", ...uncovered(), editions: [] }));
		trading.toggle(`series ${last()}`);
	});

	/** The first days of the event without a series. Without dates, the event has only today. */
	function uncovered() {
		const form = store.get("RulesService/GetRulesForm")?.form, today = localInput(store.now()).slice(0, 10);
		const first = form?.firstDay && form.firstDay > today ? form.firstDay : today;
		return form && firstGap(setupOf(board).editions.series, first, form.lastDay || first);
	}

	return {
		element: card(words.series, make("p", { className: "quiet" }, words.seriesHint), gap, attendees.element, list, actions(add)),
		render() {
			const { editions } = setupOf(board), days = uncovered();
			fill(gap, days ?? "", () => days ? [callout("warning", make("p", {}, words.gap({ days: describeDays(days, lang) })))] : []);
			showSeries(editions.series);
			attendees.render();
			attendees.element.hidden = !expectedAttendees(editions) || packPins(editions).some(pin => pin.limit && pin.issued);
		},
	};
}
