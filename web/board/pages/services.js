/** The Services page: the rate of taps, their outcomes and the standing of each service. */

import { make } from "../../lib/dom.js";
import { inLanguage } from "../../lib/words.js";
import * as languages from "../../words/console.js";
import { games } from "../games.js";
import { pageHeader } from "../parts.js";

const words = inLanguage(languages);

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
