/** The browser's side of TestEnamel and BenchmarkEnamelBoard. */

import * as enamel from "../lib/enamel.js";

/** Empties the page, and defines the module and some helpers as globals. */
export function setUp() {
	document.body.replaceChildren();
	Object.assign(globalThis, enamel, {
		problems: [],
		newPen: size => Object.assign(document.createElement("canvas"), { width: size, height: size }).getContext("2d", { willReadFrequently: true }),
		// The colour in the middle of a pin, or "" if it is not drawn.
		middle(element) {
			const canvas = element.querySelector("canvas");
			return canvas ? canvas.getContext("2d").getImageData(canvas.width / 2, canvas.height / 2, 1, 1).data.join() : "";
		},
		board(count) {
			const board = document.createElement("div");
			board.style.cssText = "display: grid; grid-template-columns: repeat(3, 96px); gap: 24px";
			board.append(...Array.from({ length: count }, (_, i) => enamelPin({ wearer: "wearer " + i })));
			for (const pin of board.children) pin.style.width = "96px";
			document.body.replaceChildren(board);
			return board;
		},
	});
	for (const type of ["error", "unhandledrejection", "securitypolicyviolation"]) addEventListener(type, event => problems.push(type + ": " + (event.message ?? event.reason)));
}

/** Shows one pin, and returns its box after the catalogue has failed to load. */
export async function boxWithoutParts() {
	globalThis.first = board(1).firstChild;
	while (!first.version) await new Promise(requestAnimationFrame);
	await loadParts().catch(() => {});
	return JSON.stringify(first.getBoundingClientRect());
}

/** Returns the default design of each seed, a design with unknown parts, and a random design. */
export async function completeDesigns(seeds) {
	const parts = await loadParts();
	return [...seeds.map(seed => completeDesign(parts, undefined, seed)),
		completeDesign(parts, { shape: "constructor", motif: "fox", background: "judo", ribbon: "tin" }, "a"), randomDesign(parts)];
}

/** Returns the largest difference between the drawing of each pin and its SVG. */
export async function differences(cases) {
	const size = 200, worst = [], one = newPen(size), other = newPen(size);
	for (const { pin, svg } of cases) {
		const image = new Image();
		await new Promise((onload, onerror) => Object.assign(image, { onload, onerror, src: "data:image/svg+xml;base64," + svg }));
		for (const pen of [one, other]) Object.assign(pen, { fillStyle: "#888" }).fillRect(0, 0, size, size);
		one.drawImage(image, 0, 0, size, size);
		await drawPin(other, pin, 0, 0, size);
		const [a, b] = [one, other].map(pen => pen.getImageData(0, 0, size, size).data), blocks = new Float32Array(size * size / 4);
		for (let i = 0; i < a.length; i++) blocks[((i / 4 / size >> 2) * size / 4 + (i / 4 % size >> 2)) * 4 + i % 4] += (a[i] - b[i]) / 16;
		worst.push(Math.max(...blocks.map(Math.abs)));
	}
	return worst;
}

/** Times opening and scrolling a board of 1,000 pins, and drawing one pin. */
export async function timeBoard() {
	setUp();
	const frame = () => new Promise(requestAnimationFrame), frames = 240;
	let start = performance.now();
	const pins = board(1000);
	while (!pins.children[20].firstChild) await frame();
	await frame();
	const open = performance.now() - start;
	start = performance.now();
	for (let i = 0; i < frames; i++) scrollBy(0, 40), await frame();
	const fps = 1000 * frames / (performance.now() - start), pen = newPen(288), times = [];
	const [parts, { paint }] = await Promise.all([loadParts(), import("/web/lib/enamel-paint.js")]);
	for (let i = 0; i < 200; i++) {
		start = performance.now();
		paint(pen, parts, { wearer: "wearer " + i }, undefined, 288);
		pen.getImageData(0, 0, 1, 1);
		times.push(performance.now() - start);
	}
	return { open, fps, draw: times.sort((a, b) => a - b)[100] };
}
