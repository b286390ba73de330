/** Removes pins and series. Those that have copies are withdrawn from packs instead, and can be put back. */

import { button } from "../../../lib/ui/action.js";
import { confirmDanger } from "../../../lib/ui/dialog.js";
import common from "../../../words/board/console.js";
import words from "../../../words/board/trading.js";
import { announce } from "../../parts.js";
import { change, findPin, findSeries, inPacks, pinName, seriesName, setupOf } from "./editions.js";
import { putInPacks, successorOf } from "./rarity.js";
import { dropPictures } from "./transfer.js";

/**
 * @import { Edition, Series } from "../../../lib/messages.js"
 * @import { Board } from "../../router.js"
 * @typedef {{ series: Series, pins: Edition[] }} Selection
 */

const isIn = (/** @type {Edition[]} */ pins, /** @type {Edition} */ { id }) => pins.some(pin => pin.id === id);

/** @param {Board} board @param {Edition[]} pins @param {{ name: string, loss: string }} texts */
async function remove(board, pins, { name, loss }) {
	if (!await confirmDanger({ title: words.removeAsk({ name }), lines: [loss], confirm: words.remove, cancel: common.cancel })) return;
	await change(board, editions => {
		for (const series of editions.series) series.editions = series.editions.filter(pin => !isIn(pins, pin));
		editions.series = editions.series.filter(series => series.editions.length); // the gateway would fill an empty series
	});
	const gone = pins.filter(({ id }) => !findPin(setupOf(board).editions, id)); // a pack may have been opened meanwhile
	announce(gone.length < pins.length ? words.isWithdrawn : words.removed);
	await dropPictures(board, gone);
}

/** @param {Board} board @param {Selection} selection @param {{ back: boolean }} options */
async function move(board, { series: { number }, pins }, { back }) {
	await change(board, editions => {
		const series = findSeries(editions, number);
		for (const pin of series.editions.filter(one => isIn(pins, one))) {
			const replaced = !pin.limit && successorOf(series, pin);
			if (!back) pin.weight = 0;
			else if (!replaced || pins.length === 1) putInPacks(series, pin);
		}
	});
	announce(back ? words.isBack : words.isWithdrawn);
}

/** Draws the button that removes, withdraws or puts back a pin, or else its whole series. @param {Board} board @param {Series} series @param {Edition} [pin] */
export function drawRemoval(board, series, pin) {
	const pins = pin ? [pin] : series.editions;
	const back = !pins.some(inPacks);
	if (back || pins.some(({ issued }) => issued)) {
		const subject = `${pins.map(({ id }) => id)} ${back}`;
		return button(back ? words.putBack : words.withdraw, { subject, run: () => move(board, { series, pins }, { back }) });
	}
	const texts = pin ? { name: pinName(pin), loss: words.pinLoss } : { name: seriesName(series), loss: words.seriesLoss };
	return button(pin ? words.removePin : words.removeSeries, { className: "danger", run: () => remove(board, pins, texts) });
}
