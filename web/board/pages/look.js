/** The page "Look and teams". #look?section=teams and #look?section=links scroll to those cards. */

import { brand, pollBrand, refreshBrand } from "../../lib/brand.js";
import { h } from "../../lib/ui/draw.js";
import consoleWords from "../../words/board/console.js";
import words from "../../words/board/look.js";
import { card, pageHeader } from "../parts.js";
import { phonePreview } from "../preview.js";
import { collectiblesCard } from "./look/collectibles.js";
import { colourForm } from "./look/colour.js";
import { branding } from "./look/items.js";
import { linksCard } from "./look/links.js";
import { logoCard } from "./look/logo.js";
import { Pictures } from "./look/picture.js";
import { teamsCard } from "./look/teams.js";

/**
 * @typedef {object} Look what the parts of this page share
 * @property {import("../router.js").Board} board
 * @property {Pictures} pictures
 * @property {ReturnType<typeof phonePreview>["turnTo"]} turnTo
 */

/** @param {import("../router.js").Board} board @returns {import("../router.js").Page} */
export function page(board) {
	const phone = phonePreview(board);
	/** @type {Look} */
	const look = { board, pictures: new Pictures(board), turnTo: phone.turnTo };
	const logo = logoCard(look);
	const colour = colourForm(board);
	const links = linksCard(look);
	const collectibles = collectiblesCard(look);
	const teams = teamsCard(look);

	const drawContent = () => h("div", { className: "split" },
		h("div", { className: "stack" },
			!brand.logo && h("p", { className: "lead" }, words.start),
			logo.draw(),
			card(words.colour, colour.draw()),
			links.draw(),
			teams.draw(),
			collectibles.draw()),
		phone.draw({ ...logo.draft(), ...colour.draft(), ...links.draft(), ...teams.draft(), ...collectibles.draft() }));

	return {
		draw: () => h("div", { id: "look" }, pageHeader(consoleWords.pages.look), board.store.get(branding) && drawContent()),
		needs: board.may("support", "audit", "direct") ? [branding, "OperatorService/GetRules"] : [branding],
		async open(query, left) {
			await Promise.all([board.store.refresh([branding]), refreshBrand(), teams.count()]);
			if (query.get("section") === "teams" && !left.aborted) teams.reveal();
			if (query.get("section") === "links" && !left.aborted) links.reveal();
		},
		update: teams.update,
		tick: round => Promise.all([pollBrand(), teams.tick(round)]),
	};
}
