/** Corrects the name on a person's invitation, which their badge prints. */

import { Refused } from "../../lib/api.js";
import { button } from "../../lib/ui/action.js";
import { ask } from "../../lib/ui/dialog.js";
import { h } from "../../lib/ui/draw.js";
import { bind } from "../../lib/ui/edits.js";
import words from "../../words/board/main.js";
import { describeError } from "../errors.js";
import { verbatim } from "./format.js";

/** @import { Message } from "../../lib/api.js" */
/** @import { Tools } from "./person.js" */

/** @param {unknown} error */
function explain(error) {
	if (!(error instanceof Refused)) return describeError(error);
	/** @type {Record<string, string>} */
	const texts = { STALE: words.changedElsewhere, CLOSED: words.correctName.closed, ...words.detailProblems };
	return texts[error.metadata.problem ?? error.reason] ?? describeError(error);
}

/** After a failure, the form reopens as it was typed. @param {Tools} tools @param {Message} invitation */
async function correctName({ call, save }, { id, attendee }) {
	const { title, means } = words.correctName;
	const was = String(attendee?.name ?? "");
	let name = was;
	let error = "";
	const content = () => [
		h("label", {}, words.details.name,
			h("input", { required: true, dir: "auto", ...verbatim, autocapitalize: "words", ...bind(name, typed => name = typed) })),
		h("p", { className: "error", role: "alert" }, error),
	];
	while (await ask({ title, lines: [means], content, answers: { yes: words.correctName.save }, cancel: words.no })) {
		error = await save(() => call("OrganiserService/CorrectName", { id, name, was })).then(() => "", explain);
		if (!error) return;
	}
}

/** @param {Tools} tools @param {Message} invitation */
export const correctNameButton = (tools, invitation) => button(words.correctName.title, { run: () => correctName(tools, invitation) });
