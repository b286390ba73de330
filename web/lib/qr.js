/** A QR code encoder: byte mode, error correction level M, versions 1 to 10. */

import { blockLayout, dataModules, formatBits, masks, multiply, template, versions } from "./qrspec.js";

const levelM = 0;

/** The number of bytes that a version holds. @param {number} version */
function capacity(version) {
	const [total, blocks, check] = blockLayout(version, levelM);
	return total - blocks * check - (version < 10 ? 2 : 3);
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
	const [total, blocks, check] = blockLayout(version, levelM), length = total - blocks * check;
	// The mode and the terminator are 4 bits each, so everything between them is shifted by half a byte.
	const body = [4, ...(version < 10 ? [] : [0]), bytes.length, ...bytes];
	const data = body.map((byte, i) => (byte << 4 | (body[i + 1] ?? 0) >> 4) & 255);
	for (let i = 0; data.length < length; i++) data.push(i % 2 ? 0x11 : 0xec);
	const parts = Array.from({ length: blocks }, (_, i) => data.splice(0, Math.floor((length + i) / blocks)));
	/** @param {number[][]} rows the longest is last */
	const interleave = rows => rows[blocks - 1].flatMap((_, i) => rows.flatMap(row => row.slice(i, i + 1)));
	return [...interleave(parts), ...interleave(parts.map(part => correction(part, check)))];
}

/** Lays out a symbol as rows of 1 (dark) and 0 (light). @param {number[]} data @param {number} version @param {number} mask */
function layout(data, version, mask) {
	const rows = template(version, formatBits(levelM, mask));
	dataModules(rows).forEach(([x, y], bit) => {
		rows[y][x] = (data[bit >> 3] ?? 0) >> 7 - bit % 8 & 1 ^ Number(masks[mask](x, y) === 0);
	});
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
