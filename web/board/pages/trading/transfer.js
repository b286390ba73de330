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
import { allPins, expectedAttendees, itemOf, packPins, pinName, sameName, saveTrading, source, translate } from "./editions.js";

/**
 * @import { Edition, Editions } from "../../../lib/messages.js"
 * @import { Board } from "../../router.js"
 * @typedef {Editions & { pictures: Record<string, string> }} ExportedTrading Pictures are in base64, by edition. The file has no `on` or `issued`.
 */

/** Deletes the pictures of removed pins. @param {Board} board @param {Edition[]} pins */
export async function dropPictures(board, pins) {
	const items = pins.filter(({ id }) => editionPicture(id)).map(itemOf);
	if (!items.length) return;
	const removals = new Map(items.map(item => [item, ""]));
	await changeBranding(board, async () => importItems(board, await board.api.call(branding), removals));
}

/** Resolves to undefined if trading was never turned on. @param {Board} board @returns {Promise<ExportedTrading | undefined>} */
export async function exportTrading({ api }) {
	const { adopted, editions } = await api.call(source);
	if (!adopted || !editions) return undefined;
	if (!await refreshBrand()) throw new Refused({ code: "unavailable" });
	for (const place of editions.places) place.name = pinName(place);
	const pins = allPins(editions).filter(({ id }) => editionPicture(id));
	const image = await exportImages(pins.map(itemOf));
	const text = JSON.stringify(editions, (key, value) => key === "on" || key === "issued" ? undefined : value);
	return { ...JSON.parse(text), pictures: Object.fromEntries(pins.map(pin => [pin.id, image(itemOf(pin))])) };
}

/** Checks a file's editions, and moves their days. @param {ExportedTrading} data @param {number} shift in days */
function parse({ packSize, waitingPacks, packsPerDay, series, places, pictures }, shift) {
	const moved = (/** @type {{ firstDay?: string, lastDay?: string }} */ { firstDay = "", lastDay = "" }) => ({ firstDay: addDays(firstDay, shift), lastDay: addDays(lastDay, shift) });
	try {
		return {
			editions: {
				on: true, packSize, waitingPacks, packsPerDay, series: series.map(one => ({ ...one, ...moved(one), editions: one.editions.map(pin => ({ ...pin, name: pin.name.trim() })) })),
				places: places.map(place => ({ ...place, ...moved(place), name: place.name.trim() })),
			},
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

/** Replaces the pictures of all trading pins. @param {Board} board @param {{ id: number, picture?: BlobPart }[]} pins */
const replacePictures = (board, pins) => changeBranding(board, async () => {
	const all = await board.api.call(branding);
	/** @type {Map<string, BlobPart>} */
	const values = new Map(all.items.filter(item => item.saved && item.name.startsWith("edition/")).map(({ name }) => [name, ""]));
	for (const pin of pins) {
		if (pin.id && pin.picture) values.set(itemOf(pin), pin.picture);
	}
	await importItems(board, all, values);
});

const sizeOf = (/** @type {Editions} */ editions) => ({ series: editions.series.length, attendees: expectedAttendees(editions) });

/**
 * Prepares to load a file's trading pins. A place keeps its code if the file has a place with its name, so `load` is idempotent.
 * @param {Board} board @param {ExportedTrading} data @param {string} from the first day of the file's event @param {string} to that of this event
 * @returns {Promise<{ review: import("../../../lib/ui/draw.js").Description, load: () => Promise<void> }>}
 */
export async function planTrading(board, data, from, to) {
	const { editions, pictures } = parse(data, from && to ? daysBetween(from, to) : 0);
	const setup = await board.api.call(source);
	const current = /** @type {Editions} */ (setup.editions);
	const dated = [...editions.series, ...editions.places].some(({ firstDay, lastDay }) => firstDay || lastDay);
	const obstacle = allPins(current).some(pin => pin.issued) ? words.setup.hasCopies : dated && from && !to && words.setup.noDates;
	if (obstacle) return { review: callout("warning", h("p", {}, obstacle)), load: async () => {} };

	const ids = matchPlaces(editions.places, current.places);
	const lost = current.places.filter(({ id }) => !ids.includes(id)).length;
	const before = sizeOf(current);
	const after = sizeOf(editions);
	const smaller = after.series < before.series || after.attendees < before.attendees;
	let agreed = setup.adopted && !smaller;
	return {
		review: callout(lost || smaller ? "warning" : "info",
			h("label", { className: "check" },
				h("input", { type: "checkbox", defaultChecked: agreed, oninput: event => agreed = event.target.checked }),
				setup.adopted ? words.setup.replace : words.setup.turnOn),
			h("p", {}, words.setup.size(after)),
			smaller && h("p", {}, words.setup.smaller(before)),
			!setup.adopted && h("p", {}, words.olderReleases),
			lost > 0 && h("p", {}, words.setup.placesLost({ n: lost })),
			dated && h("p", {}, from ? words.setup.daysMove : words.setup.daysStay)),
		async load() {
			if (!agreed) return;
			const places = editions.places.map((place, i) => ({ ...place, id: ids[i] }));
			const saved = await saveTrading(board, { version: setup.version, editions: { ...editions, places, on: current.on || !setup.adopted } })
				.catch(error => Promise.reject(error.reason === "MALFORMED" ? error : translate(error, current)));
			const newIDs = matchPlaces(places, saved.editions?.places ?? []);
			await replacePictures(board, [
				...packPins(editions).map(({ id }) => ({ id, picture: pictures.get(id) })),
				...editions.places.map(({ id }, i) => ({ id: newIDs[i], picture: pictures.get(id) })),
			]);
		},
	};
}
