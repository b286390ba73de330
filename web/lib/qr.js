/** A QR code encoder: byte mode, error correction level M, versions 1 to 10. */

/** For each version: total codewords, blocks, and error correction codewords per block. */
const versions = [[26, 1, 10], [44, 1, 16], [70, 1, 26], [100, 2, 18], [134, 2, 24], [172, 4, 16], [196, 4, 18], [242, 4, 22], [292, 5, 22], [346, 5, 26]];

/** Each mask inverts the modules for which it returns 0. @type {((x: number, y: number) => number)[]} */
const masks = [
	(x, y) => (x + y) % 2,
	(_, y) => y % 2,
	x => x % 3,
	(x, y) => (x + y) % 3,
	(x, y) => ((y >> 1) + Math.floor(x / 3)) % 2,
	(x, y) => x * y % 2 + x * y % 3,
	(x, y) => (x * y % 2 + x * y % 3) % 2,
	(x, y) => ((x + y) % 2 + x * y % 3) % 2,
];

/** The number of bytes that a version holds. @param {number} version */
function capacity(version) {
	const [total, blocks, check] = versions[version - 1];
	return total - blocks * check - (version < 10 ? 2 : 3);
}

/** Multiplies in GF(256). @param {number} a @param {number} b */
function multiply(a, b) {
	let product = 0;
	for (; b; b >>= 1, a = a << 1 ^ (a >> 7) * 0x11d) if (b & 1) product ^= a;
	return product;
}

/** Computes Reed-Solomon error correction codewords. @param {number[]} data @param {number} count */
function correction(data, count) {
	let generator = [1];
	for (let root = 1; generator.length <= count; root = multiply(root, 2)) {
		generator = [...generator, 0].map((term, i) => term ^ multiply(generator[i - 1] ?? 0, root));
	}
	return data.reduce((rest, byte) => rest.map((_, i) => (rest[i + 1] ?? 0) ^ multiply(generator[i + 1], byte ^ rest[0])), Array(count).fill(0));
}

/** Returns the data and error correction codewords, interleaved. @param {Uint8Array} bytes @param {number} version */
function codewords(bytes, version) {
	const [total, blocks, check] = versions[version - 1], length = total - blocks * check;
	// The mode and the terminator are 4 bits each, so everything between them is shifted by half a byte.
	const body = [4, ...(version < 10 ? [] : [0]), bytes.length, ...bytes];
	const data = body.map((byte, i) => (byte << 4 | (body[i + 1] ?? 0) >> 4) & 255);
	for (let i = 0; data.length < length; i++) data.push(i % 2 ? 0x11 : 0xec);
	const parts = Array.from({ length: blocks }, (_, i) => data.splice(0, Math.floor((length + i) / blocks)));
	/** @param {number[][]} rows the longest is last */
	const interleave = rows => rows[blocks - 1].flatMap((_, i) => rows.flatMap(row => row.slice(i, i + 1)));
	return [...interleave(parts), ...interleave(parts.map(part => correction(part, check)))];
}

/** Appends BCH check bits. @param {number} value @param {number} count @param {number} generator */
function bch(value, count, generator) {
	let rest = value;
	for (let i = 0; i < count; i++) rest = rest << 1 ^ (rest >> count - 1) * generator;
	return value << count | rest;
}

/** Lays out a symbol as rows of 1 (dark) and 0 (light). @param {number[]} data @param {number} version @param {number} mask */
function layout(data, version, mask) {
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

	const format = bch(mask, 10, 0x537) ^ 0x5412; // the two bits of level M are 0
	for (let i = 0; i < 15; i++) {
		rows[i < 6 ? i : i < 8 ? i + 1 : size - 15 + i][8] = rows[8][i < 8 ? size - 1 - i : i < 9 ? 7 : 14 - i] = format >> i & 1;
	}
	rows[size - 8][8] = 1;
	for (let i = 0; version >= 7 && i < 18; i++) {
		const a = Math.floor(i / 3), b = size - 11 + i % 3;
		rows[a][b] = rows[b][a] = bch(version, 12, 0x1f25) >> i & 1;
	}

	// Data zigzags from the bottom right in strips two modules wide, skipping the timing column.
	for (let right = size - 1, up = true, bit = 0; right > 0; right -= right === 8 ? 3 : 2, up = !up) {
		for (let i = 0; i < 2 * size; i++) {
			const x = right - i % 2, y = up ? size - 1 - (i >> 1) : i >> 1;
			if (rows[y][x] >= 0) continue;
			rows[y][x] = (data[bit >> 3] ?? 0) >> 7 - bit % 8 & 1 ^ Number(masks[mask](x, y) === 0);
			bit++;
		}
	}
	return rows;
}

/** Scores what makes a symbol hard to scan: long runs, false finder patterns, solid blocks and imbalance. @param {number[][]} rows */
function penalty(rows) {
	let score = 0, dark = 0;
	for (const line of [...rows, ...rows.map((_, x) => rows.map(row => row[x]))].map(line => line.join(""))) {
		for (const run of line.match(/0{5,}|1{5,}/g) ?? []) score += run.length - 2;
		score += 40 * (`0000${line}0000`.match(/(?<=0000)(?=1011101)|(?=10111010000)/g)?.length ?? 0);
	}
	rows.forEach((row, y) => row.forEach((module, x) => {
		dark += module;
		if (x && y && (module + row[x - 1] + rows[y - 1][x] + rows[y - 1][x - 1]) % 4 === 0) score += 3;
	}));
	return score + 10 * Math.floor(Math.abs(20 * dark / rows.length ** 2 - 10));
}

/** @param {string} name @param {Record<string, string>} attributes */
function svgElement(name, attributes) {
	const element = document.createElementNS("http://www.w3.org/2000/svg", name);
	for (const [key, value] of Object.entries(attributes)) element.setAttribute(key, value);
	return element;
}

/**
 * Draws text as a QR code, black on white with its quiet zone. CSS sets the size of the class "qr".
 * @param {string} text at most 213 bytes of UTF-8
 * @param {string} label the accessible name
 * @returns {SVGElement}
 */
export function qrCode(text, label) {
	const bytes = new TextEncoder().encode(text), version = versions.findIndex((_, i) => bytes.length <= capacity(i + 1)) + 1;
	if (!version) throw new RangeError(`text is too long for a QR code: ${bytes.length} bytes, the limit is ${capacity(versions.length)}`);
	const data = codewords(bytes, version), symbols = masks.map((_, mask) => layout(data, version, mask)), scores = symbols.map(penalty);
	const rows = symbols[scores.indexOf(Math.min(...scores))], side = rows.length + 8;
	const d = rows.flatMap((row, y) => Array.from(row.join("").matchAll(/1+/g), run => `M${run.index + 4} ${y + 4}h${run[0].length}v1H${run.index + 4}z`)).join("");
	const svg = svgElement("svg", { class: "qr", role: "img", "aria-label": label, viewBox: `0 0 ${side} ${side}`, "shape-rendering": "crispEdges" });
	svg.append(svgElement("path", { fill: "#fff", d: `M0 0H${side}V${side}H0z` }), svgElement("path", { fill: "#000", d }));
	return svg;
}
