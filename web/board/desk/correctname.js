/** Corrects the name on a person's invitation, which their badge prints. */

import { Refused } from "../../lib/api.js";
import { ask, button, make } from "../../lib/dom.js";
import words from "../../words/board/main.js";
import { describeError } from "../errors.js";
import { verbatim } from "./format.js";

/** @param {unknown} error */
function explain(error) {
	if (!(error instanceof Refused)) return describeError(error);
	/** @type {Record<string, string>} */
	const texts = { STALE: words.changedElsewhere, CLOSED: words.correctName.closed, ...words.detailProblems };
	return texts[error.metadata.problem ?? error.reason] ?? describeError(error);
}

/**
 * After a failure, the form reopens as it was typed.
 * @param {import("../board.js").Call} call @param {import("../../lib/api.js").Message} invitation @param {() => Promise<void>} reload
 */
export const correctNameButton = (call, { id, attendee }, reload) => button(words.correctName.title, async () => {
	const { title, means, save } = words.correctName, was = attendee?.name ?? "", error = make("p", { className: "error", role: "alert" });
	const input = make("input", { value: was, required: true, dir: "auto", ...verbatim, autocapitalize: "words" });
	const label = make("label", {}, words.details.name, input);
	while (await ask(title, [means], { yes: save }, words.no, label, error)) {
		error.textContent = await call("OrganiserService/CorrectName", { id, name: input.value, was }).then(() => "", explain);
		if (!error.textContent) break;
	}
	await reload();
});
