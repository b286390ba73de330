/** The Services page: the rate of taps, their outcomes and the standing of each service. */

import { h } from "../../lib/ui/draw.js";
import words from "../../words/board/console.js";
import { games } from "../games.js";
import { pageHeader } from "../parts.js";

/** @param {import("../router.js").Board} board @returns {import("../router.js").Page} */
export function page({ store }) {
	const figures = games(store);
	return {
		draw: () => h("div", {}, pageHeader(words.pages.services), figures.draw()),
		update: figures.update,
	};
}
