/** The page "Look and teams". #look?section=teams scrolls to the teams. */

import { brand, refreshBrand } from "../../lib/brand.js";
import { make } from "../../lib/dom.js";
import consoleWords from "../../words/board/console.js";
import words from "../../words/board/look.js";
import { card, pageHeader } from "../parts.js";
import { phonePreview } from "../preview.js";
import { collectiblesCard } from "./look/collectibles.js";
import { colourForm } from "./look/colour.js";
import { branding } from "./look/items.js";
import { logoCard } from "./look/logo.js";
import { teamsCard } from "./look/teams.js";

/**
 * @typedef {object} Look what the parts of this page share
 * @property {import("../router.js").Board} board
 * @property {Map<string, string>} unsaved the URLs of the pictures that are chosen but not saved, by item
 * @property {(draft: import("../preview.js").Draft) => void} preview changes these parts of the preview
 * @property {ReturnType<typeof phonePreview>["turnTo"]} turnTo
 * @property {() => void} render
 */

/** @param {import("../router.js").Board} board @returns {import("../router.js").Page} */
export function page(board) {
	const phone = phonePreview(board);
	/** @type {import("../preview.js").Draft} */
	let draft = {};
	/** @type {Look} */
	const look = { board, unsaved: new Map(), preview: changes => phone.show(draft = { ...draft, ...changes }), turnTo: phone.turnTo, render };
	const start = make("p", { className: "lead" }, words.start);
	const logo = logoCard(look), colour = colourForm(look), collectibles = collectiblesCard(look), teams = teamsCard(look);
	const content = make("div", { className: "split", hidden: true }, make("div", { className: "stack" },
		start, logo.element, card(words.colour, colour.element), teams.element, collectibles.element), phone.element);

	function render() {
		if (!board.store.get(branding)) return;
		content.hidden = false;
		for (const part of [logo, colour, collectibles, teams]) part.render();
		start.hidden = !!brand.logo;
	}

	return {
		element: make("div", { id: "look" }, pageHeader(consoleWords.pages.look), content),
		needs: board.may("support", "audit", "direct") ? [branding, "OperatorService/GetRules"] : [branding],
		render,
		async open(query) {
			await Promise.all([board.store.refresh([branding]), refreshBrand(), teams.count()]);
			if (query.get("section") === "teams") teams.show();
		},
		tick: round => Promise.all([refreshBrand(), teams.tick(round)]),
	};
}
