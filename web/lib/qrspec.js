/** The structure of QR codes of versions 1 to 10, shared by the encoder and the decoder. Levels are numbered M, L, H, Q from 0. */

/** For each version: total codewords, then for each level its blocks and error correction codewords per block. */
export const versions = [
	[26, 1, 10, 1, 7, 1, 17, 1, 13],
	[44, 1, 16, 1, 10, 1, 28, 1, 22],
	[70, 1, 26, 1, 15, 2, 22, 2, 18],
	[100, 2, 18, 1, 20, 4, 16, 2, 26],
	[134, 2, 24, 1, 26, 4, 22, 4, 18],
	[172, 4, 16, 2, 18, 4, 28, 4, 24],
	[196, 4, 18, 2, 20, 5, 26, 6, 18],
	[242, 4, 22, 2, 24, 6, 26, 6, 22],
	[292, 5, 22, 2, 30, 8, 24, 8, 20],
	[346, 5, 26, 4, 18, 8, 28, 8, 24],
];

/** Returns the total codewords, the blocks, and the error correction codewords per block. @param {number} version @param {number} level */
export const blockLayout = (version, level) => [0, 2 * level + 1, 2 * level + 2].map(i => versions[version - 1][i]);

/** Each mask inverts the modules for which it returns 0. @type {((x: number, y: number) => number)[]} */
export const masks = [
	(x, y) => (x + y) % 2,
	(_, y) => y % 2,
	x => x % 3,
	(x, y) => (x + y) % 3,
	(x, y) => ((y >> 1) + Math.floor(x / 3)) % 2,
	(x, y) => x * y % 2 + x * y % 3,
	(x, y) => (x * y % 2 + x * y % 3) % 2,
	(x, y) => ((x + y) % 2 + x * y % 3) % 2,
];

/** Multiplies in GF(256). @param {number} a @param {number} b */
export function multiply(a, b) {
	let product = 0;
	for (; b; b >>= 1, a = a << 1 ^ (a >> 7) * 0x11d) if (b & 1) product ^= a;
	return product;
}

/** Appends BCH check bits. @param {number} value @param {number} count @param {number} generator */
function bch(value, count, generator) {
	let rest = value;
	for (let i = 0; i < count; i++) rest = rest << 1 ^ (rest >> count - 1) * generator;
	return value << count | rest;
}

/** Encodes the 15 bits of format information. @param {number} level @param {number} mask */
export const formatBits = (level, mask) => bch(level << 3 | mask, 10, 0x537) ^ 0x5412;

/** Returns [x, y] for both copies of each format bit, lowest bit first. @param {number} size */
export const formatModules = size => Array.from({ length: 15 }, (_, i) => [
	[8, i < 6 ? i : i < 8 ? i + 1 : size - 15 + i],
	[i < 8 ? size - 1 - i : i < 9 ? 7 : 14 - i, 8],
]);

/** Lays out everything except the data, as rows of 1 (dark) and 0 (light). @param {number} version @param {number} format */
export function template(version, format) {
	const size = 17 + 4 * version, far = size - 7;
	/** -1 marks a module that is still free. @type {number[][]} */
	const rows = Array.from({ length: size }, () => Array(size).fill(-1));
	/** Draws concentric squares. @param {number} x @param {number} y @param {number[]} rings from the centre outwards */
	const target = (x, y, rings) => {
		for (let dy = 1 - rings.length; dy < rings.length; dy++) for (let dx = 1 - rings.length; dx < rings.length; dx++) {
			if (rows[y + dy]?.[x + dx] !== undefined) rows[y + dy][x + dx] = rings[Math.max(Math.abs(dx), Math.abs(dy))];
		}
	};
	for (const [x, y] of [[3, 3], [size - 4, 3], [3, size - 4]]) target(x, y, [1, 1, 0, 1, 0]);
	const centres = version < 2 ? [] : version < 7 ? [6, far] : [6, size >> 1, far];
	for (const y of centres) for (const x of centres) if (rows[y][x] < 0) target(x, y, [1, 0, 1]);
	for (let i = 8; i < size - 8; i++) rows[6][i] = rows[i][6] = ~i & 1;

	formatModules(size).forEach((copies, i) => {
		for (const [x, y] of copies) rows[y][x] = format >> i & 1;
	});
	rows[size - 8][8] = 1;
	for (let i = 0; version >= 7 && i < 18; i++) {
		const a = Math.floor(i / 3), b = size - 11 + i % 3;
		rows[a][b] = rows[b][a] = bch(version, 12, 0x1f25) >> i & 1;
	}
	return rows;
}

/** Returns [x, y] for each free module of a template, in bit order. @param {number[][]} rows */
export function dataModules(rows) {
	const size = rows.length, modules = [];
	// Data zigzags from the bottom right in strips two modules wide, skipping the timing column.
	for (let right = size - 1, up = true; right > 0; right -= right === 8 ? 3 : 2, up = !up) {
		for (let i = 0; i < 2 * size; i++) {
			const x = right - i % 2, y = up ? size - 1 - (i >> 1) : i >> 1;
			if (rows[y][x] < 0) modules.push([x, y]);
		}
	}
	return modules;
}
