/** Text search that ignores accents, case, width, spacing, punctuation and word order. */

/** Letters that Unicode does not decompose, and variants that keyboards disagree on. @type {Record<string, string>} */
const plain = { ß: "ss", æ: "ae", œ: "oe", ø: "o", ł: "l", đ: "d", ð: "d", þ: "th", ħ: "h", ı: "i", ς: "σ", ی: "ي", ک: "ك", "\u0640": "" };

/** The words of a text in the form that is compared. @param {string} text */
export const terms = text => text.normalize("NFKD").toLowerCase()
	.replace(/[\p{M}\p{Cf}]/gu, "")
	.replace(/[ァ-ヶ]/g, kana => String.fromCharCode(kana.charCodeAt(0) - 0x60)) // katakana to hiragana
	.replace(/[^ -~]/g, letter => plain[letter] ?? letter)
	.split(/[\s\p{P}+]+/u).filter(Boolean);

/** The text in which to look for terms. The name is there in both orders, for queries typed without spaces. @param {string} name @param {string[]} others */
export const searchable = (name, others) => [terms(name).reverse(), ...[name, ...others].map(terms)].map(words => words.join("")).join("\n");
