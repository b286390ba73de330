/** One-time codes as people see, type and paste them. */

import { unescapeLink } from "./rewritten.js";
import { publicURL } from "./site.js";

const alphabet = "abcdefghijklmnopqrstuvwxyz234567";
/** Digits that no code contains, and the letters that people mistake for them. @type {Record<string, string>} */
const lookalikes = { 0: "o", 1: "i", 8: "b" };

/** Converts the digits that Arabic, Persian and full-width keyboards type. @param {string} text */
export const latinDigits = text => text.normalize("NFKC").replace(/[\u0660-\u0669\u06f0-\u06f9]/g, digit => String(digit.charCodeAt(0) % 16));

/**
 * Extracts a code from typed text or a pasted link. It ignores case, spaces, hyphens and invisible characters.
 * @param {string} text
 * @returns {string | undefined} the 16 lower-case characters, or undefined if the text is not a code
 */
export function parseCode(text) {
	const plain = latinDigits(text).toLowerCase().replace(/\p{Cf}/gu, "");
	const code = (unescapeLink(plain).match(/(?:#|%23)pin(?:=|%3d)([a-z0-9-]*)/)?.[1] ?? plain).replace(/[\s\p{Pd}\u2212\u30fc]/gu, "").replace(/[018]/g, digit => lookalikes[digit]);
	return /^[a-z2-7]{16}$/.test(code) ? code : undefined;
}

/** Formats a code or a pin id for reading aloud, as ABCD-EFGH-IJKL-MNOP. @param {string} code */
export const grouped = code => code.toUpperCase().replace(/(.{4})(?=.)/g, "$1-");

/** The link that opens the companion with a code. @param {string} code */
export const codeLink = code => `${publicURL}/#pin=${code}`;

/** Generates a code from 80 random bits. */
export const randomCode = () => Array.from(crypto.getRandomValues(new Uint8Array(16)), byte => alphabet[byte % 32]).join("");
