/** Reed-Solomon error correction in GF(256). Polynomials list their lowest coefficient first. */

import { multiply } from "../../lib/qrspec.js";

/** The powers of 2, which generates the field. */
const powers = [1];
while (powers.length < 255) powers.push(multiply(powers[powers.length - 1], 2));

/** @param {number} a @param {number} b not 0 */
const divide = (a, b) => multiply(a, powers[(255 - powers.indexOf(b)) % 255]);

/** @param {number[]} polynomial @param {number} x */
const evaluate = (polynomial, x) => polynomial.reduceRight((sum, term) => multiply(sum, x) ^ term, 0);

/** Returns coefficient n of a product. @param {number[]} a @param {number[]} b @param {number} n */
const productTerm = (a, b, n) => a.reduce((sum, term, i) => i > n ? sum : sum ^ multiply(term, b[n - i]), 0);

/** Returns the polynomial with one root for each error (Berlekamp-Massey). @param {number[]} syndromes */
function errorLocator(syndromes) {
	let locator = [1, ...syndromes.map(() => 0)], previous = locator, errors = 0;
	for (let n = 0; n < syndromes.length; n++) {
		previous = [0, ...previous];
		const discrepancy = productTerm(locator, syndromes, n), next = locator.map((term, i) => term ^ multiply(discrepancy, previous[i]));
		if (discrepancy && 2 * errors <= n) {
			const scale = divide(1, discrepancy);
			previous = locator.map(term => multiply(term, scale));
			errors = n + 1 - errors;
		}
		locator = next;
	}
	return locator.slice(0, errors + 1);
}

/**
 * Returns a block's corrected data, or null if it has too many errors.
 * @param {number[]} block data followed by error correction codewords
 * @param {number} check the number of error correction codewords
 */
export function correct(block, check) {
	const word = block.toReversed(), syndromes = powers.slice(0, check).map(x => evaluate(word, x));
	const locator = errorLocator(syndromes), errors = locator.length - 1;
	// The smallest codes reserve two codewords for detection. Otherwise noise would pass as data too often.
	if (2 * errors > (check > 10 ? check : check - 2)) return null;
	const evaluator = syndromes.map((_, n) => productTerm(locator, syndromes, n)), oddTerms = locator.map((term, i) => i % 2 * term);
	let corrected = 0;
	for (let i = 0; i < word.length; i++) {
		const x = powers[(255 - i) % 255];
		if (evaluate(locator, x)) continue;
		word[i] ^= divide(evaluate(evaluator, x), evaluate(oddTerms, x)); // Forney's formula
		corrected++;
	}
	return corrected === errors ? word.slice(check).reverse() : null;
}
