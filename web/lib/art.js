/**
 * Draws what a pin shows, to the same pixels as the pin: the round display in RGB565, by whole numbers. art/README.md describes the ops
 * and the units; this is art/shape.go once more. On a denser screen each length is longer, and the rest is the same.
 */
import { fromBase64 } from "./bytes.js";

/** @typedef {{ colour: number, alpha: number }} Ink an RGB565 colour, and how much of it is seen, to 255 */
/** @typedef {{ x: number, y: number }} Point */
/** @typedef {{ mode: number, top: number, bottom: number, cover: (mask: Mask, y: number) => void }} Element of a shape, on these lines */
/** @typedef {{ ops: Uint8Array }} Sport */
/** @typedef {{ sports: Map<string, Sport>, medals: Uint8Array[], scrim: Uint8Array, glyphs: Uint8Array[] }} Art sports includes the collectibles */

/** @type {Promise<Art> | undefined} */
let loading;

/** The pictures, in the order of the rules and of the medals, and the letters from the blank on. They are asked for once. */
export const loadArt = () => loading ??= load().catch(error => {
	loading = undefined;
	throw error;
});

/** @returns {Promise<Art>} */
async function load() {
	const answer = await fetch("/web/art.json");
	if (!answer.ok) throw new Error(`the pictures: ${answer.status}`);
	return readArt(await answer.json());
}

/** The pictures as they stand in art.json. @param {any} json @returns {Art} */
export const readArt = ({ sports, medals, scrim, glyphs }) => ({
	sports: new Map(sports.map((/** @type {any} */ sport) => [sport.id, { ops: fromBase64(sport.ops) }])),
	medals: medals.map(fromBase64), scrim: fromBase64(scrim), glyphs: glyphs.map(fromBase64),
});

/** The opaque ink nearest to 0xrrggbb, or less of it. @param {number} rgb @returns {Ink} */
export function ink(rgb, alpha = 255) {
	const [red, green, blue] = [[16, 31], [8, 63], [0, 31]].map(([shift, most]) => int(((rgb >> shift & 255) * most + 127) / 255));
	return { colour: red << 11 | green << 5 | blue, alpha };
}

/** A whole turn; 0 is up, and angles grow clockwise. */
export const TURN = 65536;
const MIDDLE = 480;
const [ADD, CUT, KEEP] = [0, 1, 2];
const [DOWN, AROUND] = [2, 3];

/** @param {number} v less than 2^31 */
const int = v => v | 0;
/** Browsers may differ in the last digit of a sine, and none of these is near enough to a half for that. */
const SINES = Array.from({ length: 66 }, (_, i) => Math.round(Math.sin(i * Math.PI / 128) * 16384));

/** In parts of 16384. @param {number} angle */
function sine(angle) {
	const within = angle & 0x3fff, rest = angle & 0x4000 ? 0x4000 - within : within, i = rest >> 8;
	const v = SINES[i] + ((SINES[i + 1] - SINES[i]) * (rest & 255) >> 8);
	return angle & 0x8000 ? -v : v;
}

/** @param {number} angle */
const cosine = angle => sine(angle + TURN / 4);
/** @param {number} v */
const root = v => int(Math.sqrt(v));

/** Which of the eight parts of each pixel are covered, on one line. */
class Mask {
	left = 0;
	right = 0;

	/** @param {number} size */
	constructor(size) {
		this.parts = new Uint8Array(size);
	}

	clear() {
		this.parts.fill(0, this.left, this.right);
		this.left = this.parts.length;
		this.right = 0;
	}

	/** Covers each part whose centre is in there. @param {number} from @param {number} to in sixteenths of a pixel */
	add(from, to) {
		const a = Math.max(from, 0) >> 1, b = (Math.min(to, 16 * this.parts.length) >> 1) - 1;
		if (a > b) return;
		const first = a >> 3, last = b >> 3, head = 255 << (a & 7), tail = 255 >> 7 - (b & 7);
		if (first === last) {
			this.parts[first] |= head & tail;
		} else {
			this.parts[first] |= head;
			this.parts.fill(255, first + 1, last);
			this.parts[last] |= tail;
		}
		this.left = Math.min(this.left, first);
		this.right = Math.max(this.right, last + 1);
	}

	/** @param {Mask} other @param {boolean} cut what the other covers, or else keep that alone */
	join(other, cut) {
		for (let i = this.left; i < this.right; i++) this.parts[i] &= cut ? ~other.parts[i] : other.parts[i];
	}
}

/** Where an edge crosses the line at y, or undefined. It holds its upper end and not its lower one.
 * @param {number} x0 @param {number} y0 @param {number} x1 @param {number} y1 @param {number} y */
function crossing(x0, y0, x1, y1, y) {
	if (y0 > y1) [x0, y0, x1, y1] = [x1, y1, x0, y0];
	if (y >= y0 && y < y1) return x0 + int((y - y0) * (x1 - x0) / (y1 - y0));
}

/** A disc, or a ring with a hole of that radius. @param {number} mode @param {Point} centre @param {number} radius @returns {Element} */
function disc(mode, { x, y }, radius, hole = -1) {
	return {
		mode, top: y - radius, bottom: y + radius,
		cover(mask, line) {
			const dy = line - y, half = root(radius * radius - dy * dy);
			if (hole < Math.abs(dy)) return mask.add(x - half, x + half + 1);
			const inner = root(hole * hole - dy * dy);
			mask.add(x - half, x - inner);
			mask.add(x + inner + 1, x + half + 1);
		},
	};
}

/** @param {number} mode @param {Point[]} points @returns {Element} */
function polygon(mode, points) {
	const ys = points.map(p => p.y);
	return {
		mode, top: Math.min(...ys), bottom: Math.max(...ys),
		cover(mask, y) {
			const xs = [];
			let q = points[points.length - 1];
			for (const p of points) {
				const x = crossing(q.x, q.y, p.x, p.y, y);
				if (x !== undefined && xs.length < 32) xs.push(x); // a pin has no room for more
				q = p;
			}
			xs.sort((a, b) => a - b);
			for (let i = 1; i < xs.length; i += 2) mask.add(xs[i - 1], xs[i]);
		},
	};
}

/** A line of pieces, each of which is the hull of the discs at its ends. @param {number} mode @param {Point[]} points @param {number} radius
 * half of its width @returns {Element} */
function line(mode, points, radius) {
	const ys = points.map(p => p.y);
	const pieces = points.slice(0, -1).map((p, i) => [p, points[i + 1], across(p, points[i + 1], radius)]);
	if (pieces.length === 0) pieces.push([points[0], points[0], { x: 0, y: 0 }]);
	return {
		mode, top: Math.min(...ys) - radius, bottom: Math.max(...ys) + radius,
		cover(mask, y) {
			for (const [p, q, edge] of pieces) {
				if (y < Math.min(p.y, q.y) - radius || y > Math.max(p.y, q.y) + radius) continue;
				let from = 1 << 30, to = -from;
				for (const { x, y: centre } of [p, q]) {
					if (Math.abs(y - centre) > radius) continue;
					const half = root(radius * radius - (y - centre) ** 2);
					from = Math.min(from, x - half);
					to = Math.max(to, x + half + 1);
				}
				for (const side of [1, -1]) {
					const x = crossing(p.x + side * edge.x, p.y + side * edge.y, q.x + side * edge.x, q.y + side * edge.y, y);
					if (x === undefined) continue;
					from = Math.min(from, x);
					to = Math.max(to, x);
				}
				mask.add(from, to);
			}
		},
	};
}

/** From the middle of the line to its edge. @param {Point} p @param {Point} q @param {number} length */
function across(p, q, length) {
	const dx = q.x - p.x, dy = q.y - p.y;
	let square = dx * dx + dy * dy;
	if (square < 1 << 22) [square, length] = [square * 256, length * 16];
	const r = root(square) || 1;
	return { x: int(-dy * length / r), y: int(dx * length / r) };
}

/** The points of a path with its curves in straight pieces.
 * @param {Point[]} points @param {boolean} closed @param {number} radius of its corners, or -1: it has none */
function flatten(points, closed, radius) {
	if (radius === 0) return points;
	/** @type {Point[]} */
	const path = [], n = points.length;
	points.forEach((p, i) => {
		const before = points[(i + n - 1) % n], next = points[(i + 1) % n];
		const first = !closed && i === 0, last = !closed && i === n - 1;
		if (first || last && radius > 0) path.push(p);
		if (radius < 0 && !last) {
			// A Catmull-Rom curve, which goes on at its ends as straight as it can.
			const q = next, o = first ? mix(p, q, -1, 1) : before, r = !closed && i === n - 2 ? mix(q, p, -1, 1) : points[(i + 2) % n];
			bezier(path, p, { x: p.x + int((q.x - o.x) / 6), y: p.y + int((q.y - o.y) / 6) },
				{ x: q.x - int((r.x - p.x) / 6), y: q.y - int((r.y - p.y) / 6) }, q);
		} else if (radius > 0 && !first && !last) {
			const a = toward(p, before, radius, !closed && i === 1), b = toward(p, next, radius, !closed && i === n - 2);
			path.push(a);
			bezier(path, a, mix(a, p, 141, 256), mix(b, p, 141, 256), b); // of a right angle, this makes a quarter of a circle
		}
	});
	return path;
}

/** So many parts of the way from p to q. @param {Point} p @param {Point} q @param {number} part @param {number} of */
const mix = (p, q, part, of) => ({ x: p.x + int((q.x - p.x) * part / of), y: p.y + int((q.y - p.y) * part / of) });

/** The point on the way from p to q, not past its middle, or not past q if the whole way is free.
 * @param {Point} p @param {Point} q @param {number} distance @param {boolean} whole */
function toward(p, q, distance, whole) {
	const length = root((q.x - p.x) ** 2 + (q.y - p.y) ** 2);
	return length === 0 ? p : mix(p, q, Math.min(distance, whole ? length : length >> 1), length);
}

/** Appends the curve from p, which is there already.
 * @param {Point[]} path @param {Point} p @param {Point} cp @param {Point} cq @param {Point} q */
function bezier(path, p, cp, cq, q) {
	const bend = Math.max(...[p.x - 2 * cp.x + cq.x, p.y - 2 * cp.y + cq.y, cp.x - 2 * cq.x + q.x, cp.y - 2 * cq.y + q.y].map(Math.abs));
	const n = Math.min(1 + root(int(bend * 3 / 8)), 24);
	for (let k = 1; k <= n; k++) {
		const j = n - k, [a, b, c, d] = [j * j * j, 3 * j * j * k, 3 * j * k * k, k * k * k];
		path.push({ x: int((p.x * a + cp.x * b + cq.x * c + q.x * d) / n ** 3), y: int((p.y * a + cp.y * b + cq.y * c + q.y * d) / n ** 3) });
	}
}

/** The kinds of elements from 5 to 11: filled or a line, closed or open, with rounded corners, or without any. */
const PATHS = [
	{ closed: true }, { line: true }, { closed: true, bent: true }, { line: true, bent: true }, { line: true, closed: true, bent: true },
	{ closed: true, smooth: true }, { line: true, smooth: true },
];

/** @param {number} mode @param {number} kind @param {Point[]} points @param {number} width half of a line's @param {number} radius */
function path(mode, kind, points, width, radius) {
	const { closed = false, smooth, line: open } = PATHS[kind - 5];
	const flat = flatten(points, closed, smooth ? -1 : radius);
	return open ? line(mode, closed ? [...flat, flat[0]] : flat, width) : polygon(mode, flat);
}

const DITHER = [8, 136, 40, 168, 200, 72, 232, 104, 56, 184, 24, 152, 248, 120, 216, 88];

/** @typedef {{ kind: number, ink: Ink, other: Ink, x: number, y: number, reach: number }} Paint one ink, or two that flow into each other */

/** How much of the other ink the middle of a pixel takes, of 256. @param {Paint} paint @param {number} column @param {number} row */
function share({ kind, x, y, reach }, column, row) {
	const down = 16 * row + 8;
	if (kind === DOWN) return down >= reach ? 256 : down <= y ? 0 : int((down - y) * 256 / (reach - y));
	if (kind !== AROUND) return 0;
	return Math.min(int(((16 * column + 8 - x) ** 2 + (down - y) ** 2) / Math.max(reach * reach >> 8, 1)), 256);
}

/** What a pixel becomes that is covered to so many 32nds.
 * @param {Paint} paint @param {number} pixel @param {number} column @param {number} row @param {number} covered */
function blend(paint, pixel, column, row, covered) {
	const t = share(paint, column, row), { ink, other } = paint;
	const alpha = ink.alpha * (256 - t) + other.alpha * t >> 8, weight = 2 * covered * (alpha + (alpha >> 7));
	const threshold = (paint.kind < DOWN ? 128 : DITHER[(row & 3) * 4 + (column & 3)]) << 14, old = 256 * (16384 - weight);
	const from = (256 - t) * weight, to = t * weight, a = ink.colour, b = other.colour;
	return (pixel >> 11) * old + (a >> 11) * from + (b >> 11) * to + threshold >> 22 << 11 |
		(pixel >> 5 & 63) * old + (a >> 5 & 63) * from + (b >> 5 & 63) * to + threshold >> 22 << 5 |
		(pixel & 31) * old + (a & 31) * from + (b & 31) * to + threshold >> 22;
}

/** How many bits of a byte are set. */
const BITS = Uint8Array.from({ length: 256 }, (_, byte) => byte.toString(2).replaceAll("0", "").length);

/** The round display, black at first. Places and lengths are in quarters of a pin's pixel: it is 960 wide, and its middle at (480, 480). */
export class Frame {
	/** @param {Art} art @param {number} size pixels across; a pin has 240 */
	constructor(art, size = 240) {
		this.art = art;
		this.size = size;
		this.pixels = new Uint16Array(size * size);
		this.scale = size / 60; // sixteenths of a pixel in a quarter of a pin's
		this.mask = new Mask(size);
		this.other = new Mask(size);
	}

	/** @param {number} x @param {number} y */
	at(x, y) {
		return { x: int(x * this.scale), y: int(y * this.scale) };
	}

	/** Draws a compiled picture, around its centre. @param {Uint8Array} ops */
	draw(ops, x = MIDDLE, y = MIDDLE, width = 2 * MIDDLE) {
		const centre = this.at(x, y), scale = width * this.scale / 4;
		let at = 0, px = -MIDDLE, py = -MIDDLE;
		const number = () => ops[at] < 128 ? ops[at++] : (ops[at++] & 127) << 8 | ops[at++];
		const length = () => int(number() * scale / 240);
		const step = () => {
			const v = number();
			return v >> 1 ^ -(v & 1);
		};
		const point = () => {
			px += step();
			py += step();
			return { x: int(px * scale / 240) + centre.x, y: int(py * scale / 240) + centre.y };
		};
		const readInk = () => ({ colour: ops[at++] | ops[at++] << 8, alpha: ops[at++] });
		/** @param {number} kind @returns {Paint} */
		const paint = kind => {
			const one = readInk();
			if (kind < DOWN) return { kind, ink: one, other: one, x: 0, y: 0, reach: 0 };
			const other = readInk(), from = point();
			return { kind, ink: one, other, ...from, reach: kind === DOWN ? point().y : length() };
		};
		/** @param {number} kind @param {number} mode @returns {Element} */
		const element = (kind, mode) => {
			if (kind === 1) return { mode, top: 0, bottom: 16 * this.size, cover: mask => mask.add(0, 16 * this.size) };
			if (kind > 4 && kind < 12) {
				const { line, bent } = PATHS[kind - 5], half = line ? length() >> 1 : 0, radius = bent ? length() : 0;
				return path(mode, kind, Array.from({ length: ops[at++] }, point), half, radius);
			}
			const middle = point(), radius = length();
			if (kind === 2) return disc(mode, middle, radius);
			const second = length();
			if (kind === 3) return disc(mode, middle, radius + (second >> 1), radius - (second >> 1));
			const angle = 2 * number();
			return kind === 4 ? arc(mode, middle, radius, second >> 1, angle, 2 * number()) : ellipse(mode, middle, radius, second, angle);
		};
		while (at < ops.length) {
			const ground = paint(ops[at++]), shape = [];
			for (; ops[at] > 3; shape.push(element(ops[at - 1] >> 2, ops[at - 1] & 3))) at++;
			this.paint(shape, ground);
		}
	}

	/** Fills the display with a square image, dithered to its colours. @param {CanvasImageSource} image */
	photo(image) {
		const { size, pixels } = this, canvas = Object.assign(document.createElement("canvas"), { width: size, height: size });
		const pen = /** @type {CanvasRenderingContext2D} */ (canvas.getContext("2d", { willReadFrequently: true }));
		pen.imageSmoothingQuality = "high";
		pen.drawImage(image, 0, 0, size, size);
		const { data } = pen.getImageData(0, 0, size, size);
		for (let i = 0; i < pixels.length; i++) {
			const noise = DITHER[(int(i / size) & 3) * 4 + (i % size & 3)];
			pixels[i] = int((data[4 * i] * 31 + noise) / 255) << 11 | int((data[4 * i + 1] * 63 + noise) / 255) << 5 | int((data[4 * i + 2] * 31 + noise) / 255);
		}
	}

	/** Each pixel is judged on four lines of eight parts: as many shades as RGB565 has. @param {Element[]} shape @param {Paint} paint */
	paint(shape, paint) {
		const added = shape.filter(element => element.mode === ADD), { size, mask, pixels } = this, middle = size / 2;
		const top = Math.max(Math.min(...added.map(element => element.top)) >> 4, 0);
		const bottom = Math.min(Math.max(...added.map(element => element.bottom)) >> 4, size - 1);
		const covered = new Uint8Array(size), solid = paint.kind < DOWN && paint.ink.alpha === 255;
		for (let row = added.length ? top : size; row <= bottom; row++) {
			let left = size, right = 0;
			covered.fill(0);
			for (let y = 16 * row + 2; y < 16 * row + 16; y += 4) {
				this.cover(shape, y);
				for (let i = mask.left; i < mask.right; i++) covered[i] += BITS[mask.parts[i]];
				left = Math.min(left, mask.left);
				right = Math.max(right, mask.right);
			}
			const off = Math.max(row - middle, middle - row - 1, 0), rim = Math.floor(middle - Math.sqrt(middle * middle - off * off));
			for (let i = Math.max(left, rim), end = Math.min(right, size - rim); i < end; i++) {
				if (covered[i] === 0) continue;
				const at = row * size + i;
				pixels[at] = solid && covered[i] === 32 ? paint.ink.colour : blend(paint, pixels[at], i, row, covered[i]);
			}
		}
	}

	/** Sets the mask to what the shape covers on a line. @param {Element[]} shape @param {number} y */
	cover(shape, y) {
		const { mask, other } = this;
		mask.clear();
		for (const { mode, top, bottom, cover } of shape) {
			if (y < top || y > bottom) {
				if (mode === KEEP) mask.clear();
			} else if (mode === ADD) {
				cover(mask, y);
			} else {
				other.clear();
				cover(other, y);
				mask.join(other, mode === CUT);
			}
		}
	}

	/** @param {Element[]} shape @param {Ink} ink */
	fill(shape, ink) {
		this.paint(shape, { kind: 1, ink, other: ink, x: 0, y: 0, reach: 0 });
	}

	/** @param {number} x @param {number} y @param {number} radius @param {Ink} ink */
	disc(x, y, radius, ink) {
		this.fill([disc(ADD, this.at(x, y), int(radius * this.scale))], ink);
	}

	/** A line along a circle, with round ends. @param {number} x @param {number} y @param {number} radius @param {number} width
	 * @param {Ink} ink @param {number} from an angle @param {number} sweep */
	arc(x, y, radius, width, ink, from = 0, sweep = TURN) {
		const centre = this.at(x, y), middle = int(radius * this.scale), half = int(width * this.scale / 2);
		this.fill([sweep === TURN ? disc(ADD, centre, middle + half, middle - half) : arc(ADD, centre, middle, half, from, sweep)], ink);
	}

	/** A rectangle around its centre. @param {number} x @param {number} y @param {number} width @param {number} height
	 * @param {number} radius of its corners @param {Ink} ink */
	box(x, y, width, height, radius, ink) {
		const corners = [[-1, -1], [1, -1], [1, 1], [-1, 1]].map(([across, down]) => this.at(x + across * width / 2, y + down * height / 2));
		this.fill([path(ADD, 7, corners, 0, int(radius * this.scale))], ink);
	}

	/** @param {string} text */
	advance(text) {
		return Array.from(text, c => this.glyph(c)[0]).reduce((sum, width) => sum + width, 0);
	}

	/** @param {string} c */
	glyph(c) {
		return this.art.glyphs[c.charCodeAt(0) - 32] ?? this.art.glyphs[31]; // a question mark
	}

	/** How wide the text will be. @param {string} text @param {number} height of its capitals */
	textWidth(text, height) {
		return int(this.advance(text) * height / 160);
	}

	/** Draws printable ASCII around x, with the middle of its capitals at y. @param {string} text @param {number} x @param {number} y
	 * @param {number} height of its capitals @param {number} weight of its lines @param {Ink} ink */
	text(text, x, y, height, weight, ink) {
		const middle = this.at(x, y), long = (/** @type {number} */ v) => int(v * height * this.scale / 160);
		const left = middle.x - long(this.advance(text) / 2);
		let pen = 0;
		for (const c of text) {
			const glyph = this.glyph(c), from = left + long(pen), shape = [];
			for (let at = 2; at < glyph.length;) {
				const kind = glyph[at++], radius = PATHS[kind - 5].bent ? long(glyph[at++]) : 0;
				const points = Array.from({ length: glyph[at++] }, () => ({ x: from + long(glyph[at++]), y: middle.y + long(glyph[at++] - 120) }));
				shape.push(path(ADD, kind, points, int(weight * this.scale / 2), radius));
			}
			this.fill(shape, ink);
			pen += glyph[0];
		}
	}

	/** Smooths the edge of the display. It comes last. */
	rim() {
		this.fill([disc(ADD, this.at(MIDDLE, MIDDLE), int(600 * this.scale), int(MIDDLE * this.scale))], ink(0));
	}

	/** As a canvas takes it; what is outside the display is black, too. */
	image() {
		const image = new ImageData(this.size, this.size), bytes = image.data;
		this.pixels.forEach((pixel, i) => {
			const red = pixel >> 11, green = pixel >> 5 & 63, blue = pixel & 31;
			bytes[4 * i] = red << 3 | red >> 2;
			bytes[4 * i + 1] = green << 2 | green >> 4;
			bytes[4 * i + 2] = blue << 3 | blue >> 2;
			bytes[4 * i + 3] = 255;
		});
		return image;
	}
}

/** In so many pieces that its corners do not show. @param {number} mode @param {Point} centre @param {number} radius @param {number} half
 * of its width @param {number} from @param {number} sweep */
function arc(mode, { x, y }, radius, half, from, sweep) {
	const pieces = 1 + int(sweep * Math.min(16 + (radius >> 4), 96) / TURN);
	return line(mode, Array.from({ length: pieces + 1 }, (_, i) => {
		const angle = from + int(sweep * i / pieces);
		return { x: x + (radius * sine(angle) + 8192 >> 14), y: y - (radius * cosine(angle) + 8192 >> 14) };
	}), half);
}

/** @param {number} mode @param {Point} centre @param {number} wide @param {number} high @param {number} tilt */
function ellipse(mode, centre, wide, high, tilt) {
	const n = Math.min(16 + (Math.max(wide, high) >> 5), 72), s = sine(tilt), c = cosine(tilt);
	return polygon(mode, Array.from({ length: n }, (_, i) => {
		const angle = int(i * TURN / n), x = wide * sine(angle) >> 14, y = -high * cosine(angle) >> 14;
		return { x: centre.x + (x * c - y * s >> 14), y: centre.y + (x * s + y * c >> 14) };
	}));
}
