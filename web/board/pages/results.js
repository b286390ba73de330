/** The Results page. */

import { make } from "../../lib/dom.js";
import { inLanguage } from "../../lib/words.js";
import * as languages from "../../words/console.js";
import { openPerson, pageHeader } from "../parts.js";
import { reportPanel } from "../report.js";
import { winnersPanel } from "../winners.js";

const words = inLanguage(languages);
/** The winners are reloaded once in this many rounds of polling. */
const reloadRounds = 6;

/** @param {import("../router.js").Board} board @returns {import("../router.js").Page} */
export function page({ api, may }) {
	const winners = may("support", "audit") ? winnersPanel({ call: api.desk, may, openPerson }) : undefined;
	return {
		element: make("div", {}, pageHeader(words.pages.results), winners?.element, reportPanel({ api, may })),
		open: () => winners?.refresh(),
		tick: round => round % reloadRounds === 0 && winners?.refresh(),
	};
}
