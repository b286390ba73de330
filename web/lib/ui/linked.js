/** Turns the web addresses in a text into links. internal/organiser/letter/web_address.go does the same for mail. */

import { h } from "./draw.js";

/** Excludes the scripts in which a sentence continues after an address without a space. */
const letter = String.raw`(?:[^\P{L}\p{sc=Han}\p{sc=Hiragana}\p{sc=Katakana}\p{sc=Hangul}\p{sc=Thai}]|[\p{M}\d])`;
const host = `${letter}(?:(?:[.:@_]|-*)${letter})*`;
const character = `(?:${letter}|[/=_#.,:;!?'*+~%&@$|-])`;
const brackets = String.raw`[(\[]${character}*[)\]]`;
const path = `[/?#](?:${character}|${brackets})*(?:${letter}|[/=_#-]|${brackets})`;
/** Captures an address in a sentence, without the punctuation after it. */
const address = new RegExp(String.raw`\b((?:(?:[Hh]ttps?|HTTPS?)://|[Ww]{3}\.)${host}(?:${path}|/)?)`, "u");

/** @param {string} text @param {import("./draw.js").Props<HTMLAnchorElement>} [props] for each link */
export const withLinks = (text, props) => text.split(address).map((part, i) => {
	if (i % 2 === 0) return part;
	const href = /^www\./i.test(part) ? `https://${part}` : part;
	return h("a", { href, dir: "ltr", target: "_blank", rel: "noopener noreferrer", ...props }, part);
});
