/** The first tab of a keepsake: what happened, and saving or deleting the copy. */

import { button } from "../../lib/ui/action.js";
import { confirmDanger } from "../../lib/ui/dialog.js";
import { h } from "../../lib/ui/draw.js";
import friendWords from "../../words/friends.js";
import words from "../../words/keepsake.js";
import { completePages } from "../model/editions.js";
import { contactsOf } from "../model/waiting.js";
import { saveButton } from "./contact.js";
import { downloadHelp } from "./download.js";
import { addressOf } from "./earlier.js";
import { eventLinks } from "./links.js";
import { recapLink } from "./schedule.js";
import { actionMenu, dateTime } from "./screen.js";
import { completedText } from "./trade-complete.js";
import { ownPin } from "./wearing.js";

const { count, no } = friendWords;

/**
 * @param {import("../model/visit.js").Visit} visit
 * @param {object} options
 * @param {keyof typeof words.why} options.why the copy is read-only
 * @param {boolean} options.back whether to link to the current event
 * @param {() => Promise<void>} options.remove deletes the copy
 * @param {() => Promise<void>} [options.signIn]
 * @returns {import("./screen.js").View}
 */
export function keepsakeHome(visit, { why, back, remove, signIn }) {
	const { store } = visit;
	const [title, text] = words.why[why];
	const completed = completedText(completePages(visit.trading.entries));
	const menu = { className: "exports" };

	async function confirmRemoval() {
		if (await confirmDanger({ title: words.removeAsk, lines: [words.removeMeans], confirm: words.removeNow, cancel: no })) await remove();
	}

	const draw = () => h("section", { className: "keepsake" },
		h("div", { className: "title" },
			h("h1", {}, title),
			h("p", {}, text, " ", store.updatedMs > 0 && words.updated({ date: dateTime(store.updatedMs) }))),
		why === "reopened" && signIn && actionMenu(action => button(words.signIn, { className: "act", action, run: signIn }), menu),
		h("a", { href: "#friends", className: "felt" },
			ownPin(visit),
			h("strong", {}, count({ n: store.friends.length })),
			completed && h("b", { className: "chip rare" }, completed)),
		actionMenu(action => [
			contactsOf(visit).length > 0 && saveButton(visit, { place: "keepsake", action }),
			recapLink(),
			back && h("a", { href: addressOf(), className: "button" }, words.back),
		], menu),
		downloadHelp("keepsake"),
		h("small", {}, words.onlyHere),
		h("h2", {}, words.data),
		actionMenu(action => [
			why === "finished" && signIn && button(words.serverData, { action, run: signIn }),
			button(words.remove, { className: "danger", action, run: confirmRemoval }),
		], menu),
		eventLinks());
	return { draw };
}
