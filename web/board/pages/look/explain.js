/** Words the gateway's refusals of branding items. */

import { Refused } from "../../../lib/api.js";
import shared from "../../../words/board/console.js";
import words from "../../../words/board/look.js";
import tradingWords from "../../../words/board/trading.js";
import { describeError } from "../../errors.js";
import { technical } from "../../parts.js";

export const isStale = (/** @type {unknown} */ error) => error instanceof Refused && error.reason === "STALE";

/** Words an error about an item. @param {unknown} error @param {string} name @returns {string} */
export function explain(error, name) {
	if (!(error instanceof Refused) || error.passes) return describeError(error);
	if (isStale(error)) return words.stalePicture;
	if (error.reason === "UPLOAD_TOO_LARGE") return words.full;
	if (error.reason === "CLOSED" && name.startsWith("edition")) return tradingWords.finished;
	if (error.metadata.field === "twin") return tradingWords.twin;
	if (error.reason !== "MALFORMED") return shared.notSaved;
	const { problem, other } = error.metadata;
	const aboutName = { no_name: words.noName, long_name: words.longName, taken: words.takenName({ name: other }) }[problem];
	return aboutName ?? (name === "teams" ? words.badList : words.badImage);
}

/** The same, followed by the gateway's own words. @param {unknown} error @param {string} name */
export const explainFully = (error, name) => [
	explain(error, name),
	error instanceof Refused && !error.passes && !isStale(error) && technical(error.message),
];
