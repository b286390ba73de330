/** The control with which attendees choose their language. */

import { Refused } from "../../lib/api.js";
import { make } from "../../lib/dom.js";
import { downloadLanguage } from "../../lib/offline.js";
import { lang, languageNames, switchLanguage } from "../../lib/words.js";
import words from "../../words/language.js";
import { clearProblems, describe } from "./screen.js";

/**
 * A choice reloads the page, so use this only on screens that a reload restores.
 * @param {{ save: (tag: string) => Promise<unknown>, hasUnsavedCard: () => boolean }} [account] save stores the choice there
 */
export function languageChoice(account) {
	const select = make("select", { name: "language", ariaLabel: words.choose },
		...Object.entries(languageNames).map(([tag, name]) => make("option", { value: tag, lang: tag, selected: tag === lang }, name)));
	const element = make("label", { className: "language" }, select);

	/** @param {string} reason */
	function refuse(reason) {
		const failure = make("p", { className: "failure", role: "alert" }, reason);
		select.value = lang;
		element.after(failure);
		failure.scrollIntoView({ block: "nearest" });
	}

	select.addEventListener("change", async () => {
		const tag = select.value;
		clearProblems();
		if (account?.hasUnsavedCard()) return refuse(words.saveFirst);
		try {
			await downloadLanguage(tag);
			if (select.value === tag) await account?.save(tag);
			if (select.value === tag) switchLanguage(tag); // unless a later choice has replaced this one
		} catch (error) {
			refuse(error instanceof Refused && !error.passes ? describe(error) : words.offline);
		}
	});
	return element;
}
