/** Locates codes by their finder patterns, the concentric squares in three corners. */

/** @import { Plane, Point } from "./binarise.js" */
import { darkness } from "./binarise.js";

/** @typedef {Point & { pitch: number, votes: number }} Finder pitch is pixels per module; votes rank the finders */
/**
 * @typedef {object} Outline
 * @property {Point[]} corners the centres of the top left, top right and bottom left finder patterns
 * @property {number[]} depths the relative distance of each corner from the camera
 * @property {number} version an estimate, not a whole number
 */

// These limits bound the work on an image that is full of finder patterns.
const maxCandidates = 400, maxFinders = 12, maxOutlines = 4;

/** A finder pattern's centre is at least this dark. Anything fainter is sensor noise. */
const minDarkness = 6;

/**
 * Returns the pitch if six edges divide a line 1:1:3:1:1, otherwise 0. It measures runs in pairs, because a bright screen widens the light
 * runs at the expense of the dark ones.
 * @param {ArrayLike<number>} edges @param {number} i the index of the first edge
 */
function finderPitch(edges, i) {
	const a = edges[i + 2] - edges[i], b = edges[i + 3] - edges[i + 1], c = edges[i + 4] - edges[i + 2], d = edges[i + 5] - edges[i + 3];
	const pitch = (a + b + c + d) / 12;
	const error = Math.max(Math.abs(a - 2 * pitch), Math.abs(b - 4 * pitch), Math.abs(c - 4 * pitch), Math.abs(d - 2 * pitch));
	return error < 0.7 * pitch ? pitch : 0;
}

/**
 * Measures a finder pattern along one line, and returns its centre and pitch on that line, or null if the line does not match.
 * @param {Plane} plane @param {Point & { pitch: number }} estimate @param {number} angle
 */
function cross(plane, { x, y, pitch: expected }, angle) {
	const dx = Math.cos(angle), dy = Math.sin(angle), centre = darkness(plane, { x, y }), edges = [0, 0, 0, 0, 0, 0];
	if (centre <= 0) return null;
	for (let step = -1; step <= 1; step += 2) {
		for (let at = step, before = centre, found = 0; found < 3; at += step) {
			if (Math.abs(at) > 9 * expected) return null;
			const value = darkness(plane, { x: x + at * dx, y: y + at * dy });
			if ((value > 0) !== (before > 0)) edges[step < 0 ? 2 - found++ : 3 + found++] = at - step * value / (value - before);
			before = value;
		}
	}
	const pitch = finderPitch(edges, 0), middle = edges.reduce((a, b) => a + b) / 6;
	return pitch ? { x: x + middle * dx, y: y + middle * dy, pitch } : null;
}

/**
 * Checks a match from one row in the other directions, and adds it to the finders.
 * @param {Plane} plane @param {Finder[]} finders @param {Point & { pitch: number }} match
 */
function vote(plane, finders, match) {
	const column = cross(plane, match, Math.PI / 2), row = column && cross(plane, column, 0);
	if (!row) return;
	const diagonals = [1, -1].filter(sign => cross(plane, row, sign * Math.PI / 4)).length, votes = diagonals ** 2;
	if (!votes) return;
	const known = finders.find(({ x, y, pitch }) => Math.abs(x - row.x) + Math.abs(y - row.y) < 2 * pitch);
	if (!known) {
		finders.push({ x: row.x, y: row.y, pitch: (row.pitch + column.pitch) / 2, votes });
		return;
	}
	known.votes += votes;
	known.x += (row.x - known.x) * votes / known.votes;
	known.y += (row.y - known.y) * votes / known.votes;
}

/** Returns the most convincing finder patterns. @param {Plane} plane */
function findFinders(plane) {
	const { data, width, height } = plane, edges = new Float64Array(width + 1);
	/** @type {Finder[]} */
	const finders = [];
	for (let y = 0; y < height && finders.length < maxCandidates; y++) {
		let count = 0;
		for (let x = 0, before = 0; x <= width; x++) {
			const value = x < width ? data[y * width + x] : 0;
			if ((value > 0) !== (before > 0)) edges[count++] = x - value / (value - before);
			before = value;
		}
		for (let i = 0; i + 5 < count; i += 2) {
			const x = (edges[i + 2] + edges[i + 3]) / 2, pitch = data[y * width + (x | 0)] < minDarkness ? 0 : finderPitch(edges, i);
			if (pitch > 1.3) vote(plane, finders, { x, y, pitch });
		}
	}
	return finders.sort((a, b) => b.votes - a.votes).slice(0, maxFinders);
}

/**
 * Measures the line between two finders. In perspective, the pitch along a line falls with the square of the depth, and its average is the
 * geometric mean of the pitches at both ends.
 * @param {Plane} plane @param {Finder} from @param {Finder} to
 */
function side(plane, from, to) {
	const angle = Math.atan2(to.y - from.y, to.x - from.x);
	const [start, end] = [from, to].map(finder => (cross(plane, finder, angle) ?? finder).pitch);
	return { to, angle, depth: Math.sqrt(start / end), modules: Math.hypot(to.x - from.x, to.y - from.y) / Math.sqrt(start * end) };
}

/** Returns the triples of finder patterns that could be a code, most likely first. @param {Plane} plane @returns {Outline[]} */
export function locate(plane) {
	const finders = findFinders(plane), outlines = [];
	for (const corner of finders) {
		const sides = finders.filter(to => to !== corner).map(to => side(plane, corner, to)).filter(({ depth }) => depth > 0.6 && depth < 1.6);
		for (const top of sides) for (const left of sides) {
			const skew = 1 - Math.sin(left.angle - top.angle), stretch = Math.abs(Math.log(top.modules / left.modules));
			if (skew > 0.35 || stretch > 0.3) continue;
			const corners = [corner, top.to, left.to];
			outlines.push({
				corners,
				depths: [1, top.depth, left.depth],
				version: ((top.modules + left.modules) / 2 - 10) / 4,
				score: Math.min(...corners.map(finder => finder.votes)) / (0.1 + skew + stretch),
			});
		}
	}
	return outlines.sort((a, b) => b.score - a.score).slice(0, maxOutlines);
}
