/** Words errors for staff. Text that only the volunteer can use is folded away. */

import { Refused } from "../lib/api.js";
import words from "../words/board/main.js";
import { withEventTimes } from "./dates.js";
import { technical } from "./parts.js";

/** Matches a flag, a command, an identifier, a Go list or network error, or a part of the server. */
const developerText = /(^|\s)--[a-z]|pinfold [a-z]|(^|\s)\w+_\w+[\s:,]|\["|dial tcp|\b(vault|nats|jetstream|rpc)\b/i;
/** Matches the path of a request's field, with which a gateway begins some errors. */
const fieldPath = /^[a-z][\w.[\]]*: /;

/** @param {any} error @returns {{ text: string, detail?: string }} */
function explain(error) {
	if (error instanceof TypeError || error instanceof DOMException && error.name !== "AbortError") return { text: words.pageFailed, detail: String(error) };
	if (!(error instanceof Refused)) return { text: error?.message ?? "" };
	if (error.passes) return { text: words.unavailable };
	const message = withEventTimes(error.message.replace(`${error.reason}: `, ""));
	const text = message.replace(fieldPath, "");
	if (error.reason && !developerText.test(text)) return { text: text.replace(/^./, first => first.toUpperCase()) };
	return { text: /** @type {Record<string, string>} */ (words.errors)[error.reason] ?? words.serverFailed, detail: message };
}

/** Words an error; "" if there is nothing to report. @param {any} error */
export const describeError = error => explain(error).text;

/** Draws an error's text and any technical details. Without an error, it draws nothing. @param {unknown} error */
export function drawError(error) {
	const { text, detail } = explain(error);
	return [text, detail && technical(detail)];
}
