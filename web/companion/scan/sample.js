/** Reads the modules of a grid from the image. */

/** @import { Plane, Point } from "./binarise.js" */
/** @import { Grid } from "./grid.js" */
import { darkness } from "./binarise.js";
import { project } from "./grid.js";

/** The side of a tile, in modules. The modules of a tile shift together. */
const tileSize = 4;

const directions = [[1, 0], [-1, 0], [0, 1], [0, -1]];

/** @template T @param {number} size @param {(x: number, y: number) => T} cell */
function square(size, cell) {
	const indexes = [...Array(size).keys()];
	return indexes.map(y => indexes.map(x => cell(x, y)));
}

/**
 * Sums the contrast in and around a shifted tile. It peaks when the samples hit the centres of modules.
 * @param {Plane} plane @param {Grid} grid @param {Point} tile @param {Point} shift
 */
function contrast(plane, grid, tile, shift) {
	const left = Math.min(tile.x * tileSize, grid.size - tileSize) + shift.x, top = Math.min(tile.y * tileSize, grid.size - tileSize) + shift.y;
	let sum = 0;
	for (let y = -1; y <= tileSize; y++) for (let x = -1; x <= tileSize; x++) sum += Math.abs(darkness(plane, project(grid, left + x, top + y)));
	return sum;
}

/** Moves a tile by less than half a module towards higher contrast. @param {Plane} plane @param {Grid} grid @param {Point} tile @param {Point} shift */
function climb(plane, grid, tile, shift) {
	let best = contrast(plane, grid, tile, shift);
	for (const step of [0.25, 0.125]) for (const [dx, dy] of directions) {
		const next = { x: shift.x + step * dx, y: shift.y + step * dy }, score = contrast(plane, grid, tile, next);
		if (score > best) [best, shift] = [score, next];
	}
	return shift;
}

/**
 * Returns each tile's shift from the grid, caused by a bent surface or a lens. It works outwards from the finder patterns, and each tile
 * starts from the mean of its neighbours, so shifts can grow beyond a module.
 * @param {Plane} plane @param {Grid} grid
 */
function tileShifts(plane, grid) {
	const count = Math.ceil(grid.size / tileSize), last = count - 1, shifts = square(count, () => ({ x: 0, y: 0, known: false }));
	const tiles = square(count, (x, y) => ({ x, y, distance: Math.min(x + y, last - x + y, x + last - y) })).flat();
	for (const tile of tiles.sort((a, b) => a.distance - b.distance)) {
		const neighbours = directions.map(([dx, dy]) => shifts[tile.y + dy]?.[tile.x + dx]).filter(shift => shift?.known), mean = { x: 0, y: 0 };
		for (const { x, y } of neighbours) {
			mean.x += x / neighbours.length;
			mean.y += y / neighbours.length;
		}
		shifts[tile.y][tile.x] = { ...climb(plane, grid, tile, mean), known: true };
	}
	return shifts;
}

/** Returns the darkness of each module. @param {Plane} plane @param {Grid} grid */
export const sampleFlat = (plane, grid) => square(grid.size, (x, y) => darkness(plane, project(grid, x, y)));

/** Is like sampleFlat, but slower, and follows a distorted code. @param {Plane} plane @param {Grid} grid */
export function sampleBent(plane, grid) {
	const shifts = tileShifts(plane, grid);
	return square(grid.size, (x, y) => {
		const shift = shifts[Math.floor(y / tileSize)][Math.floor(x / tileSize)];
		return darkness(plane, project(grid, x + shift.x, y + shift.y));
	});
}

/** Subtracts the darkness that blur spreads to each module from its neighbours. @param {number[][]} rows */
export const sharpen = rows => rows.map((row, y) => row.map((value, x) =>
	value - 0.15 * ((row[x - 1] ?? 0) + (row[x + 1] ?? 0) + (rows[y - 1]?.[x] ?? 0) + (rows[y + 1]?.[x] ?? 0))));

/** Swaps rows and columns, which undoes a mirror image. @param {number[][]} rows */
export const transpose = rows => square(rows.length, (x, y) => rows[x][y]);
