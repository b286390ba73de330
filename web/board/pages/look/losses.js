/** Says what attendees lose by a change of the teams. */

import { confirmDanger } from "../../../lib/ui/dialog.js";
import shared from "../../../words/board/console.js";
import words from "../../../words/board/look.js";
import { send } from "./items.js";

/** @import { TeamLoss } from "../../../lib/messages.js" */

const shownLosses = 5;

/**
 * Resolves to the losses that saving the teams would cause, the largest first.
 * @param {import("../../router.js").Board} board @param {string | undefined} list as JSON; undefined goes back to the file
 */
export async function teamLosses(board, list) {
	const { losses = [] } = await send(board, { item: "teams", dryRun: true, ...list === undefined && { change: "BRANDING_CHANGE_RESET" } }, list);
	return losses.toSorted((a, b) => b.attendees - a.attendees || b.members - a.members);
}

/** A paragraph for each team; none if nobody loses anything. @param {TeamLoss[]} losses */
export const describeLosses = losses => [
	...losses.slice(0, shownLosses).map(({ name, removed, members, attendees, counted }) => [
		(removed ? words.teamRemoved : words.membersLeave)({ name, n: members }),
		counted ? attendees > members && words.pinLost({ n: attendees }) : words.pinLostUncounted,
	].filter(Boolean).join(" ")),
	...losses.length > shownLosses ? [words.moreLosses({ n: losses.length - shownLosses })] : [],
];

/** @param {TeamLoss[]} losses */
export const confirmLosses = losses => confirmDanger({
	title: words.lossAsk,
	lines: [...describeLosses(losses), words.lossUndo],
	confirm: words.lossSave,
	cancel: shared.cancel,
});
