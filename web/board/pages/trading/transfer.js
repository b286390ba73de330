/** The trading pins as a part of an event's set-up file. Codes and counts are not included. */

import { Refused } from "../../../lib/api.js";
import { editionPicture, refreshBrand } from "../../../lib/brand.js";
import { h } from "../../../lib/ui/draw.js";
import rulesWords from "../../../words/board/rules.js";
import words from "../../../words/board/trading.js";
import { addDays, daysBetween } from "../../dates.js";
import { callout } from "../../parts.js";
import { branding, changeBranding } from "../look/items.js";
import { bytes, exportImages, importItems } from "../look/transfer.js";
import {
	allPins, eventSize, expectedAttendees, findPin, inPacks, itemOf, packPins, pinName, sameName, saveTrading, source, translate, untilCurrent, without,
} from "./editions.js";
import { defaultLimit } from "./limits.js";

/**
 * @import { Edition, Editions, TradingSetup } from "../../../lib/messages.js"
 * @import { Board } from "../../router.js"
 * @typedef {Editions & { pictures: Record<string, string>, defaultLimits?: number[] }} ExportedTrading docs/reference/rules.md describes it
 */

/** Deletes the pictures of removed pins. @param {Board} board @param {Edition[]} pins */
export async function dropPictures(board, pins) {
	const items = pins.filter(({ id }) => editionPicture(id)).map(itemOf);
	if (!items.length) return;
	const removals = new Map(items.map(item => [item, ""]));
	await changeBranding(board, async () => importItems(board, await board.api.call(branding), removals));
}

/** Gives a pin without a picture that of another pin, if there is one. @param {Board} board @param {Edition} from @param {Edition} to */
export async function copyPicture(board, from, to) {
	if (!editionPicture(from.id) || editionPicture(to.id)) return;
	const image = await exportImages([itemOf(from)]);
	const values = new Map([[itemOf(to), bytes(image(itemOf(from)))]]);
	await changeBranding(board, async () => importItems(board, await board.api.call(branding), values));
}

/** Resolves to undefined if trading was never turned on. @param {Board} board @returns {Promise<ExportedTrading | undefined>} */
export async function exportTrading({ api }) {
	const { adopted, editions, defaultLimits } = await api.call(source);
	if (!adopted || !editions) return undefined;
	if (!await refreshBrand()) throw new Refused({ code: "unavailable" });
	for (const place of editions.places) place.name = pinName(place);
	for (const series of editions.series) series.editions = series.editions.filter(inPacks);
	editions.series = editions.series.filter(series => series.editions.length);
	const pins = allPins(editions).filter(({ id }) => editionPicture(id));
	const image = await exportImages(pins.map(itemOf));
	return {
		...without(editions, ["on", "issued", "certified"]),
		...editions.paced && { defaultLimits },
		pictures: Object.fromEntries(pins.map(pin => [pin.id, image(itemOf(pin))])),
	};
}

/** Checks a file's editions, and moves their days. @param {ExportedTrading} data @param {number} shift in days */
function parse({ packSize, waitingPacks, packsPerDay, series, places, pictures, paced, defaultLimits }, shift) {
	const moved = (/** @type {{ firstDay?: string, lastDay?: string }} */ { firstDay = "", lastDay = "" }) => ({ firstDay: addDays(firstDay, shift), lastDay: addDays(lastDay, shift) });
	try {
		return {
			editions: {
				on: true, ...paced === true && { paced }, packSize, waitingPacks, packsPerDay,
				series: series.map(one => ({ ...one, ...moved(one), editions: one.editions.map(pin => ({ ...pin, name: pin.name.trim() })) })),
				places: places.map(place => ({ ...place, ...moved(place), name: place.name.trim() })),
			},
			defaultLimits: new Set(defaultLimits),
			pictures: new Map(Object.entries(pictures ?? {}).map(([id, picture]) => [Number(id), bytes(picture)])),
		};
	} catch {
		throw new Error(rulesWords.setup.corrupt);
	}
}

/** Returns the id of the place with each wanted place's name, or 0. Each id is used once. @param {Edition[]} wanted @param {Edition[]} existing */
function matchPlaces(wanted, existing) {
	const free = [...existing];
	return wanted.map(({ name }) => {
		const at = free.findIndex(place => sameName(place.name, name));
		return at < 0 ? 0 : free.splice(at, 1)[0].id;
	});
}

/** Replaces all pictures, except those of the kept pins. @param {Board} board @param {{ id: number, picture?: BlobPart }[]} pins @param {Edition[]} kept */
const replacePictures = (board, pins, kept) => changeBranding(board, async () => {
	const all = await board.api.call(branding);
	/** @type {Map<string, BlobPart>} */
	const values = new Map(all.items.filter(item => item.saved && item.name.startsWith("edition/")).map(({ name }) => [name, ""]));
	for (const pin of kept) values.delete(itemOf(pin));
	for (const pin of pins) {
		if (pin.id && pin.picture) values.set(itemOf(pin), pin.picture);
	}
	await importItems(board, all, values);
});

/** Whether copies prevent loading a file. Under pacing, common pins do not, because they can be withdrawn. @param {Editions} editions */
const isLocked = editions => editions.places.some(place => place.issued) || packPins(editions).some(pin => pin.issued && (pin.limit || !editions.paced));

/** What an organiser agrees to replace. The gateway itself changes limits, so they are left out. @param {Editions} editions */
const reviewed = editions => JSON.stringify([isLocked(editions), without(editions, ["issued", "certified", "limit"])]);

/**
 * Returns the id for a file's pin, or 0 for a new id. Existing copies must not become rare or move to another series.
 * @param {Edition} pin @param {number} number of its series @param {Editions} current
 */
function idFor(pin, number, current) {
	const existing = findPin(current, pin.id);
	if (!existing) return pin.id;
	const sameSeries = current.series.some(series => series.number === number && series.editions.includes(existing));
	return sameSeries && !(existing.issued && pin.limit) ? pin.id : 0;
}

/** Returns the request that gives an event a file's editions. @param {ReturnType<typeof parse>} file @param {TradingSetup} setup */
function requestFor({ editions, defaultLimits }, setup) {
	const current = /** @type {Editions} */ (setup.editions);
	const size = Math.max(eventSize(setup), setup.guests ?? 0);
	const series = editions.series.map(one => ({
		...one,
		editions: one.editions.map(pin => ({
			...pin,
			id: idFor(pin, one.number, current),
			limit: defaultLimits.has(pin.id) ? defaultLimit(size) : pin.limit,
			...editions.paced && { typedLimit: !defaultLimits.has(pin.id) },
		})),
	}));
	const ids = matchPlaces(editions.places, current.places);
	const places = editions.places.map((place, i) => ({ ...place, id: ids[i] }));
	const pacing = /** @type {const} */ ({ draw: "DRAW_PACED", attendees: current.paced ? 0 : size });
	return { version: setup.version, editions: { ...editions, series, places, on: current.on || !setup.adopted }, ...(editions.paced || current.paced) && pacing };
}

/** @param {Board} board @param {ReturnType<typeof parse>} file @param {Editions} shown the event's editions at the review */
async function loadFile(board, file, shown) {
	const saved = await untilCurrent(board, async () => {
		const setup = await board.api.call(source);
		if (reviewed(/** @type {Editions} */ (setup.editions)) !== reviewed(shown)) throw new Error(rulesWords.setup.stale);
		return /** @type {Editions} */ ((await saveTrading(board, requestFor(file, setup))).editions);
	}).catch(error => {
		const corrupt = error.reason === "MALFORMED" && !["twin", "common"].includes(error.metadata.field);
		throw corrupt ? error : translate(error, file.editions);
	});
	const { editions: { series, places }, pictures } = file;
	const placeIDs = matchPlaces(places, saved.places);
	await replacePictures(board, [
		...series.flatMap(({ number, editions: pins }) => {
			const loaded = saved.series.find(one => one.number === number)?.editions; // the gateway appends the pins that it withdraws
			return pins.map(({ id }, i) => ({ id: loaded?.[i].id ?? id, picture: pictures.get(id) }));
		}),
		...places.map(({ id }, i) => ({ id: placeIDs[i], picture: pictures.get(id) })),
	], packPins(saved).filter(pin => !inPacks(pin)));
}

const sizeOf = (/** @type {Editions} */ editions) => ({
	series: editions.series.filter(series => series.editions.some(inPacks)).length,
	attendees: expectedAttendees(editions),
});

/**
 * Prepares to load a file's trading pins. A place keeps its code if the file has a place with its name, so `load` is idempotent.
 * @param {Board} board @param {ExportedTrading} data @param {string} from the first day of the file's event @param {string} to that of this event
 * @returns {Promise<{ review: import("../../../lib/ui/draw.js").Description, load: () => Promise<void> }>}
 */
export async function planTrading(board, data, from, to) {
	const file = parse(data, from && to ? daysBetween(from, to) : 0);
	const setup = await board.api.call(source);
	const current = /** @type {Editions} */ (setup.editions);
	const { editions } = requestFor(file, setup);
	const dated = [...editions.series, ...editions.places].some(({ firstDay, lastDay }) => firstDay || lastDay);
	const obstacle = isLocked(current) ? words.setup.hasCopies : dated && from && !to && words.setup.noDates;
	if (obstacle) return { review: callout("warning", h("p", {}, obstacle)), load: async () => {} };

	const lost = current.places.filter(({ id }) => !findPin(editions, id)).length;
	const before = sizeOf(current);
	const after = sizeOf(editions);
	const smaller = after.series < before.series || after.attendees < before.attendees;
	const startsPacing = setup.adopted && editions.paced && !current.paced;
	const owned = packPins(current).some(pin => pin.issued);
	const risky = smaller || startsPacing || owned;
	let agreed = setup.adopted && !risky;
	return {
		review: callout(lost || risky ? "warning" : "info",
			h("label", { className: "check" },
				h("input", { type: "checkbox", defaultChecked: agreed, oninput: event => agreed = event.target.checked }),
				setup.adopted ? words.setup.replace : words.setup.turnOn),
			h("p", {}, file.defaultLimits.size ? words.setup.follows({ series: after.series, attendees: eventSize(setup) }) : words.setup.size(after)),
			smaller && h("p", {}, words.setup.smaller(before)),
			!setup.adopted && h("p", {}, words.olderReleases),
			startsPacing && h("p", {}, words.paceMeans, " ", words.upgradeFirst),
			owned && h("p", {}, words.setup.owned),
			setup.openJoining && editions.places.some(place => place.limit) && h("p", {}, words.openJoining),
			lost > 0 && h("p", {}, words.setup.placesLost({ n: lost })),
			dated && h("p", {}, from ? words.setup.daysMove : words.setup.daysStay)),
		async load() {
			if (agreed) await loadFile(board, file, current);
		},
	};
}
