/** Turns a catalogue's messages into strings and functions. It mirrors package i18n, and runs in old browsers too. */

const placeholder = /\{(\w+)\}/g, pluralForms = ["zero", "one", "two", "few", "many", "other"];

/** Returns the locale for a language's numbers and dates. Its digits are always Latin, which older browsers do not use for Arabic. @param {string} tag */
export const localeOf = tag => `${tag}-u-nu-latn`;

/** @typedef {Record<string, string | number | bigint>} Values */

/**
 * Replaces each message that has placeholders or plural forms with a function of its values.
 * @param {any} text a message, or a list or group of messages @param {string} tag the language @param {string} direction
 * @returns {any}
 */
export function compile(text, tag, direction) {
	/** Isolating a value stops it from reordering the text around it. @param {Values[string]} value */
	const show = value => typeof value !== "string" ? value.toLocaleString(localeOf(tag)) : direction === "rtl" ? `\u2068${value}\u2069` : value;
	/** @param {string} message @param {Values} values */
	const fill = (message, values) => message.replace(placeholder, (_, name) => show(values[name] ?? ""));
	if (typeof text === "string") return text.includes("{") ? (/** @type {Values} */ values) => fill(text, values) : text;
	if (Array.isArray(text)) return text.map(item => compile(item, tag, direction));
	if (text.other !== undefined && Object.keys(text).every(key => pluralForms.includes(key))) {
		/** @type {Intl.PluralRules | undefined} */
		let rules;
		return (/** @type {Values} */ values) => fill(text[(rules ??= new Intl.PluralRules(tag)).select(Number(values.n))] ?? text.other, values);
	}
	return Object.fromEntries(Object.entries(text).map(([key, item]) => [key, compile(item, tag, direction)]));
}

/** Formats an entry of a table in which only some entries have placeholders. @template V @param {string | ((values: V) => string)} message @param {V} values */
export const format = (message, values) => typeof message === "string" ? message : message(values);

/** Removes the marks that isolate values, which other programs may show as boxes. @param {string} text */
export const withoutMarks = text => text.replace(/[\u2068\u2069]/g, "");

/** The value of a placeholder that `withNode` replaces. */
export const slot = "\ufffc";

/** Returns the parts of a text, with a node in place of `slot`. @template T @param {string} text @param {T} node */
export function withNode(text, node) {
	const [before, after] = text.split(slot);
	return [before, node, after];
}
