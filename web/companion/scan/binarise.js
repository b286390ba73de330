/** Separates dark from light under uneven lighting. */

/** @typedef {{ data: Int16Array, width: number, height: number }} Plane one value per pixel, row by row */
/** @typedef {{ x: number, y: number }} Point */

/** Converts RGBA pixels to brightness. @param {ImageData} image @returns {Plane} */
export function greyscale({ data: rgba, width, height }) {
	const data = new Int16Array(width * height);
	for (let i = 0; i < data.length; i++) data[i] = (rgba[4 * i] + 2 * rgba[4 * i + 1] + rgba[4 * i + 2]) >> 2;
	return { data, width, height };
}

/** Averages squares of four pixels, which suppresses noise and moiré. @param {Plane} plane @returns {Plane} */
export function halve(plane) {
	const { data: from, width: stride } = plane, width = stride >> 1, height = plane.height >> 1, data = new Int16Array(width * height);
	for (let y = 0; y < height; y++) for (let x = 0; x < width; x++) {
		const i = 2 * (y * stride + x);
		data[y * width + x] = (from[i] + from[i + 1] + from[i + stride] + from[i + stride + 1]) >> 2;
	}
	return { data, width, height };
}

/** Averages along each row and transposes the result, so two calls are a box blur. @param {Plane} plane @param {number} radius @returns {Plane} */
function blurRows({ data: from, width, height }, radius) {
	const data = new Int16Array(from.length), scale = 1 / (2 * radius + 1);
	for (let y = 0; y < height; y++) {
		const first = y * width, last = first + width - 1;
		let sum = radius * from[first];
		for (let x = 0; x <= radius; x++) sum += from[Math.min(first + x, last)];
		for (let x = 0; x < width; x++) {
			data[x * height + y] = sum * scale + 0.5;
			sum += from[Math.min(first + x + radius + 1, last)] - from[Math.max(first + x - radius, first)];
		}
	}
	return { data, width: height, height: width };
}

/**
 * Returns each pixel's darkness relative to the mean around it: positive is dark. The magnitude locates edges between pixels.
 * @param {Plane} grey
 * @param {number} radius must exceed two modules, or the centre of a finder pattern becomes hollow
 * @param {number} threshold the boundary between dark and light, as a fraction of the mean
 */
export function binarise(grey, radius, threshold) {
	const plane = blurRows(blurRows(grey, radius), radius);
	for (let i = 0; i < plane.data.length; i++) plane.data[i] = threshold * plane.data[i] - grey.data[i];
	return plane;
}

/** Swaps dark and light in a binarised plane. @param {Plane} plane @returns {Plane} */
export function invert({ data: from, width, height }) {
	const data = new Int16Array(from.length);
	for (let i = 0; i < data.length; i++) data[i] = -from[i];
	return { data, width, height };
}

/** Interpolates between pixels. Everything outside the plane is 0. @param {Plane} plane @param {Point} point */
export function darkness({ data, width, height }, { x, y }) {
	if (!(x >= 0 && y >= 0 && x < width - 1 && y < height - 1)) return 0;
	const column = x | 0, row = y | 0, i = row * width + column, across = x - column;
	const above = data[i] + across * (data[i + 1] - data[i]), below = data[i + width] + across * (data[i + width + 1] - data[i + width]);
	return above + (y - row) * (below - above);
}
