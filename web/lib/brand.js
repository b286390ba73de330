/** The event's own look: its name, logo, colour, links, collectibles and teams. web/brand.go generates the data. */

import builtInNames from "../words/collectibles.js";
import "./polyfill.js";
import { Resource } from "./ui/resource.js";
import { lang } from "./words.js";

/**
 * @typedef {{ id: string, en: string, ja: string, fr: string, picture?: string }} Collectible
 * @typedef {{ id: string, name: string, picture?: string }} Team
 * @typedef {{ kind?: string, label: string, url: string }} Link
 * @typedef {{ name: string, logo?: string, logoHasName?: boolean, colours?: Record<string, string>, collectibles: Collectible[], teams?: Team[],
 *     editions?: Record<string, string>, links?: Link[] }} Brand
 */

const pollMs = 60_000, timeoutMs = 10_000;
/** A film has no gateway, so it contains the data. */
const embedded = document.querySelector("script#brand")?.textContent ?? "";

/** Empty until it is loaded. The window gets a "brand" event after each change. @type {Brand} */
export let brand = { name: "", collectibles: [] };
/** `brand` as JSON, or "" until it is loaded. @type {string} */
let json = "";
/** @type {string | undefined} */
let pageTitle;
/** @type {Promise<void> | undefined} */
let loading;

/** The result of the latest refreshBrand. */
export let brandRefreshed = Promise.resolve(false);
/** Whether showBrand has replaced the gateway's look. */
let replaced = false;

/** Resolves to the look as JSON, or to "" after an HTTP error. @param {string} query "?current" bypasses the offline copy */
export const fetchBrand = query => fetch(`/web/brand.json${query}`, { signal: AbortSignal.timeout(timeoutMs) }).then(r => r.ok ? r.text() : "");

/** @param {string} query @returns {Promise<Brand>} */
const read = async query => JSON.parse(embedded || await fetchBrand(query));

/** The gateway's current look. worker.js lets this request through. */
const current = new Resource(() => read("?current"));
current.addEventListener("change", () => current.value && adopt(current.value));

/** @param {Brand} look */
function adopt(look) {
	const text = JSON.stringify(look);
	if (replaced || text === json) return;
	// The worker's offline copy is out of date too.
	if (json && navigator.serviceWorker?.controller) navigator.serviceWorker.ready.then(registration => registration.update()).catch(() => {});
	brand = look;
	json = text;
	dispatchEvent(new Event("brand"));
}

async function loadFirst() {
	const look = await read("").catch(() => undefined);
	if (json) return;
	if (look) adopt(look);
	else loading = undefined;
}

/** Resolves when the look is known, possibly from the offline copy, or cannot be loaded. */
export const loadBrand = () => loading ??= loadFirst();

/** Asks the gateway for the current look, and resolves to whether that succeeded. A failure leaves the look as it is. */
export const refreshBrand = () => brandRefreshed = loadBrand().then(async () => !!await current.refresh() && !replaced);

/** Asks for the current look, unless a request is in flight. */
export const pollBrand = () => current.poll();

/** Shows a stored look instead of the gateway's, until the page reloads. @param {Brand} stored */
export function showBrand(stored) {
	[brand, json, replaced, loading] = [stored, JSON.stringify(stored), true, Promise.resolve()];
	dispatchEvent(new Event("brand"));
}

/** Whether the logo takes the place of the name, which then becomes its alternative text. */
export const logoOnly = () => !!(brand.logo && brand.logoHasName);

/** @param {string | undefined} id */
export const collectible = id => brand.collectibles.find(c => c.id === id);

/** The URL of the organiser's picture for a trading pin, if it has one. @param {number | string} id the edition's */
export const editionPicture = id => brand.editions?.[id];

/**
 * The rules have names in three languages. In the others, a collectible is translated only if it has a built-in English name.
 * @param {Record<string, string | undefined>} names by language
 */
export function translatedName(names) {
	const english = names.en ?? "";
	return names[lang] || (Object.hasOwn(builtInNames, english) ? builtInNames[/** @type {"Spark"} */ (english)] : english);
}

/** A collectible's name in the reader's language. @param {string} [id] @param {string} [english] its name in a face, which may be newer */
export function collectibleName(id = "", english = "") {
	const known = collectible(id);
	return translatedName({ ...known, en: english || known?.en || id });
}

/** By URL. @type {Map<string, HTMLImageElement>} */
const images = new Map();

/** Returns the organiser's picture of a collectible, if it is loaded. @param {string | undefined} id @param {() => void} loaded called if it arrives later */
export function pictureOf(id, loaded) {
	const src = collectible(id)?.picture;
	if (!src) return undefined;
	const image = images.get(src) ?? Object.assign(new Image(), { src, onerror: () => images.delete(src) });
	images.set(src, image);
	if (image.complete && image.naturalWidth) return image;
	image.addEventListener("load", loaded, { once: true });
	return undefined;
}

/** Sets the document's title, followed by the event's name. @param {string} title "" = only the name */
export function setTitle(title) {
	pageTitle = title;
	document.title = [title, brand.name].filter(Boolean).join(" – ") || "Pinfold";
}

/**
 * Shows the event's name, logo and colour on this page, and keeps them current. Call it once. It never fails.
 * The name and logo go into the element of class "brand", or else at the top of the page.
 * @param {{ poll?: boolean }} [options] without poll, the caller calls refreshBrand when the look changes
 */
export async function applyBrand({ poll = true } = {}) {
	const logo = Object.assign(new Image(), { alt: "", hidden: true }), name = document.createElement("bdi");
	const place = document.querySelector(".brand") ?? Object.assign(document.createElement("p"), { className: "brand" });
	if (!place.isConnected) document.body.prepend(place);
	place.append(logo, name);
	/** @type {string[]} */
	let properties = [];
	function show() {
		const { style } = document.documentElement, { colours = {} } = brand;
		for (const property of properties) style.removeProperty(property);
		properties = Object.keys(colours);
		for (const property of properties) style.setProperty(property, colours[property]);
		name.textContent = brand.name;
		[logo.hidden, logo.alt, name.hidden] = [!brand.logo, logoOnly() ? brand.name : "", logoOnly()];
		if (brand.logo) {
			logo.src = brand.logo;
			document.querySelector("link[rel=icon]")?.setAttribute("href", `/web/icon-192.png?${brand.logo.split("/").pop()}`);
		}
		setTitle(pageTitle ?? document.title);
	}
	addEventListener("brand", show);
	await loadBrand();
	show();
	if (embedded || !poll) return;
	const refresh = () => document.hidden || refreshBrand();
	document.addEventListener("visibilitychange", refresh);
	setInterval(refresh, pollMs);
	if (navigator.serviceWorker?.controller) void refreshBrand();
}
