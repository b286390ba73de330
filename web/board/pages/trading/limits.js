/** The limits of rare pins: their defaults, and the changes that cannot be undone. */

import { confirmDanger } from "../../../lib/ui/dialog.js";
import common from "../../../words/board/console.js";
import words from "../../../words/board/trading.js";
import { allPins, attendeesPerRareCopy, findPin, pinName } from "./editions.js";

/** @import { Editions } from "../../../lib/messages.js" */

export const defaultLimit = (/** @type {number} */ attendees) => Math.max(Math.floor(attendees / attendeesPerRareCopy), 1);

/**
 * Asks before a pin that has copies gets a new or lower limit. It resolves to whether to save.
 * @param {Editions} saved @param {Editions} edited @param {import("../../editor.js").AskOnce} askOnce
 */
export async function confirmLimits(saved, edited, askOnce) {
	const lines = allPins(saved).flatMap(pin => {
		const to = findPin(edited, pin.id)?.limit;
		if (!pin.issued || !to || to >= (pin.limit || Infinity)) return [];
		const name = pinName(pin);
		return pin.limit ? words.limitFalls({ name, from: pin.limit, to }) : words.limitBegins({ name, to });
	});
	const question = { title: words.limitAsk, lines: [...lines, words.limitFinal], confirm: words.limitConfirm, cancel: common.cancel };
	return !lines.length || askOnce(lines, () => confirmDanger(question));
}
