/** Parses a code's data into text: numeric, alphanumeric and UTF-8 byte segments. */

const alphabet = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ $%*+-./:";

/**
 * For each mode: the bits of the character count before and from version 10, and the bits of a group of 1, 2 or 3 characters.
 * @type {Record<number, { radix: number, countBits: number[], groupBits: number[] } | undefined>}
 */
const modes = {
	1: { radix: 10, countBits: [10, 12], groupBits: [4, 7, 10] },
	2: { radix: 45, countBits: [9, 11], groupBits: [6, 11] },
	4: { radix: 256, countBits: [8, 16], groupBits: [8] },
};

const characterSetMode = 7, utf8 = 26;

/** Returns null if the data is malformed, or uses another mode or character set. @param {number[]} data @param {number} version */
export function parseSegments(data, version) {
	const bytes = [], end = 8 * data.length;
	let position = 0;
	/** @param {number} bits */
	const read = bits => {
		let value = 0;
		for (; bits > 0; bits--, position++) value = value << 1 | data[position >> 3] >> (7 - position % 8) & 1;
		return value;
	};
	while (position + 4 <= end) {
		const indicator = read(4), mode = modes[indicator];
		if (indicator === 0) break;
		if (indicator === characterSetMode && read(8) === utf8) continue;
		if (!mode) return null;
		const { radix, countBits, groupBits } = mode;
		for (let left = read(countBits[version < 10 ? 0 : 1]); left > 0; left -= groupBits.length) {
			const length = Math.min(left, groupBits.length), group = read(groupBits[length - 1]);
			if (position > end || group >= radix ** length) return null;
			for (let i = length - 1; i >= 0; i--) bytes.push(radix === 256 ? group : alphabet.charCodeAt(Math.floor(group / radix ** i) % radix));
		}
	}
	try {
		return new TextDecoder("utf-8", { fatal: true }).decode(Uint8Array.from(bytes));
	} catch {
		return null;
	}
}
