/** The card about rare pins: how many there are, and how packs draw them. */

import { button } from "../../../lib/ui/action.js";
import { confirmDanger } from "../../../lib/ui/dialog.js";
import { h } from "../../../lib/ui/draw.js";
import common from "../../../words/board/console.js";
import words from "../../../words/board/trading.js";
import { actions, announce, callout, card, more } from "../../parts.js";
import { attendeesPerRareCopy, change, eventSize, expectedAttendees, isOutgrown, packPins, setupOf } from "./editions.js";
import { attendeesForm } from "./forms.js";
import { defaultLimit } from "./limits.js";

/** @import { Board } from "../../router.js" */

/** Returns the median limit, or 0. A weighted event does not record which limits were typed. @param {import("../../../lib/messages.js").Editions} editions */
function usualLimit(editions) {
	const limits = packPins(editions).map(({ limit }) => limit).filter(Boolean).sort((a, b) => a - b);
	return limits[Math.floor(limits.length / 2)] ?? 0;
}

/** @param {Board} board */
async function startPacing(board) {
	const lines = [words.paceMeans, words.upgradeFirst];
	if (setupOf(board).limitsFixed) lines.push(words.audited);
	if (!await confirmDanger({ title: words.paceAsk, lines, confirm: words.paceConfirm, cancel: common.cancel })) return;
	const usual = usualLimit(setupOf(board).editions);
	const attendees = usual * attendeesPerRareCopy || eventSize(setupOf(board));
	await change(board, editions => {
		if (editions.paced) return false;
		const { limitsFixed, guests = 0 } = setupOf(board);
		for (const pin of packPins(editions)) {
			if (!limitsFixed && pin.limit === usual) pin.limit &&= defaultLimit(Math.max(attendees, guests));
		}
	}, { draw: "DRAW_PACED", attendees });
	announce(common.saved);
}

/** @param {Board} board */
export function rareCard(board) {
	const attendees = attendeesForm(board);

	function draw() {
		const { editions, guests, pacedAttendees } = setupOf(board);
		if (editions.paced) {
			return card(words.rarePins,
				attendees.draw(),
				isOutgrown(setupOf(board)) && callout("warning", h("p", {}, words.outgrown({ n: pacedAttendees, guests }))),
				more(words.releaseTitle, words.release.map(text => h("p", {}, text))));
		}
		const limitsCanChange = expectedAttendees(editions) > 0 && !packPins(editions).some(pin => pin.limit && pin.issued);
		return card(words.rarePins,
			limitsCanChange && attendees.draw(),
			h("p", {}, words.weighted),
			actions(button(words.pace, { run: () => startPacing(board) })));
	}

	return { draw };
}
