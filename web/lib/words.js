/** What people read, in their language. web/words/PART.js has the words of each part, in all languages. start.js loads this in old browsers too. */

const wanted = [new URLSearchParams(location.search).get("lang") || "", ...navigator.languages].map(tag => tag.slice(0, 2));

/** That of ?lang=, or else the first of the reader's that the pages speak. */
export const lang = /** @type {"en" | "ja" | "fr"} */ (wanted.find(tag => ["en", "ja", "fr"].includes(tag)) || "en");
document.documentElement.lang = lang;

/** @template T @param {{ en: T, ja: T, fr: T }} words */
export const inLanguage = words => words[lang];
