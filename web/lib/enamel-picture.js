/** Loads the picture in an enamel pin: a team's picture, or the edition's picture or collectible that replaces the motif. */

import { Frame, loadArt } from "./art.js";
import { brand, collectible, loadBrand } from "./brand.js";
import { drawBackground } from "./scene.js";

/** @typedef {import("./enamel-paint.js").Picture} Picture */

const maxCached = 64, timeoutMs = 10_000;
/** The most recently used is last. @type {Map<string, Promise<Picture>>} */
const cache = new Map();

/** @param {string} key @param {() => Promise<Picture>} load */
function cached(key, load) {
	const picture = cache.get(key) ?? load().catch(error => {
		cache.delete(key);
		throw error;
	});
	cache.delete(key);
	cache.set(key, picture);
	if (cache.size > maxCached) cache.delete([...cache.keys()][0]);
	return picture;
}

/** A picture from another origin must pass CORS, so that it cannot taint a canvas. @param {string} src */
const image = src => cached(src, () => new Promise((resolve, reject) => {
	const made = Object.assign(new Image(), { crossOrigin: "anonymous", src });
	made.onload = () => resolve(made);
	const fail = made.onerror = () => reject(new Error(`load the picture ${src}`));
	setTimeout(fail, timeoutMs); // no effect once it has loaded
}));

/** @param {string} id @param {string | undefined} name @param {number} size */
const artwork = (id, name, size) => cached(JSON.stringify([id, name, size]), async () => {
	const frame = new Frame(await loadArt(), size), canvas = Object.assign(document.createElement("canvas"), { width: size, height: size });
	drawBackground(frame, id, name);
	canvas.getContext("2d")?.putImageData(frame.image(), 0, 0);
	return canvas;
});

/**
 * Resolves to undefined if the pin has no picture, and rejects if the picture cannot be loaded.
 * @param {import("./enamel-parts.js").Pin} pin @param {number} pixels the width of the whole pin @returns {Promise<Picture | undefined>}
 */
export async function pictureIn({ design, team, edition }, pixels) {
	if (team) return team.picture ? image(team.picture) : undefined;
	const uploaded = edition && await loadBrand().then(() => brand.editions?.[edition]);
	if (uploaded) return image(uploaded);
	if (!design?.background) return undefined;
	await loadBrand();
	const { picture, en } = collectible(design.background) ?? {};
	return picture ? image(picture) : artwork(design.background, en, pixels > 340 ? 480 : pixels > 170 ? 240 : 120);
}
