/** Words errors for staff. Text that only the volunteer can use is folded away. */

import { Refused } from "../lib/api.js";
import { fill } from "../lib/dom.js";
import words from "../words/board/main.js";
import { withEventTimes } from "./dates.js";
import { technical } from "./parts.js";

/** Matches a flag, a command, an identifier, a Go list or network error, or a part of the server. */
const developerText = /(^|\s)--[a-z]|pinfold [a-z]|(^|\s)\w+_\w+[\s:,]|\["|dial tcp|\b(vault|nats|jetstream|rpc)\b/i;
/** Matches the path of a request's field, with which a gateway begins some errors. */
const fieldPath = /^[a-z][\w.[\]]*: /;

/** @param {any} error @returns {[text: string, detail?: string]} */
function explain(error) {
	if (error instanceof TypeError || error instanceof DOMException && error.name !== "AbortError") return [words.pageFailed, String(error)];
	if (!(error instanceof Refused)) return [error?.message ?? ""];
	if (error.passes) return [words.unavailable];
	const message = withEventTimes(error.message.replace(`${error.reason}: `, "")), text = message.replace(fieldPath, "");
	if (error.reason && !developerText.test(text)) return [text.replace(/^./, first => first.toUpperCase())];
	return [/** @type {Record<string, string>} */ (words.errors)[error.reason] ?? words.serverFailed, message];
}

/** Words an error; "" if there is nothing to report. @param {any} error */
export const describeError = error => explain(error)[0];

/** Words an error, followed by any technical details. @param {any} error */
export function errorNodes(error) {
	const [text, detail] = explain(error);
	return [...text ? [new Text(text)] : [], ...detail ? [technical(detail)] : []];
}

/** Shows an error that may repeat, without closing its details. @param {HTMLElement} place @param {any} [error] without one, the place is emptied */
export const showError = (place, error) => fill(place, explain(error), () => errorNodes(error));
