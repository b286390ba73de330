/** Reads and saves the editions. SaveTrading replaces all of them, so each change is an edit of the latest ones. */

import { Refused } from "../../../lib/api.js";
import words from "../../../words/board/trading.js";
import common from "../../../words/board/console.js";
import partNames from "../../../words/parts.js";

/**
 * @import { Edition, Editions, SaveTradingRequest, Series, TradingSetup } from "../../../lib/messages.js"
 * @import { Board } from "../../router.js"
 * @typedef {(editions: Editions) => false | void} Edit changes its argument, or returns false if there is nothing to save
 */

export const source = "OrganiserService/GetTrading";
/** As in package rules. */
export const attendeesPerRareCopy = 10;
export const maxCopies = 1_000_000;
export const defaultAttendees = 200;
const maxAttempts = 5;

/** Call it only once the store has loaded. @param {Board} board */
export const setupOf = ({ store }) => /** @type {TradingSetup & { editions: Editions }} */ (store.get(source));

export const signOf = (/** @type {Board} */ board, /** @type {Edition} */ { id }) => setupOf(board).signs.find(sign => sign.edition === id);
/** The branding item with a pin's picture. @param {{ id: number }} pin */
export const itemOf = ({ id }) => `edition/${id}`;

export const packPins = (/** @type {Editions} */ { series }) => series.flatMap(one => one.editions);
export const allPins = (/** @type {Editions} */ editions) => [...editions.places, ...packPins(editions)];
export const findPin = (/** @type {Editions} */ editions, /** @type {number} */ id) => allPins(editions).find(pin => pin.id === id);

/** The number of attendees that the limits of the rare pins are meant for, or 0 if there is no rare pin. @param {Editions} editions */
export const expectedAttendees = editions => attendeesPerRareCopy * Math.max(0, ...packPins(editions).map(({ limit }) => limit));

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
	const problem = describeRefusal(error);
	if (!problem) return error;
	const pin = findPin(editions, Number(error.metadata.edition));
	return new Error(pin ? words.about({ name: pinName(pin), problem }) : problem);
}

/** @param {Refused} error */
function describeRefusal({ reason, metadata }) {
	if (metadata.refusal === "HAS_COPIES") return words.hasCopies;
	if (reason !== "MALFORMED") return "";
	return { name: words.badName, days: words.badDays, design: words.badDesign }[metadata.field] ?? words.tooMany;
}

/** @param {Board} board @param {import("../../../lib/messages.js").Methods["OrganiserService/SaveTrading"]["request"]} request */
export const saveTrading = ({ api, store }, request) =>
	store.resource(source).save(() => api.call("OrganiserService/SaveTrading", request), saved => saved);

/**
 * Saves an edit, unless the editions have changed since the version.
 * @param {Board} board @param {string} version @param {Edit} edit @param {Partial<SaveTradingRequest>} [extra]
 */
export async function save(board, version, edit, extra) {
	const saved = setupOf(board).editions;
	const editions = structuredClone(saved);
	if (edit(editions) === false) return;
	for (const place of editions.places) place.name = pinName(place); // a restore can lose a name, and the gateway requires one
	try {
		await saveTrading(board, { version, editions, attendees: expectedAttendees(saved) || defaultAttendees, ...extra });
	} catch (error) {
		throw translate(error, saved);
	}
}

/**
 * Saves an edit, and repeats it if someone else has saved first. The edit must be idempotent, because that may have been an earlier
 * call whose response was lost.
 * @param {Board} board @param {Edit} edit @param {Partial<SaveTradingRequest>} [extra]
 */
export async function change(board, edit, extra) {
	for (let attempt = 0; attempt < maxAttempts; attempt++) {
		await board.store.resource(source).saved();
		try {
			return await save(board, setupOf(board).version, edit, extra);
		} catch (error) {
			if (!(error instanceof Refused && error.reason === "STALE")) throw error;
		}
		await board.store.refresh([source]);
	}
	throw new Error(common.stale);
}
