/** The card about rare pins: how many there are, and how packs draw them. */

import { button } from "../../../lib/ui/action.js";
import { confirmDanger } from "../../../lib/ui/dialog.js";
import { h } from "../../../lib/ui/draw.js";
import common from "../../../words/board/console.js";
import words from "../../../words/board/trading.js";
import { actions, announce, card, more } from "../../parts.js";
import { change, eventSize, expectedAttendees, packPins, setupOf } from "./editions.js";
import { attendeesForm } from "./forms.js";

/** @import { Board } from "../../router.js" */

/** @param {Board} board */
async function startPacing(board) {
	const lines = [words.paceMeans, words.upgradeFirst];
	if (!await confirmDanger({ title: words.paceAsk, lines, confirm: words.paceConfirm, cancel: common.cancel })) return;
	await change(board, editions => editions.paced ? false : undefined, { draw: "DRAW_PACED", attendees: eventSize(setupOf(board)) });
	announce(common.saved);
}

/** @param {Board} board */
export function rareCard(board) {
	const attendees = attendeesForm(board);

	function draw() {
		const { editions } = setupOf(board);
		if (editions.paced) return card(words.rarePins, attendees.draw(), more(words.releaseTitle, words.release.map(text => h("p", {}, text))));
		const limitsCanChange = expectedAttendees(editions) > 0 && !packPins(editions).some(pin => pin.limit && pin.issued);
		return card(words.rarePins,
			limitsCanChange && attendees.draw(),
			h("p", {}, words.weighted),
			actions(button(words.pace, { run: () => startPacing(board) })));
	}

	return { draw };
}
