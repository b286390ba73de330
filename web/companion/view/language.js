/** The control with which attendees choose their language. */

import { Refused } from "../../lib/api.js";
import { make } from "../../lib/dom.js";
import { downloadLanguage } from "../../lib/offline.js";
import { lang, languageNames, switchLanguage } from "../../lib/words.js";
import words from "../../words/language.js";
import { clearProblems, describe } from "./screen.js";

/**
 * A choice reloads the page, so use this only on screens that a reload restores.
 * @param {(tag: string) => Promise<unknown>} [save] stores the choice in the account
 */
export function languageChoice(save) {
	const select = make("select", { name: "language", ariaLabel: words.choose },
		...Object.entries(languageNames).map(([tag, name]) => make("option", { value: tag, lang: tag, selected: tag === lang }, name)));
	const element = make("label", { className: "language" }, select);
	select.addEventListener("change", async () => {
		const tag = select.value;
		clearProblems();
		try {
			await downloadLanguage(tag);
			if (select.value === tag) await save?.(tag);
			if (select.value === tag) switchLanguage(tag); // unless a later choice has replaced this one
		} catch (error) {
			select.value = lang;
			const failure = make("p", { className: "failure", role: "alert" }, error instanceof Refused && !error.passes ? describe(error) : words.offline);
			element.after(failure);
			failure.scrollIntoView({ block: "nearest" });
		}
	});
	return element;
}
