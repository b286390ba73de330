/** Enamel pins for pages and canvases. A pin on a page has a canvas only while it is near the viewport, so a board can hold thousands. */

import { brand } from "./brand.js";
import { paint } from "./enamel-paint.js";
import { loadParts } from "./enamel-parts.js";
import { pictureIn } from "./enamel-picture.js";

export { commonDesign, completeDesign, findPart, loadParts, randomDesign, rareDesign } from "./enamel-parts.js";

/** @typedef {import("./enamel-parts.js").Design} Design */
/** @typedef {import("./enamel-parts.js").Part} Part */
/** @typedef {import("./enamel-parts.js").Parts} Parts */
/** @typedef {import("./enamel-parts.js").Pin} Pin */
/** @typedef {import("./enamel-parts.js").Team} Team */

const margin = "300px", maxPixels = 1536, firstRetryMs = 1000, lastRetryMs = 30_000;

/** The pins that are near the viewport. @type {Set<EnamelPin>} */
const near = new Set();
let retryMs = firstRetryMs, retryTimer = 0;

// These rules have no specificity, so any rule of the page overrides them.
const sheet = new CSSStyleSheet();
sheet.replaceSync(`
	:where(pinfold-enamel) { display: inline-block; position: relative; flex: none; width: 4rem; aspect-ratio: 1; vertical-align: middle }
	:where(pinfold-enamel[hidden]) { display: none }
	:where(pinfold-enamel.unearned) { filter: grayscale(1) contrast(.7); opacity: .4 }
	:where(pinfold-enamel:empty) { border-radius: 50%; background: #8882 }
	:where(pinfold-enamel > canvas) { position: absolute; inset: 0; width: 100%; height: 100%; object-fit: contain }`);
document.adoptedStyleSheets = [...document.adoptedStyleSheets, sheet];

// Resize observers run before the browser paints, so a new pin on the screen is drawn in its first frame.
const sizes = new ResizeObserver(entries => {
	for (const { target, contentRect } of entries) {
		const element = /** @type {EnamelPin} */ (target), { top, bottom, left, right } = element.getBoundingClientRect();
		element.size = contentRect.width;
		if (near.has(element) || bottom > 0 && top < innerHeight && right > 0 && left < innerWidth) void element.show();
	}
});

const viewport = new IntersectionObserver(entries => {
	for (const { target, isIntersecting } of entries) {
		const element = /** @type {EnamelPin} */ (target);
		if (isIntersecting) void element.show();
		else element.release();
	}
}, /** @type {IntersectionObserverInit} */ ({ rootMargin: margin, scrollMargin: margin }));

class EnamelPin extends HTMLElement {
	/** @type {Pin} */
	pin = {};
	/** The width in CSS pixels. */
	size = 0;
	/** The width in device pixels that is drawn or being drawn. 0 if the pin needs drawing. */
	pixels = 0;
	/** Counts the calls of show and release, so that a slow load cannot overwrite a later state. */
	version = 0;

	connectedCallback() {
		sizes.observe(this);
		viewport.observe(this);
	}

	disconnectedCallback() {
		sizes.unobserve(this);
		viewport.unobserve(this);
		this.release();
	}

	async show() {
		if (!this.isConnected) return;
		near.add(this);
		const pixels = Math.min(Math.round(this.size * devicePixelRatio), maxPixels);
		if (!pixels || pixels === this.pixels) return;
		this.pixels = pixels;
		const version = ++this.version;
		let failed = false;
		const fail = () => void (failed = true);
		const [parts, picture] = await Promise.all([loadParts().catch(fail), pictureIn(this.pin, pixels).catch(fail)]);
		if (version !== this.version) return;
		if (failed) {
			this.pixels = 0;
			retryTimer ||= setTimeout(retry, retryMs);
		}
		if (!parts) return;
		const canvas = this.querySelector("canvas") ?? this.appendChild(document.createElement("canvas"));
		canvas.width = canvas.height = pixels;
		// A software canvas costs no GPU memory, and keeps its pixels when a phone suspends the page.
		const pen = canvas.getContext("2d", { willReadFrequently: true });
		if (pen) paint(pen, parts, this.pin, picture, pixels);
	}

	release() {
		near.delete(this);
		this.pixels = 0;
		this.version++;
		const canvas = this.querySelector("canvas");
		if (!canvas) return;
		canvas.width = canvas.height = 0; // Safari frees a detached canvas late, and limits their total size
		canvas.remove();
	}
}
customElements.define("pinfold-enamel", EnamelPin);

/** Draws the pins that failed to load or whose pixel density has changed. */
function refresh() {
	for (const element of near) void element.show();
}

function retry() {
	retryTimer = 0;
	retryMs = Math.min(2 * retryMs, lastRetryMs);
	refresh();
}

addEventListener("online", refresh);
addEventListener("resize", refresh); // zooming changes devicePixelRatio
addEventListener("brand", () => {
	for (const element of /** @type {NodeListOf<EnamelPin>} */ (document.querySelectorAll("pinfold-enamel"))) {
		const { design, team, edition } = element.pin;
		if (team) element.pin = { team: brand.teams?.find(({ id }) => id === team.id) ?? team };
		if (team || edition || design?.background) element.pixels = 0;
	}
	refresh();
});

/**
 * Returns a square, decorative element of class "enamel". Set its width in CSS. It draws itself when the parts have loaded.
 * @param {Pin} pin @returns {HTMLElement}
 */
export function enamelPin(pin) {
	const element = Object.assign(new EnamelPin(), { className: "enamel", pin: { ...pin, design: { ...pin.design } } });
	element.setAttribute("aria-hidden", "true");
	return element;
}

/** Returns a medal as a decorative element, like enamelPin. @param {string} medal such as "gold" @param {boolean} [earned] false greys it out */
export function enamelMedal(medal, earned = true) {
	const element = enamelPin({ medal });
	element.classList.add("medal");
	element.classList.toggle("unearned", !earned);
	return element;
}

/**
 * Draws a pin in the square whose top left corner is (x, y). A pin whose picture cannot be loaded gets its motif or its initials.
 * It rejects if the parts cannot be loaded. A shadow that is set on the context applies to the pin as a whole.
 * @param {CanvasRenderingContext2D} context @param {Pin} pin @param {number} x @param {number} y @param {number} size
 */
export async function drawPin(context, pin, x, y, size) {
	const { a, b } = context.getTransform(), pixels = Math.max(Math.ceil(size * Math.hypot(a, b)), 1);
	const [parts, picture] = await Promise.all([loadParts(), pictureIn(pin, pixels).catch(() => undefined)]);
	const canvas = Object.assign(document.createElement("canvas"), { width: pixels, height: pixels });
	paint(/** @type {CanvasRenderingContext2D} */ (canvas.getContext("2d")), parts, pin, picture, pixels);
	context.drawImage(canvas, x, y, size, size);
	canvas.width = canvas.height = 0;
}
