/** Arranges the collected pins around the wearer's own. */

/**
 * @typedef {{ x: number, y: number }} Point
 * @typedef {Point & { size: number, tilt: number }} Place a square's centre, its side, and its clockwise rotation in radians
 */

const goldenAngle = Math.PI * (3 - Math.sqrt(5));
/** Up to this many pins form a ring. More are packed into a superellipse, of which they cover at most this part. */
const maxRing = 10, exponent = 2.8, coverage = 0.66, rounds = 30;

/** Moves a point away from another, by a part of what their distance lacks. @param {Point} p @param {Point} from @param {number} wanted @param {number} part */
function repel(p, from, wanted, part) {
	const dx = p.x - from.x, dy = p.y - from.y, square = dx * dx + dy * dy;
	if (square >= wanted * wanted || square === 0) return;
	const by = part * (wanted / Math.sqrt(square) - 1);
	p.x += dx * by;
	p.y += dy * by;
}

/**
 * Starts with a sunflower spiral and pushes the pins apart. They shrink until none overlap.
 * @param {number} count @param {number} size to start with @param {number} own the size of the wearer's pin @param {number} width @param {number} height
 */
function pack(count, size, own, width, height) {
	const middle = { x: 0, y: 0 }, start = (own + size) ** 2 / (width * height);
	const points = Array.from({ length: count }, (_, i) => {
		const radius = Math.sqrt(start + (1 - start) * i / count) / 2;
		return { x: (width - size) * radius * Math.cos(i * goldenAngle), y: (height - size) * radius * Math.sin(i * goldenAngle) };
	});
	for (; ; size *= 0.985) {
		const rx = (width - size) / 2, ry = (height - size) / 2;
		for (let round = 0; round < rounds; round++) {
			for (const p of points) {
				for (const other of points) repel(p, other, 1.15 * size, 0.5);
				repel(p, middle, 0.56 * own + 0.54 * size, 1);
				const beyond = Math.max((Math.abs(p.x / rx) ** exponent + Math.abs(p.y / ry) ** exponent) ** (1 / exponent), 1);
				p.x /= beyond;
				p.y /= beyond;
			}
		}
		if (points.every((p, i) => points.every((q, j) => i <= j || (p.x - q.x) ** 2 + (p.y - q.y) ** 2 >= size * size))) return { points, size };
	}
}

/** @param {number} count @param {number} size @param {number} width @param {number} height */
function ring(count, size, width, height) {
	const ry = (height - size) / 2, rx = Math.min((width - size) / 2, 1.3 * ry), angle = 2 * Math.PI / count;
	const points = Array.from({ length: count }, (_, i) => ({ x: rx * Math.sin(angle * (i + 0.5)), y: -ry * Math.cos(angle * (i + 0.5)) }));
	return { points, size };
}

/**
 * Places the wearer's pin and `count` others in a box whose centre is (0, 0).
 * @param {number} count @param {number} width @param {number} height at most the width @returns {{ own: Place, others: Place[] }}
 */
export function arrangePins(count, width, height) {
	if (count === 0) return { own: { x: 0, y: 0, size: 0.86 * height, tilt: -0.05 }, others: [] };
	if (count === 1) {
		return { own: { x: -0.19 * width, y: -24, size: 0.56 * width, tilt: -0.1 }, others: [{ x: 0.28 * width, y: 96, size: 0.38 * width, tilt: 0.16 }] };
	}
	const own = height * (count <= maxRing ? 0.52 : count <= 50 ? 0.44 : 0.38);
	const free = 0.87 * width * height - Math.PI * own * own / 4; // the superellipse has 87% of the box's area
	const largest = Math.min(0.48 * (height - own), Math.sqrt(4 / Math.PI * coverage * free / count));
	const { points, size } = count <= maxRing ? ring(count, largest, width, height) : pack(count, largest, own, width, height);
	return { own: { x: 0, y: 0, size: own, tilt: -0.05 }, others: points.map((point, i) => ({ ...point, size, tilt: 0.2 * Math.sin(i * goldenAngle + 1) })) };
}
