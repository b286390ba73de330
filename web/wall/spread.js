/** Moves overlapping pins apart on the canvas. The layout treats people as points, so it leaves close friends on top of each other. */

/** In one round, a pin keeps this part of its offset, and moves away from another by this part of their overlap. */
const keep = 0.988, give = 0.2;
/** Less movement than this counts as rest, in pixels per round. */
const rest = 0.02;

export class Spread {
	/** Each pin's offset from its place in the layout, by slot. Starting from the last frame's offsets keeps the pins from jumping. */
	#dx = new Float32Array(0);
	#dy = new Float32Array(0);

	/**
	 * @param {unknown[]} people by slot, with gaps @param {Float32Array} x @param {Float32Array} y the layout's places in pixels, changed in place
	 * @param {{ apart: number, rounds: number, left: number, top: number, right: number, bottom: number }} options
	 * @returns {number} the largest change of an offset, or 0 at rest
	 */
	run(people, x, y, { apart, rounds, left, top, right, bottom }) {
		if (this.#dx.length !== x.length) [this.#dx, this.#dy] = [new Float32Array(x.length), new Float32Array(x.length)];
		const slots = Array.from(people.keys()).filter(slot => people[slot]), homeX = x.slice(), homeY = y.slice();
		for (const i of slots) {
			x[i] += this.#dx[i] || 0; // NaN if the person had no place yet
			y[i] += this.#dy[i] || 0;
		}
		for (let round = 0; round < rounds; round++) {
			for (let m = 0; m < slots.length; m++) {
				const i = slots[m];
				for (let n = m + 1; n < slots.length; n++) {
					const j = slots[n], dx = x[j] - x[i], dy = y[j] - y[i], squared = dx * dx + dy * dy;
					if (!(squared < apart * apart && squared > 0)) continue;
					const push = give * (apart / Math.sqrt(squared) - 1);
					x[i] -= push * dx;
					y[i] -= push * dy;
					x[j] += push * dx;
					y[j] += push * dy;
				}
				x[i] = Math.min(Math.max(homeX[i] + keep * (x[i] - homeX[i]), left), right);
				y[i] = Math.min(Math.max(homeY[i] + keep * (y[i] - homeY[i]), top), bottom);
			}
		}
		let furthest = 0;
		for (const i of slots) {
			const dx = x[i] - homeX[i], dy = y[i] - homeY[i];
			furthest = Math.max(furthest, Math.hypot(dx - this.#dx[i], dy - this.#dy[i]) || 0);
			this.#dx[i] = dx;
			this.#dy[i] = dy;
		}
		return furthest > rest * rounds ? furthest : 0;
	}
}
