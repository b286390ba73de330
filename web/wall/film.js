/** Shows a film of the wall, which `pinfold wall film` has written into the page: see film.go. */

import { toText } from "../lib/bytes.js";
import { play } from "./wall.js";

/** The longest pause, in ms: of a night it is enough to see that there was one. */
const NIGHT = 1000;

/** Reads what protobuf has written. Numbers are exact up to 2 ** 53, which lasts for all times of a log. */
class Reader {
	#at = 0;

	/** @param {Uint8Array} bytes */
	constructor(bytes) {
		this.bytes = bytes;
	}

	get more() {
		return this.#at < this.bytes.length;
	}

	number() {
		let n = 0;
		for (let scale = 1;; scale *= 128) {
			const byte = this.bytes[this.#at++];
			n += (byte & 127) * scale;
			if (byte < 128) return n;
		}
	}

	part() {
		const length = this.number();
		return new Reader(this.bytes.subarray(this.#at, this.#at += length));
	}
}

/**
 * The fields of a message by their numbers: what each is called, how it is read, and what it is where it does not stand there. What comes
 * out is what a gateway answers in JSON.
 * @typedef {{ [number: number]: [name: string, read: (from: Reader) => any, none?: any] }} Fields
 */

const number = (/** @type {Reader} */ from) => from.number();
const large = (/** @type {Reader} */ from) => String(from.number());
const yes = (/** @type {Reader} */ from) => from.number() > 0;
const text = (/** @type {Reader} */ from) => toText(from.part().bytes);

/** @param {Fields} fields */
const message = fields => (/** @type {Reader} */ from) => {
	/** @type {any} */
	const made = {};
	for (const [name, , none] of Object.values(fields)) made[name] = Array.isArray(none) ? [] : none;
	for (const part = from.part(); part.more;) {
		const [name, read, none] = fields[part.number() >> 3];
		if (Array.isArray(none)) made[name].push(...[read(part)].flat());
		else made[name] = read(part);
	}
	return made;
};

const numbers = (/** @type {Reader} */ from) => {
	const all = [];
	for (const part = from.part(); part.more;) all.push(part.number());
	return all;
};

const friendship = message({ 1: ["a", number, 0], 2: ["b", number, 0], 3: ["time", large, "0"] });
const design = message({
	1: ["shape", text, ""], 2: ["metal", text, ""], 3: ["palette", text, ""], 4: ["pattern", text, ""], 5: ["motif", text, ""],
	6: ["background", text, ""], 7: ["ribbon", text, ""],
});

/** WatchWallResponse, as proto/pinfold/gateway/v1/wall.proto has it. */
const change = message({
	1: ["time", large, "0"],
	2: ["anew", yes, false],
	3: ["people", message({
		1: ["number", number, 0], 2: ["name", text, ""], 3: ["organisation", text, ""], 4: ["medal", text, ""], 5: ["background", text, ""],
		6: ["friends", number, 0], 7: ["design", design], 8: ["team", text, ""], 9: ["wornEdition", number, 0], 10: ["wornDesign", design],
	}), []],
	4: ["gone", numbers, []],
	5: ["friendships", friendship, []],
	6: ["ended", friendship, []],
	7: ["sparks", number, 0],
	8: ["totals", message({ 1: ["friendships", large, "0"], 2: ["bronze", large, "0"], 3: ["silver", large, "0"], 4: ["gold", large, "0"] })],
	9: ["leaders", message({ 1: ["rank", number, 0], 2: ["friends", large, "0"], 3: ["number", number, 0] }), []],
});

/** Yields what there is in the film, each when its time has come. @param {HTMLElement} film */
async function* changes({ textContent, dataset }) {
	const packed = Uint8Array.from(atob(textContent ?? ""), c => c.charCodeAt(0));
	const whole = await new Response(new Blob([packed]).stream().pipeThrough(new DecompressionStream("gzip"))).arrayBuffer();
	let due = performance.now(), last = Infinity;
	for (const film = new Reader(new Uint8Array(whole)); film.more;) {
		const next = change(film), time = Number(next.time);
		due += Math.min(Math.max(time - last, 0) / Number(dataset.pace), NIGHT);
		last = time;
		await new Promise(resolve => setTimeout(resolve, due - performance.now()));
		yield next;
	}
}

const part = (/** @type {string} */ id) => /** @type {HTMLElement} */ (document.getElementById(id));
// A film has no gateway. It contains the files that the page fetches, each in an element whose id is the file's path.
globalThis.fetch = async path => new Response(part(String(path)).textContent);
play(changes(part("film")));
