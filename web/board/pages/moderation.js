/** The Moderation page. */

import { make } from "../../lib/dom.js";
import words from "../../words/board/console.js";
import { operatorLabel } from "../desk/names.js";
import { moderationPanel } from "../moderation.js";
import { openPerson, pageHeader } from "../parts.js";

/** The reports are reloaded once in this many rounds of polling. */
const reloadRounds = 3;

/** @param {import("../router.js").Board} board @returns {import("../router.js").Page} */
export function page(board) {
	const staff = (/** @type {string} */ name) => operatorLabel(board, name);
	const { element, refresh } = moderationPanel({ call: board.api.desk, openPerson, staff }, detail => dispatchEvent(new CustomEvent("reports", { detail })));
	return { element: make("div", {}, pageHeader(words.pages.moderation), element), open: refresh, tick: round => round % reloadRounds === 0 && refresh() };
}
