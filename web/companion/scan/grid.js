/** Fits a grid of modules, in perspective, to a located code. */

/** @import { Plane, Point } from "./binarise.js" */
/** @import { Outline } from "./locate.js" */
import { versions } from "../../lib/qrspec.js";
import { darkness } from "./binarise.js";

/** @typedef {{ corners: Point[], depths: number[], size: number }} Grid an outline with a number of modules per side */

/** Returns the image position of a module's centre. @param {Grid} grid @param {number} column @param {number} row @returns {Point} */
export function project({ corners, depths, size }, column, row) {
	const a = depths[0] * (size - 1 - column - row), b = depths[1] * (column - 3), c = depths[2] * (row - 3), sum = a + b + c;
	return { x: (a * corners[0].x + b * corners[1].x + c * corners[2].x) / sum, y: (a * corners[0].y + b * corners[1].y + c * corners[2].y) / sum };
}

/** Scores the resemblance to an alignment pattern, up to 1. @param {Plane} plane @param {Grid} grid @param {number} column @param {number} row */
function alignmentScore(plane, grid, column, row) {
	const weights = [3, -2.375, 1]; // for each ring; they add up to 0 over the 25 modules
	let match = 0, energy = 1;
	for (let dy = -2; dy <= 2; dy++) for (let dx = -2; dx <= 2; dx++) {
		const value = darkness(plane, project(grid, column + dx, row + dy));
		match += value * weights[Math.max(Math.abs(dx), Math.abs(dy))];
		energy += value * value;
	}
	return match / Math.sqrt(70 * energy); // 70 is the energy of the weights
}

/** Corrects the depths so that the grid passes through the bottom right alignment pattern. @param {Plane} plane @param {Grid} grid @returns {Grid} */
function align(plane, grid) {
	const { corners, depths: [a, b, c], size } = grid, expected = size - 7, reach = 2 + size / 16;
	let best = -Infinity, column = expected, row = expected;
	for (let dy = -reach; dy <= reach; dy += 1 / 3) for (let dx = -reach; dx <= reach; dx += 1 / 3) {
		const score = alignmentScore(plane, grid, expected + dx, expected + dy) - 0.02 * Math.hypot(dx, dy);
		if (score > best) [best, column, row] = [score, expected + dx, expected + dy];
	}
	const depths = [a * (size - 1 - column - row) / (size - 1 - 2 * expected), b * (column - 3) / (expected - 3), c * (row - 3) / (expected - 3)];
	return { corners, depths, size };
}

/** Yields the grids that an outline could have, most likely first. @param {Plane} plane @param {Outline} outline @returns {Generator<Grid>} */
export function* grids(plane, { corners, depths, version: estimate }) {
	const nearest = Math.round(estimate);
	for (const version of [nearest, estimate > nearest ? nearest + 1 : nearest - 1]) {
		if (!versions[version - 1]) continue;
		const grid = { corners, depths, size: 17 + 4 * version };
		if (version > 1) yield align(plane, grid);
		yield grid; // glare or a thumb may hide the alignment pattern
	}
}
