/** The Services page: the rate of taps, their outcomes and the standing of each service. */

import { make } from "../../lib/dom.js";
import words from "../../words/board/console.js";
import { games } from "../games.js";
import { pageHeader } from "../parts.js";

/** @param {import("../router.js").Board} board @returns {import("../router.js").Page} */
export function page({ store }) {
	const { element, show } = games();
	return {
		element: make("div", {}, pageHeader(words.pages.services), element),
		render() {
			const state = store.get("OperatorService/GetState");
			if (state) show(state);
		},
	};
}
