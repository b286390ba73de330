/**
 * Finds where people stand: friends near each other, groups apart, nobody on top of another. Springs pull friends together, and everybody
 * pushes everybody away; those who are far off do so as one (Barnes and Hut, Nature 324:446, 1986).
 *
 * The same people, friendships and steps lead to the same places.
 */

/** @typedef {import("./graph.js").Graph} Graph */

/** How strongly people push each other, at a distance of 1. */
const PUSH = 1;
/** How strongly a friend pulls who has no other one, and how far apart the two rest. */
const PULL = 0.4, LENGTH = 1.8;
/** How strongly a friendship of the backbone pulls beside that, and below which heat: groups find their places first. */
const BACKBONE = 0.35, SORTED = 0.5;
/** Who has more friends than this is pulled less by each: so many springs would make them tremble. */
const HUB = 24;
/** A second friend counts as near within this: among thousands who meet at random, the line would cross dozens. */
const REACH = 9;
/** Friends who are further apart than this pull no harder then, or they would stretch the backbone. */
const TAUT = 14;
/** What keeps those together who have no friends in common, and those close by who have few yet. */
const HOLD = 0.12, ALONE = 0.16, FEW = 3;
/** How far apart those begin who come without a friend. */
const SEED = 1.6;
/** A square that is so many times further away than it is wide pushes as one. */
const FAR = 1.1;
/** What a step leaves of a movement. */
const GLIDE = 0.6;
/** What a step leaves of the heat, and below what it is rest. */
const COOL = 0.985, REST = 0.005;
/** Nobody goes further than this in a step. */
const STRIDE = 4;
/** Squares are halved so many times. More would only help people who stand on the same spot. */
const DEPTH = 20;
/** After so many people a step can be interrupted. */
const PART = 256;

export class Layout {
	/** How much may still move: from 1, everything, down to 0. */
	heat = 0;
	/** The floor in squares. Each has four parts: 0 = nobody, -1 - slot = somebody, or else a smaller square. */
	#parts = new Int32Array(0);
	/** How many stand in a square, and the middle of them. */
	#many = new Float64Array(0);
	#x = new Float64Array(0);
	#y = new Float64Array(0);
	/** Who else stands on the same spot, or -1. */
	#next = new Int32Array(0);
	#forceX = new Float64Array(0);
	#forceY = new Float64Array(0);
	/** How far the friends of Graph.nearest are, squared. */
	#near = new Float32Array(0);
	#stack = new Int32Array(4 * DEPTH + 8);
	#wide = new Float64Array(4 * DEPTH + 8);
	/** The step that is being made. @type {Generator<void, number, void> | undefined} */
	#step;

	/** @param {Graph} graph */
	constructor(graph) {
		this.graph = graph;
	}

	/** To be called after each change of the graph. @param {number} heat that it needs at least */
	stir(heat) {
		this.#place();
		this.heat = Math.max(this.heat, heat);
		this.#step = undefined;
	}

	/** Who is new stands beside the first friend who has a place. Others begin as the seeds of a sunflower, which leaves no gaps. */
	#place() {
		const { graph } = this, { people, x, y } = graph;
		/** @param {number} slot @param {number} apart @param {number} [friend] */
		const put = (slot, apart, friend) => {
			if (!Number.isNaN(x[slot])) return;
			x[slot] = apart * Math.cos(2.4 * slot) + (friend === undefined ? 0 : x[friend]);
			y[slot] = apart * Math.sin(2.4 * slot) + (friend === undefined ? 0 : y[friend]);
		};
		const seed = (/** @type {number} */ slot) => put(slot, SEED * Math.sqrt(slot + 1));
		graph.sort();
		for (let i = 0; i < graph.ties; i++) {
			const one = graph.a[i], other = graph.b[i];
			if (Number.isNaN(x[one]) && Number.isNaN(x[other])) seed(one);
			put(one, LENGTH, other);
			put(other, LENGTH, one);
		}
		for (let slot = 0; slot < people.length; slot++) if (people[slot]) seed(slot);
	}

	/**
	 * Moves people until they rest, or the steps or the time are over.
	 * @param {number} [steps] @param {number} [until] by performance.now()
	 * @returns {number} how far somebody has gone at most; 0 = everybody rests, or there was no time
	 */
	run(steps = Infinity, until = Infinity) {
		let furthest = 0;
		for (let done = 0; done < steps && this.heat > REST; done++) {
			this.#step ??= this.#move();
			let part = this.#step.next();
			for (; !part.done; part = this.#step.next()) if (performance.now() > until) return furthest;
			furthest += part.value;
			this.#step = undefined;
		}
		return furthest;
	}

	/** One step, which comes to how far somebody went at most. @returns {Generator<void, number, void>} */
	*#move() {
		const { people, x, y, vx, vy, friends } = this.graph, { heat } = this;
		this.#makeRoom(people.length);
		const forceX = this.#forceX, forceY = this.#forceY, size = this.#divide();
		for (let i = 0; i < people.length; i++) {
			if (people[i]) this.#push(i, size);
			if (i % PART === PART - 1) yield;
		}
		this.#findNearest();
		this.#pull();
		let furthest = 0;
		for (let i = 0; i < people.length; i++) {
			if (!people[i]) continue;
			const hold = friends[i] > FEW ? HOLD : ALONE;
			const dx = (vx[i] + (forceX[i] - hold * x[i]) * heat) * GLIDE, dy = (vy[i] + (forceY[i] - hold * y[i]) * heat) * GLIDE;
			const apart = Math.sqrt(dx * dx + dy * dy), part = apart > STRIDE ? STRIDE / apart : 1;
			x[i] += vx[i] = dx * part;
			y[i] += vy[i] = dy * part;
			furthest = Math.max(furthest, apart * part);
		}
		this.heat *= COOL;
		return furthest;
	}

	/** @param {number} people */
	#makeRoom(people) {
		if (people <= this.#next.length) return;
		const room = 2 * people;
		this.#next = new Int32Array(room);
		this.#forceX = new Float64Array(room);
		this.#forceY = new Float64Array(room);
		this.#near = new Float32Array(2 * room);
		this.#parts = new Int32Array(16 * room);
		this.#many = new Float64Array(4 * room);
		this.#x = new Float64Array(4 * room);
		this.#y = new Float64Array(4 * room);
	}

	/** Divides the floor into squares until nobody shares one, and returns how wide the first is. */
	#divide() {
		const { people, x, y } = this.graph, parts = this.#parts, many = this.#many, next = this.#next, sumX = this.#x, sumY = this.#y;
		let low = Infinity, high = -Infinity, squares = 1;
		for (let i = 0; i < people.length; i++) {
			if (!people[i]) continue;
			low = Math.min(low, x[i], y[i]);
			high = Math.max(high, x[i], y[i]);
		}
		const size = high - low + 1;
		parts.fill(0, 0, 4);
		many[0] = sumX[0] = sumY[0] = 0;
		for (let i = 0; i < people.length; i++) {
			if (!people[i]) continue;
			next[i] = -1;
			for (let at = 0, depth = 0, half = size / 2, middleX = low + half, middleY = low + half; ; depth++) {
				many[at]++;
				sumX[at] += x[i];
				sumY[at] += y[i];
				const part = 4 * at + (x[i] < middleX ? 0 : 1) + (y[i] < middleY ? 0 : 2), held = parts[part];
				if (held === 0) {
					parts[part] = -1 - i;
					break;
				}
				half /= 2;
				middleX += x[i] < middleX ? -half : half;
				middleY += y[i] < middleY ? -half : half;
				if (held > 0) {
					at = held;
					continue;
				}
				const other = -1 - held;
				if (depth === DEPTH || squares === many.length) {
					next[i] = next[other];
					next[other] = i;
					break;
				}
				at = parts[part] = squares++;
				parts.fill(0, 4 * at, 4 * at + 4);
				parts[4 * at + (x[other] < middleX ? 0 : 1) + (y[other] < middleY ? 0 : 2)] = held;
				many[at] = 1;
				sumX[at] = x[other];
				sumY[at] = y[other];
			}
		}
		for (let at = 0; at < squares; at++) {
			sumX[at] /= many[at];
			sumY[at] /= many[at];
		}
		return size;
	}

	/** What everybody else does to one. @param {number} i @param {number} size of the first square */
	#push(i, size) {
		const { x, y } = this.graph, parts = this.#parts, next = this.#next, stack = this.#stack, wide = this.#wide;
		const ownX = x[i], ownY = y[i];
		let forceX = 0, forceY = 0, top = 1;
		stack[0] = 0;
		wide[0] = size;
		while (top > 0) {
			const first = 4 * stack[--top], half = wide[top] / 2;
			for (let part = first; part < first + 4; part++) {
				const held = parts[part];
				if (held > 0) {
					const dx = ownX - this.#x[held], dy = ownY - this.#y[held], apart = dx * dx + dy * dy;
					if (apart > FAR * FAR * half * half) {
						const force = PUSH * this.#many[held] / apart;
						forceX += dx * force;
						forceY += dy * force;
					} else {
						stack[top] = held;
						wide[top++] = half;
					}
					continue;
				}
				for (let other = -1 - held; other >= 0; other = next[other]) {
					if (other === i) continue;
					const dx = ownX - x[other] || (i - other) * 1e-3, dy = ownY - y[other]; // on the same spot one of them goes left
					const force = PUSH / (dx * dx + dy * dy + 0.01);
					forceX += dx * force;
					forceY += dy * force;
				}
			}
		}
		this.#forceX[i] = forceX;
		this.#forceY[i] = forceY;
	}

	#findNearest() {
		const { people, ties, a, b, x, y, nearest } = this.graph;
		nearest.fill(-1);
		this.#near.fill(Infinity);
		for (let i = 0; i < ties; i++) {
			const dx = x[b[i]] - x[a[i]], dy = y[b[i]] - y[a[i]], apart = dx * dx + dy * dy;
			this.#offer(a[i], b[i], apart);
			this.#offer(b[i], a[i], apart);
		}
		for (let slot = 0; slot < people.length; slot++) {
			const further = this.#further(slot);
			if (this.#near[further] > REACH * REACH) nearest[further] = -1;
		}
	}

	/** Where in Graph.nearest the further one of two stands. @param {number} slot */
	#further(slot) {
		return this.#near[2 * slot] > this.#near[2 * slot + 1] ? 2 * slot : 2 * slot + 1;
	}

	/** Has a friend take the place of the further one of the nearest two. @param {number} slot @param {number} friend @param {number} apart squared */
	#offer(slot, friend, apart) {
		const near = this.#near, further = this.#further(slot);
		if (apart >= near[further]) return;
		near[further] = apart;
		this.graph.nearest[further] = friend;
	}

	/** What friends do to each other. Who has more of them moves less. */
	#pull() {
		const { graph } = this, { ties, a, b, x, y, friends } = graph, forceX = this.#forceX, forceY = this.#forceY, sorted = this.heat < SORTED;
		for (let i = 0; i < ties; i++) {
			const one = a[i], other = b[i], dx = x[other] - x[one], dy = y[other] - y[one], apart = Math.sqrt(dx * dx + dy * dy) + 1e-6;
			const m = friends[one], n = friends[other], stretch = apart - LENGTH;
			const shared = 2 * PULL * (sorted ? Math.min(stretch, TAUT) : stretch) / Math.min(m, n) / (m + n);
			const more = sorted && graph.inBackbone(i) ? BACKBONE * stretch : 0;
			const onOne = (n * shared + more * Math.min(1, HUB / m)) / apart, onOther = (m * shared + more * Math.min(1, HUB / n)) / apart;
			forceX[one] += onOne * dx;
			forceY[one] += onOne * dy;
			forceX[other] -= onOther * dx;
			forceY[other] -= onOther * dy;
		}
	}
}
