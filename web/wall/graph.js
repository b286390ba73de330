/**
 * Who met whom, in arrays of numbers: thousands of people are moved and drawn 60 times a second.
 *
 * Each person has a slot for as long as they are on the wall, and then somebody else may have it. Friendships stand in the order in which
 * they began.
 */

/**
 * @typedef {{ number: number, name?: string, organisation?: string, medal?: string, background?: string, friends?: number,
 *     design?: import("../lib/enamel.js").Design, team?: string,
 *     wornDesign?: import("../lib/enamel.js").Design, wornEdition?: number }} Person
 * @typedef {{ a: number, b: number, time?: string | number }} Friendship by the numbers of both; time in ms since 1970
 */

/** Groups are told apart by so many tints. Neighbouring groups have different ones; two that are far apart may have the same. */
export const TINTS = 8;

/** A pair of slots, or of numbers, whichever comes first, as one number. @param {number} a @param {number} b */
const pair = (a, b) => Math.min(a, b) * 2 ** 26 + Math.max(a, b);

/** The same tint for the same name, on every wall. @param {string} organisation */
const flagOf = organisation => Array.from(organisation).reduce((sum, letter) => (31 * sum + letter.charCodeAt(0)) % 65_521, 0) % TINTS;

/** @template {Float32Array | Float64Array | Int32Array | Uint32Array | Uint8Array} A @param {A} array @returns {A} with twice the room */
function longer(array) {
	const more = new /** @type {new (length: number) => A} */ (array.constructor)(2 * array.length);
	more.set(/** @type {any} */ (array));
	return more;
}

export class Graph {
	/** By slot; undefined = nobody. @type {(Person | undefined)[]} */
	people = [];
	/** Where they stand, in units of the layout, and how fast they move. */
	x = new Float32Array(64);
	y = new Float32Array(64);
	vx = new Float32Array(64);
	vy = new Float32Array(64);
	/** Friends on the wall. */
	friends = new Uint32Array(64);
	/** Of the group that they belong to, and of their organisation. */
	tint = new Uint8Array(64);
	flag = new Uint8Array(64);
	/** The two friends who stand nearest, at 2 × slot and behind it, as the layout found them last; -1 = nobody. */
	nearest = new Int32Array(128);

	/** Friendships: a and b are slots, since is in ms since 1970. */
	ties = 0;
	a = new Uint32Array(64);
	b = new Uint32Array(64);
	since = new Float64Array(64);

	/** Slots by number. @type {Map<number, number>} */
	#slots = new Map();
	/** @type {number[]} */
	#free = [];
	/** Pairs of slots that are friends. @type {Set<number>} */
	#pairs = new Set();
	/** Some friendships came late, and stand behind younger ones. */
	#mixed = false;
	/** Whether there are groups at all. Where everybody meets everybody, their tints would be noise. */
	grouped = false;
	#links = new Float32Array(64 * TINTS);
	#round = 0;

	/** How many are on the wall. */
	get count() {
		return this.#slots.size;
	}

	/** The slot of the person with that number. @param {number} number */
	slotOf(number) {
		return this.#slots.get(number);
	}

	/** @param {number} number */
	person(number) {
		return this.people[this.#slots.get(number) ?? -1];
	}

	/** @param {number} a @param {number} b the numbers of two people */
	areFriends(a, b) {
		return this.#pairs.has(pair(this.#slots.get(a) ?? -1, this.#slots.get(b) ?? -1));
	}

	/** Lets a person in, or changes them. Who is new stands nowhere yet: x is NaN. @param {Person} person */
	put(person) {
		let slot = this.#slots.get(person.number);
		if (slot === undefined) {
			slot = this.#free.pop() ?? this.people.length;
			if (slot === this.x.length) {
				for (const name of /** @type {const} */ (["x", "y", "vx", "vy"])) this[name] = longer(this[name]);
				this.friends = longer(this.friends);
				this.tint = longer(this.tint);
				this.flag = longer(this.flag);
				this.nearest = longer(this.nearest);
				this.#links = longer(this.#links);
			}
			this.#slots.set(person.number, slot);
			this.x[slot] = this.y[slot] = NaN;
			this.vx[slot] = this.vy[slot] = this.friends[slot] = 0;
			this.tint[slot] = person.number % TINTS;
			this.nearest.fill(-1, 2 * slot, 2 * slot + 2);
		}
		this.people[slot] = person;
		this.flag[slot] = flagOf(person.organisation ?? "");
		return slot;
	}

	/**
	 * Whether a friendship is of the backbone: that to one of somebody's two nearest friends. All lines of a crowd in which each has
	 * dozens are a hairball wherever people stand, so these pull hardest and are drawn strongest (the idea, with another choice of lines:
	 * Nocaj, Ortmann and Brandes, JGAA 19:595, 2015).
	 * @param {number} i
	 */
	inBackbone(i) {
		const { nearest } = this, one = this.a[i], other = this.b[i];
		return nearest[2 * one] === other || nearest[2 * one + 1] === other || nearest[2 * other] === one || nearest[2 * other + 1] === one;
	}

	/** Forgets people, and their friendships. @param {number[]} numbers */
	leave(numbers) {
		const slots = [...new Set(numbers)].flatMap(number => this.#slots.get(number) ?? []);
		for (const slot of slots) {
			this.#slots.delete(/** @type {Person} */ (this.people[slot]).number);
			this.people[slot] = undefined;
		}
		if (slots.length > 0) this.#cut(i => !this.people[this.a[i]] || !this.people[this.b[i]]);
		this.#free.push(...slots);
	}

	/** Adds a friendship of two who are on the wall, and tells whether it is new. @param {Friendship} friendship */
	meet({ a, b, time = 0 }) {
		const one = this.#slots.get(a), other = this.#slots.get(b);
		if (one === undefined || other === undefined || one === other || this.#pairs.has(pair(one, other))) return false;
		if (this.ties === this.a.length) {
			this.a = longer(this.a);
			this.b = longer(this.b);
			this.since = longer(this.since);
		}
		const i = this.ties++;
		this.a[i] = one;
		this.b[i] = other;
		this.since[i] = Number(time);
		this.#mixed ||= i > 0 && this.since[i] < this.since[i - 1];
		this.#pairs.add(pair(one, other));
		this.friends[one]++;
		this.friends[other]++;
		return true;
	}

	/** Ends a friendship, if there is one. @param {Friendship} friendship */
	part({ a, b }) {
		const ended = pair(this.#slots.get(a) ?? -1, this.#slots.get(b) ?? -1);
		if (this.#pairs.has(ended)) this.#cut(i => pair(this.a[i], this.b[i]) === ended);
	}

	/** Takes friendships out, and moves the others up. @param {(i: number) => boolean} out */
	#cut(out) {
		const { a, b, since, ties, friends } = this;
		this.ties = 0;
		for (let i = 0; i < ties; i++) {
			if (out(i)) {
				this.#pairs.delete(pair(a[i], b[i]));
				friends[a[i]]--;
				friends[b[i]]--;
				continue;
			}
			a[this.ties] = a[i];
			b[this.ties] = b[i];
			since[this.ties++] = since[i];
		}
	}

	/** To be called before what depends on the order of friendships. */
	sort() {
		if (!this.#mixed) return;
		this.#mixed = false;
		const { ties, a, b, since } = this, first = since.subarray(0, ties).reduce((x, y) => Math.min(x, y)), room = 2 ** 22;
		// A second and a place in one number: numbers alone are sorted fast. Within a second any order will do.
		const order = since.slice(0, ties).map((time, i) => Math.floor((time - first) / 1000) * room + i).sort();
		const [oldA, oldB, old] = [a.slice(0, ties), b.slice(0, ties), since.slice(0, ties)];
		for (let i = 0; i < ties; i++) {
			const from = order[i] % room;
			a[i] = oldA[from];
			b[i] = oldB[from];
			since[i] = old[from];
		}
	}

	/** Puts those whom the other graph knows by name where they stand there, and returns how many. @param {Graph} other */
	standAs(other) {
		const nameOf = (/** @type {Person | undefined} */ person) => person?.name && `${person.name}\n${person.organisation}`;
		const known = new Map(other.people.map((person, slot) => [nameOf(person), slot]));
		let many = 0;
		this.people.forEach((person, slot) => {
			const from = person?.name ? known.get(nameOf(person)) : undefined;
			if (from === undefined) return;
			this.x[slot] = other.x[from];
			this.y[slot] = other.y[from];
			this.tint[slot] = other.tint[from];
			many++;
		});
		return many;
	}

	/**
	 * A quarter of the people take the tint that they have the most friends of, compared with what chance would give them: that is
	 * modularity (Newman, PNAS 103:8577, 2006) for a fixed number of groups. Some ten rounds settle it.
	 */
	group() {
		const { a, b, ties, tint, friends, people } = this, links = this.#links, all = new Float64Array(TINTS);
		let inside = 0;
		links.fill(0, 0, people.length * TINTS);
		for (let i = 0; i < ties; i++) {
			if (tint[a[i]] === tint[b[i]]) inside++;
			links[a[i] * TINTS + tint[b[i]]]++;
			links[b[i] * TINTS + tint[a[i]]]++;
		}
		// A crowd without groups comes to 0.3, one of teams to 0.8. In between it stays what it was.
		this.grouped = inside > (this.grouped ? 0.42 : 0.5) * ties;
		for (let i = 0; i < people.length; i++) all[tint[i]] += people[i] ? friends[i] : 0;
		const turn = this.#round++ & 3;
		for (let i = 0; i < people.length; i++) {
			if ((i & 3) !== turn || !friends[i] || !people[i]) continue;
			const own = tint[i], share = friends[i] / (2 * ties);
			let best = own, most = links[i * TINTS + own] - share * (all[own] - friends[i]) + 0.5; // half a friend more is no reason to change
			for (let t = 0; t < TINTS; t++) {
				const gain = links[i * TINTS + t] - share * all[t];
				if (t !== own && gain > most) [best, most] = [t, gain];
			}
			all[own] -= friends[i];
			all[best] += friends[i];
			tint[i] = best;
		}
	}
}
