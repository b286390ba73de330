/** The Help desk page. #desk?wearer=ID opens a person. */

import { focus, h } from "../../lib/ui/draw.js";
import words from "../../words/board/console.js";
import { desk } from "../desk.js";
import { pageHeader, pageURL } from "../parts.js";
import { leftoverImport } from "./guests/leftover.js";

/** The person on screen is reloaded once in this many rounds of polling. */
const reloadRounds = 5;

/** @param {import("../router.js").Board} board @returns {import("../router.js").Page} */
export function page(board) {
	const { store } = board;
	const help = desk(board);
	return {
		draw: () => h("div", { className: "narrow" }, pageHeader(words.pages.desk), leftoverImport(board), help.draw()),
		async open(query) {
			const wearer = query.get("wearer");
			if (wearer) {
				history.replaceState(null, "", pageURL("desk")); // the next search must not be undone by a reload
				await help.open(wearer);
			} else if (!matchMedia("(pointer: coarse)").matches) { // an on-screen keyboard would cover the page
				focus("#who");
			}
		},
		tick: round => round % reloadRounds === 0 && !store.error("OperatorService/GetState") && help.poll(),
	};
}
