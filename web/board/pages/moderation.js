/** The Moderation page. */

import { h } from "../../lib/ui/draw.js";
import words from "../../words/board/console.js";
import { moderationPanel } from "../moderation.js";
import { pageHeader } from "../parts.js";

/** The reports are reloaded once in this many rounds of polling. */
const reloadRounds = 3;

/** @param {import("../router.js").Board} board @returns {import("../router.js").Page} */
export function page(board) {
	const panel = moderationPanel(board);
	return {
		draw: () => h("div", {}, pageHeader(words.pages.moderation), panel.draw()),
		open: panel.refresh,
		tick: round => round % reloadRounds === 0 && panel.poll(),
	};
}
