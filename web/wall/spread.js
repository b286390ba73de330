/** Moves overlapping pins apart on the canvas. The layout treats people as points, so it leaves close friends on top of each other. */

const rounds = 8;

/**
 * @param {unknown[]} people by slot, with gaps @param {Float32Array} x @param {Float32Array} y in pixels, changed in place
 * @param {number} apart the distance to aim for @param {{ left: number, top: number, right: number, bottom: number }} bounds
 */
export function spread(people, x, y, apart, { left, top, right, bottom }) {
	const slots = Array.from(people.keys()).filter(slot => people[slot]);
	for (let round = 0; round < rounds; round++) {
		for (let m = 0; m < slots.length; m++) {
			const i = slots[m];
			for (let n = m + 1; n < slots.length; n++) {
				const j = slots[n], dx = x[j] - x[i], dy = y[j] - y[i], squared = dx * dx + dy * dy;
				if (!(squared < apart * apart && squared > 0)) continue;
				const push = (apart / Math.sqrt(squared) - 1) / 2;
				x[i] -= push * dx;
				y[i] -= push * dy;
				x[j] += push * dx;
				y[j] += push * dy;
			}
			x[i] = Math.min(Math.max(x[i], left), right);
			y[i] = Math.min(Math.max(y[i], top), bottom);
		}
	}
}
