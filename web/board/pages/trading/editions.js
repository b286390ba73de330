/** Reads and saves the editions. SaveTrading replaces all of them, so each change is an edit of the latest ones. */

import { Refused } from "../../../lib/api.js";
import words from "../../../words/board/trading.js";
import common from "../../../words/board/console.js";
import partNames from "../../../words/parts.js";

/**
 * @import { Edition, Editions, SaveTradingRequest, Series, TradingSetup } from "../../../lib/messages.js"
 * @import { Board } from "../../router.js"
 * @typedef {(editions: Editions) => false | void | Promise<false | void>} Edit changes its argument, or returns false if there is nothing to save
 */

export const source = "OrganiserService/GetTrading";
/** As in package rules. */
export const attendeesPerRareCopy = 10;
export const maxCopies = 1_000_000;
export const defaultAttendees = 200;
/** A shorter guest list is probably a trial. */
export const fewestGuests = 20;
const outgrownFactor = 1.5;
const maxAttempts = 5;

/** Call it only once the store has loaded. @param {Board} board */
export const setupOf = ({ store }) => /** @type {TradingSetup & { editions: Editions }} */ (store.get(source));

export const signOf = (/** @type {Board} */ board, /** @type {Edition} */ { id }) => setupOf(board).signs.find(sign => sign.edition === id);
/** The branding item with a pin's picture. @param {{ id: number }} pin */
export const itemOf = ({ id }) => `edition/${id}`;

export const packPins = (/** @type {Editions} */ { series }) => series.flatMap(one => one.editions);
export const allPins = (/** @type {Editions} */ editions) => [...editions.places, ...packPins(editions)];
export const findPin = (/** @type {Editions} */ editions, /** @type {number} */ id) => allPins(editions).find(pin => pin.id === id);
export const inPacks = (/** @type {Edition} */ { weight }) => weight > 0;

/** @param {Editions} editions @param {number} number */
export function findSeries(editions, number) {
	const series = editions.series.find(one => one.number === number);
	if (!series) throw new Error(words.gone);
	return series;
}

/** The number of attendees that the limits of the rare pins are meant for, or 0 if there is no rare pin. @param {Editions} editions */
export const expectedAttendees = editions => attendeesPerRareCopy * Math.max(0, ...packPins(editions).map(({ limit }) => limit));

/** The number of people that default limits are meant for. @param {TradingSetup} setup */
export function eventSize({ editions, attendees, guests, limitsFixed, pacedAttendees }) {
	if (limitsFixed && pacedAttendees) return pacedAttendees;
	if (editions?.paced) return Math.max(attendees, guests) || defaultAttendees;
	return editions && expectedAttendees(editions) || (guests >= fewestGuests ? guests : defaultAttendees);
}

/** Whether the guest list has become much larger than the pacing, which no longer follows it. @param {TradingSetup} setup */
export const isOutgrown = ({ limitsFixed, pacedAttendees, guests }) => limitsFixed && pacedAttendees > 0 && guests >= outgrownFactor * pacedAttendees;

export const motifName = (/** @type {Edition} */ { design }) => /** @type {Record<string, string>} */ (partNames.motifs)[design?.motif ?? ""] ?? "";
export const pinName = (/** @type {Edition} */ pin) => pin.name || motifName(pin);
export const seriesName = (/** @type {Series} */ { name, number }) => name || words.seriesNumber({ n: number });

/** Compares two names regardless of case, and of the spaces and invisible characters that the gateway removes. @param {string} a @param {string} b */
export function sameName(a, b) {
	const plain = (/** @type {string} */ name) => name.normalize("NFKC").replace(/[\s\p{C}]/gu, "").toLowerCase();
	return plain(a) === plain(b);
}

/** Translates the gateway's refusal of some editions. Other errors stay as they are. @param {unknown} error @param {Editions} editions the saved ones */
export function translate(error, editions) {
	if (!(error instanceof Refused)) return error;
	const problem = describeRefusal(error, editions);
	if (!problem) return error;
	const pin = findPin(editions, Number(error.metadata.edition));
	return new Error(pin ? words.about({ name: pinName(pin), problem }) : problem);
}

/** Whether a gateway of an earlier release has refused a request. @param {unknown} error */
const isUnknownField = error => error instanceof Refused && error.code === "invalid_argument" && error.message.includes("unknown field");

/** @param {Refused} error @param {Editions} editions */
function describeRefusal(error, editions) {
	const { reason, metadata } = error;
	if (isUnknownField(error)) return words.notUpgraded;
	if (metadata.refusal === "HAS_COPIES") return words.hasCopies;
	if (reason === "CLOSED") return words.finished;
	if (reason !== "MALFORMED") return "";
	const other = findPin(editions, Number(metadata.other));
	const twin = other ? words.twinOf({ name: pinName(other) }) : words.twin;
	return { name: words.badName, days: words.badDays, design: words.badDesign, common: words.noCommon, twin }[metadata.field] ?? words.tooMany;
}

/** Returns a deep copy without some keys. @template T @param {T} value @param {string[]} keys @returns {T} */
export const without = (value, keys) => JSON.parse(JSON.stringify(value, (key, part) => keys.includes(key) ? undefined : part));

/** @param {Board} board @param {import("../../../lib/messages.js").Methods["OrganiserService/SaveTrading"]["request"]} request */
export function saveTrading({ api, store }, request) {
	const write = () => api.call("OrganiserService/SaveTrading", request).catch(error => {
		if (!isUnknownField(error) || request.draw === "DRAW_PACED") throw error;
		return api.call("OrganiserService/SaveTrading", without(request, ["draw"]));
	});
	return store.resource(source).save(write, saved => saved);
}

/**
 * Saves an edit, unless the editions have changed since the version.
 * @param {Board} board @param {string} version @param {Edit} edit @param {Partial<SaveTradingRequest>} [extra]
 */
export async function save(board, version, edit, extra) {
	const saved = setupOf(board).editions;
	const editions = structuredClone(saved);
	if (await edit(editions) === false) return;
	for (const place of editions.places) place.name = pinName(place); // a restore can lose a name, and the gateway requires one
	try {
		const attendees = saved.paced ? 0 : eventSize(setupOf(board)); // 0 keeps the saved number
		await saveTrading(board, { version, editions, attendees, draw: saved.paced ? "DRAW_PACED" : "DRAW_WEIGHTED", ...extra });
	} catch (error) {
		throw translate(error, saved);
	}
}

/** Repeats an attempt while someone else saves first. @template T @param {Board} board @param {() => Promise<T>} attempt */
export async function untilCurrent(board, attempt) {
	for (let n = 0; n < maxAttempts; n++) {
		await board.store.resource(source).saved();
		try {
			return await attempt();
		} catch (error) {
			if (!(error instanceof Refused && error.reason === "STALE")) throw error;
		}
		await board.store.refresh([source]);
	}
	throw new Error(common.stale);
}

/**
 * Saves an edit, and repeats it if someone else has saved first. The edit must be idempotent, because that may have been an earlier
 * call whose response was lost.
 * @param {Board} board @param {Edit} edit @param {Partial<SaveTradingRequest>} [extra]
 */
export const change = (board, edit, extra) => untilCurrent(board, () => save(board, setupOf(board).version, edit, extra));
