/** The browser's side of TestWearableMatchesApp. Each function draws with the app's code, and returns a PNG in base64. */

import { Frame, loadArt } from "/web/lib/art.js";
import { paint } from "/web/lib/enamel-paint.js";
import { loadParts } from "/web/lib/enamel-parts.js";
import { pictureIn } from "/web/lib/enamel-picture.js";
import { drawBackground } from "/web/lib/scene.js";

const size = 240;
const canvas = Object.assign(document.createElement("canvas"), { width: size, height: size });
const pen = canvas.getContext("2d", { willReadFrequently: true });
const png = () => canvas.toDataURL().split(",")[1];

/** @param {string | null} file in base64 */
const decode = file => file && createImageBitmap(new Blob([Uint8Array.from(atob(file), c => c.charCodeAt(0))]));

/**
 * @param {Record<string, string>} fields a design with Go's field names
 * @param {string | null} inset
 * @param {{ Centre: { X: number, Y: number }, Radius: number }} outline the circle to show
 * @param {{ R: number, G: number, B: number }} ground
 */
export async function pin(fields, inset, { Centre, Radius }, { R, G, B }) {
	const design = Object.fromEntries(Object.entries(fields).map(([name, id]) => [name.toLowerCase(), id]));
	const picture = await (decode(inset) ?? pictureIn({ design }, size));
	const scale = size / 2 / Radius;
	pen.reset();
	pen.fillStyle = `rgb(${R} ${G} ${B})`;
	pen.fillRect(0, 0, size, size);
	pen.translate(size / 2 - scale * Centre.X, size / 2 - scale * Centre.Y);
	paint(pen, await loadParts(), { design }, picture, 100 * scale);
	return png();
}

/** @param {string} id @param {string} name @param {string | null} uploaded */
export async function background(id, name, uploaded) {
	const frame = new Frame(await loadArt(), size);
	drawBackground(frame, id, name, await decode(uploaded));
	pen.putImageData(frame.image(), 0, 0);
	return png();
}
