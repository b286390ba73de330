/** The control with which attendees choose their language. */

import { Refused } from "../../lib/api.js";
import { downloadLanguage } from "../../lib/offline.js";
import { Action } from "../../lib/ui/action.js";
import { component, h } from "../../lib/ui/draw.js";
import { Resource } from "../../lib/ui/resource.js";
import { lang, languageNames, switchLanguage } from "../../lib/words.js";
import words from "../../words/language.js";
import { Invalid } from "./invalid.js";
import { clearProblems, describe } from "./screen.js";

/** @typedef {{ save?: (tag: string) => Promise<unknown>, hasUnsavedCard?: boolean }} Account save stores the choice there */

/** @param {unknown} error */
function explain(error) {
	if (error instanceof Invalid) return error.message;
	return error instanceof Refused && !error.passes ? describe(error) : words.offline;
}

/** @param {Action} action */
const drawFailure = ({ error }) => !!error
	&& h("p", { className: "failure", role: "alert", onmount: message => message.scrollIntoView({ block: "nearest" }) }, explain(error));

/** A choice reloads the page, so use this only on screens that a reload restores. */
export const languageChoice = component((/** @type {Account} */ _) => {
	const download = new Resource(downloadLanguage);
	/** Each choice has its own action, because it replaces one that is in progress. */
	let action = new Action();

	/** @param {string} tag @param {Account} account */
	async function switchTo(tag, { save, hasUnsavedCard }) {
		if (hasUnsavedCard) {
			download.clear();
			throw new Invalid(words.saveFirst);
		}
		await download.open(tag);
		if (!download.hasKey(tag)) return;
		if (download.error) throw download.error;
		await save?.(tag);
		if (download.hasKey(tag)) switchLanguage(tag);
	}

	/** @param {string} tag @param {Account} account */
	async function choose(tag, account) {
		clearProblems();
		action = new Action();
		const succeeded = await action.run(() => switchTo(tag, account));
		if (!succeeded && download.hasKey(tag)) download.clear();
	}

	return account => [
		h("label", { className: "language" },
			h("select", {
				name: "language",
				ariaLabel: words.choose,
				value: download.key ?? lang, // the choice stays while the page reloads
				onchange: event => choose(event.target.value, account),
			}, Object.entries(languageNames).map(([tag, name]) => h("option", { value: tag, lang: tag }, name)))),
		drawFailure(action),
	];
});
