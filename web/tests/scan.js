/** The browser's side of TestScan. */

import { decode } from "../companion/scan/decode.js";
import { correct } from "../companion/scan/reedsolomon.js";
import { parseSegments } from "../companion/scan/segments.js";
import { readSymbol } from "../companion/scan/symbol.js";
import { formatBits, template } from "../lib/qrspec.js";
import { scriptURL } from "../lib/trusted.js";

/** Returns the texts that were decoded from input that contains none. @param {number} seed @param {number} rounds */
export function fuzz(seed, rounds) {
	/** @param {number} limit */
	const random = limit => Math.floor((seed = Math.imul(seed, 1664525) + 1013904223 >>> 0) / 2 ** 32 * limit);
	const symbol = () => template(1 + random(10), formatBits(random(4), random(8))).map(row => row.map(dark => dark < 0 ? random(2) : dark));
	const texts = [];
	for (let round = 0; round < rounds; round++) {
		for (let i = 0; i < 200; i++) parseSegments(Array.from({ length: random(40) }, () => random(256) >> random(8)), 1 + random(10));
		for (let i = 0; i < 10; i++) texts.push(readSymbol(symbol()));
		// Noise, a field of finder patterns, and a field of codes with random data.
		const rows = symbol(), pitch = 1 + random(30) / 10;
		for (const period of [0, 8, rows.length + 2]) {
			const image = new ImageData(1 + random(random(4) ? 260 : 3), 1 + random(random(4) ? 260 : 3));
			for (let i = 0; i < image.width * image.height; i++) {
				const dark = rows[Math.floor(i / image.width / pitch) % period]?.[Math.floor(i % image.width / pitch) % period];
				image.data.fill(period ? (dark ? 0 : 255) : random(256), 4 * i, 4 * i + 4);
			}
			texts.push(decode(image));
		}
	}
	return texts.filter(Boolean);
}

/** Decodes an image in the worker, and times the round trip. */
export async function decodePNG(base64) {
	window.decoder ??= new Worker(scriptURL("/web/companion/scan/worker.js"), { type: "module" });
	const image = Object.assign(new Image(), { src: "data:image/png;base64," + base64 });
	await new Promise((onload, onerror) => Object.assign(image, { onload, onerror }));
	const { width, height } = image, pen = new OffscreenCanvas(width, height).getContext("2d", { willReadFrequently: true });
	pen.drawImage(image, 0, 0);
	const { data } = pen.getImageData(0, 0, width, height), start = performance.now();
	decoder.postMessage({ data, width, height }, [data.buffer]);
	const response = await new Promise((onmessage, onerror) => Object.assign(decoder, { onmessage, onerror }));
	return { text: response.data, millis: performance.now() - start };
}

export const correctBlock = (base64, check) => correct(Array.from(atob(base64), c => c.charCodeAt(0)), check);
