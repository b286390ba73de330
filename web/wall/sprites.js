/** Paints people's pins once, and only a few in each frame, so that a crowd costs one drawImage per pin. */

import { make } from "../lib/dom.js";
import { drawPin } from "../lib/enamel.js";
import { pictureIn } from "../lib/enamel-picture.js";
import { pinOf } from "./pins.js";

/** @import { Pin } from "../lib/enamel.js" */
/** @import { Person } from "./graph.js" */
/** @typedef {{ pin: Pin, canvas?: HTMLCanvasElement, size: number, look: number }} Sprite size is a power of two, in pixels */

const perFrame = 2, maxCached = 1000, retryMs = 5000;

export class Sprites {
	/** By pin and size, oldest first. @type {Map<string, Sprite>} */
	#cache = new Map();
	/** Saves computing the key in each frame. Every update of a person is a new object. @type {WeakMap<Person, Sprite>} */
	#byPerson = new WeakMap();
	/** @type {Set<Sprite>} */
	#waiting = new Set();
	/** Counts the changes of the event's look, each of which may replace the pictures in pins. */
	#look = 0;
	#changed = false;

	constructor() {
		addEventListener("brand", () => {
			this.#look++;
			this.#cache.clear();
			this.#changed = true;
		});
	}

	/** Returns a person's pin if it has been painted, possibly in another size. @param {Person} person @param {number} pixels */
	of(person, pixels) {
		const size = 2 ** Math.ceil(Math.log2(pixels)), last = this.#byPerson.get(person);
		if (last?.size === size && last.look === this.#look) return last.canvas;
		const pin = pinOf(person), key = JSON.stringify([pin, size]);
		let sprite = this.#cache.get(key);
		if (!sprite) this.#waiting.add(sprite = { pin, size, look: this.#look, canvas: last?.canvas });
		this.#cache.delete(key);
		this.#cache.set(key, sprite);
		if (this.#cache.size > maxCached) this.#cache.delete(this.#cache.keys().next().value ?? "");
		this.#byPerson.set(person, sprite);
		return sprite.canvas;
	}

	/** Call it in each frame. Returns whether a sprite has changed since the last call. */
	paint() {
		const changed = this.#changed;
		this.#changed = false;
		let begun = 0;
		for (const sprite of this.#waiting) {
			if (begun++ === perFrame) break;
			this.#waiting.delete(sprite);
			void this.#paintOne(sprite);
		}
		return changed;
	}

	/** @param {Sprite} sprite */
	async #paintOne(sprite) {
		const { pin, size } = sprite, canvas = make("canvas", { width: size, height: size });
		const retry = () => setTimeout(() => sprite.look === this.#look && this.#waiting.add(sprite), retryMs);
		const hasPicture = await pictureIn(pin, size).then(() => true, () => false);
		try {
			await drawPin(/** @type {CanvasRenderingContext2D} */ (canvas.getContext("2d")), pin, 0, 0, size);
			sprite.canvas = canvas;
			this.#changed = true;
			if (!hasPicture) retry(); // the pin shows its motif meanwhile
		} catch { // the catalogue of parts is unavailable
			retry();
		}
	}
}
