/** Decodes a square of modules, in which positive values are dark. */

import { blockLayout, dataModules, formatBits, formatModules, masks, template } from "../../lib/qrspec.js";
import { correct } from "./reedsolomon.js";
import { parseSegments } from "./segments.js";

/** Returns the level and mask that best match both copies of the format information, or null. @param {number[][]} rows */
function readFormat(rows) {
	const darkCopies = formatModules(rows.length).map(copies => copies.filter(([x, y]) => rows[y][x] > 0).length);
	let best = null, fewest = 9;
	for (let level = 0; level < 4; level++) for (let mask = 0; mask < masks.length; mask++) {
		const bits = formatBits(level, mask), errors = darkCopies.reduce((sum, dark, i) => sum + (bits >> i & 1 ? 2 - dark : dark), 0);
		if (errors < fewest) [fewest, best] = [errors, { level, mask }];
	}
	return best;
}

/** Splits codewords into their blocks. @param {Uint8Array} codewords @param {number} count @param {number} check */
function deinterleave(codewords, count, check) {
	const length = codewords.length - count * check, longer = length % count;
	/** @type {number[][]} */
	const blocks = Array.from({ length: count }, () => []);
	// The last round of data skips the first blocks, which are one codeword shorter.
	codewords.forEach((codeword, i) => blocks[(i < length - longer ? i : i + count - longer) % count].push(codeword));
	return blocks;
}

/** Returns the text, or null if it cannot be recovered. @param {number[][]} rows */
export function readSymbol(rows) {
	const version = (rows.length - 17) / 4, format = readFormat(rows);
	if (!format) return null;
	const [total, count, check] = blockLayout(version, format.level), codewords = new Uint8Array(total), data = [];
	dataModules(template(version, 0)).slice(0, 8 * total).forEach(([x, y], bit) => {
		if ((rows[y][x] > 0) !== (masks[format.mask](x, y) === 0)) codewords[bit >> 3] |= 128 >> bit % 8;
	});
	for (const block of deinterleave(codewords, count, check)) {
		const corrected = correct(block, check);
		if (!corrected) return null;
		data.push(...corrected);
	}
	return parseSegments(data, version);
}
