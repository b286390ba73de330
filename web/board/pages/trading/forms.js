/** The forms of a pin or a place, a series, the expected attendees and the packs. */

import { h } from "../../../lib/ui/draw.js";
import words from "../../../words/board/trading.js";
import { Editor } from "../../editor.js";
import { FieldErrors, parseCount } from "../../field.js";
import { callout } from "../../parts.js";
import { eventSize, findPin, findSeries, itemOf, maxCopies, motifName, packPins, pinName, sameName, save, setupOf, source } from "./editions.js";
import { nameFromFile } from "./filenames.js";
import { confirmLimits, defaultLimit } from "./limits.js";
import { matchRarity, replaceWithRare, successorOf } from "./rarity.js";
import { copyPicture } from "./transfer.js";

/**
 * @import { Edition, Editions, SaveTradingRequest, Series } from "../../../lib/messages.js"
 * @import { Board } from "../../router.js"
 * @import { Trading } from "../trading.js"
 * @import { Values } from "../../editor.js"
 */

const maxAttendees = 1_000_000;

export const nameInput = /** @type {const} */ ({ maxLength: 60, autocomplete: "off" });
export const countInput = /** @type {const} */ ({ inputMode: "numeric", autocomplete: "off", className: "short" });
const dayInput = { type: "date", min: "2000-01-01", max: "9999-12-31" };
const dayLabels = { firstDay: words.firstDay, lastDay: words.lastDay };

/** @param {Values} values @param {string} name the field @param {number} [max] */
export function countIn(values, name, max = maxAttendees) {
	const n = parseCount(values[name], max);
	if (!n) throw new FieldErrors({ [name]: words.badCount({ max }) });
	return n;
}

/** @param {Editor} editor @param {string} hint */
const drawDays = (editor, hint) => h("div", { className: "field" },
	h("div", { className: "field-row" }, Object.keys(dayLabels).map(name => editor.field(name, { ...dayInput, name }))),
	h("small", {}, hint));

/** @param {string} formID @param {Values} values */
function parseDays(formID, { firstDay, lastDay }) {
	// An incomplete date has no value, and would mean any day.
	const invalid = document.querySelector(`#${formID} [type=date]:invalid`)?.getAttribute("name");
	if (invalid) throw new FieldErrors({ [invalid]: words.badDay });
	if (lastDay && lastDay < firstDay) throw new FieldErrors({ lastDay: words.badDays });
	return { firstDay, lastDay };
}

/**
 * An editor for one part of the editions.
 * @template T @param {Board} board
 * @param {object} part
 * @param {string} part.name
 * @param {Record<string, string>} part.labels
 * @param {(editions: Editions) => T | undefined} part.find
 * @param {(found: T) => Values} part.read
 * @param {(found: T, values: Values, editions: Editions) => void} part.write it throws FieldErrors
 * @param {ReturnType<import("../look/picture.js").Pictures["of"]>} [part.picture] is saved afterwards
 * @param {(values: Values) => Partial<SaveTradingRequest>} [part.extra] more fields of the request
 * @param {(values: Values) => Promise<void>} [part.finish] runs last
 */
function partEditor(board, { name, labels, find, read, write, picture, extra, finish }) {
	const editor = new Editor(board, {
		name,
		labels,
		source: board.store.resource(source),
		read() {
			if (!board.store.get(source)?.adopted) return undefined;
			const { version, editions } = setupOf(board);
			const found = find(editions);
			return found && { version, values: read(found) };
		},
		async save(values, version, askOnce) {
			const chosen = picture?.chosen;
			if (values.limit) await board.store.refresh([source]); // the version does not change with a pin's first copy
			const saved = setupOf(board).editions;
			let confirmed = false;
			await save(board, version, async editions => {
				const found = find(editions);
				if (!found) throw new Error(words.gone);
				write(found, values, editions);
				confirmed = await confirmLimits(saved, editions, askOnce);
				if (!confirmed) return false;
			}, extra?.(values));
			if (!confirmed || chosen && !await picture.save(chosen)) return false;
			return finish?.(values);
		},
	});
	editor.follow(); // a panel needs its full height before it scrolls into view
	return editor;
}

/** @param {Edition} pin @param {Values} values */
function parseLimit({ limit, issued }, values) {
	const wanted = values.limit.trim() ? countIn(values, "limit", maxCopies) : 0;
	if (issued && limit && (!wanted || wanted > limit)) throw new FieldErrors({ limit: words.limitRaised({ limit }) });
	if (wanted && wanted < issued) throw new FieldErrors({ limit: words.limitTooLow({ issued }) });
	return wanted;
}

/** @param {Edition[]} pins those that a form changes */
const drawAuditNote = pins => pins.some(pin => pin.limit && pin.issued) && h("small", {}, words.audited);

/**
 * The fields that pins and places share.
 * @param {Editor} editor @param {Trading} trading @param {{ id: number, placeholder?: string, limitHint: string, onLimitInput?: () => void }} options
 */
function drawPinFields(editor, { board, pictures }, { id, placeholder, limitHint, onLimitInput }) {
	const pin = findPin(setupOf(board).editions, id);
	return pin && [
		editor.field("name", { ...nameInput, placeholder }),
		pictures.of(itemOf(pin)).draw({ label: pinName(pin) }),
		editor.field("limit", { ...countInput, hint: pin.issued && pin.limit ? words.limitFixed : limitHint, onbeforeinput: onLimitInput }),
		drawAuditNote([pin]),
	];
}

/** @param {Trading} trading @param {Edition} edition a pin of a series @returns {import("./panels.js").Form} */
export function pinForm(trading, edition) {
	const { board, panels, pictures } = trading;
	const { id } = edition;
	const picture = pictures.of(itemOf(edition));
	const pictureName = () => picture.chosen ? nameFromFile(picture.chosen.fileName) : "";
	const seriesIn = (/** @type {Editions} */ { series }) => /** @type {Series} */ (series.find(one => one.editions.some(pin => pin.id === id)));
	let limitTyped = false; // even if its value is the same

	/** Whether a limit would apply to a new pin instead of this one. */
	function staysCommon() {
		const { editions } = setupOf(board);
		const pin = findPin(editions, id);
		return editions.paced && !!pin?.issued && !pin.limit;
	}

	const editor = partEditor(board, {
		name: `edition-${id}`,
		labels: { name: words.name, limit: words.limit },
		picture,
		find: editions => findPin(editions, id),
		read: pin => ({ name: pin.name, limit: String(pin.limit || "") }),
		write(pin, values, editions) {
			pin.name = values.name.trim() || pictureName();
			if (values.limit.trim() && staysCommon()) return replaceWithRare(seriesIn(editions), pin, countIn(values, "limit", maxCopies));
			const limit = parseLimit(pin, values);
			const rarityChanges = !limit !== !pin.limit;
			if (editions.paced && (limitTyped || limit !== pin.limit)) pin.typedLimit = true;
			pin.limit = limit;
			if (rarityChanges) matchRarity(seriesIn(editions), pin);
		},
		async finish(values) {
			const { editions } = setupOf(board);
			const pin = findPin(editions, id);
			const successor = pin && values.limit.trim() && staysCommon() && successorOf(seriesIn(editions), pin);
			if (!successor) return;
			await copyPicture(board, edition, successor);
			if (panels.opened(`pin ${id}`)) panels.open(`pin ${successor.id}`, () => pinForm(trading, successor));
		},
	});
	const drawFields = () => drawPinFields(editor, trading, {
		id,
		placeholder: pictureName() || motifName(edition),
		limitHint: staysCommon() ? words.staysCommon : words.pinLimitHint,
		onLimitInput: () => void (limitTyped = true),
	});
	return { draw: () => editor.draw(drawFields) };
}

/** @param {Trading} trading @param {Edition} edition */
export function placeForm(trading, { id }) {
	const formID = `edition-${id}`;
	const editor = partEditor(trading.board, {
		name: formID,
		labels: { name: words.name, limit: words.limit, ...dayLabels },
		picture: trading.pictures.of(itemOf({ id })),
		find: editions => findPin(editions, id),
		read: ({ name, limit, firstDay, lastDay }) => ({ name, limit: String(limit || ""), firstDay, lastDay }),
		write(place, values, editions) {
			const { name } = values;
			if (sameName(name, "")) throw new FieldErrors({ name: words.noName });
			const taken = name !== place.name && editions.places.some(other => other !== place && sameName(other.name, name));
			if (taken) throw new FieldErrors({ name: words.takenName });
			Object.assign(place, { name, limit: parseLimit(place, values) }, parseDays(formID, values));
		},
	});
	const drawFields = () => [
		drawPinFields(editor, trading, { id, limitHint: words.placeLimitHint }),
		h("div", { role: "status" }, editor.values.limit.trim() && setupOf(trading.board).openJoining && callout("warning", h("p", {}, words.openJoining))),
		drawDays(editor, words.placeDaysHint),
	];
	return { draw: () => editor.draw(drawFields) };
}

/** @param {Board} board @param {number} number */
export function seriesForm(board, number) {
	const formID = `series-${number}`;
	const editor = partEditor(board, {
		name: formID,
		labels: { name: words.name, ...dayLabels },
		find: editions => editions.series.find(series => series.number === number),
		read: ({ name, firstDay, lastDay }) => ({ name, firstDay, lastDay }),
		write: (series, values) => Object.assign(series, { name: values.name }, parseDays(formID, values)),
	});
	const drawFields = () => [
		editor.field("name", { ...nameInput, placeholder: words.seriesNumber({ n: number }) }),
		drawDays(editor, words.seriesDaysHint),
		drawAuditNote(findSeries(setupOf(board).editions, number).editions),
	];
	return { draw: () => editor.draw(drawFields) };
}

/** @param {ReturnType<typeof setupOf>} setup */
function attendeesHint({ editions, attendees, guests, limitsFixed }) {
	if (!editions.paced) return words.attendeesHint;
	if (limitsFixed) return words.attendeesFixed;
	return guests > attendees ? `${words.startHint} ${words.moreGuests({ n: guests })}` : words.startHint;
}

/** Under pacing, the gateway derives the limits. Otherwise this form sets that of every rare pin. @param {Board} board */
export function attendeesForm(board) {
	const editor = partEditor(board, {
		name: "trading-attendees",
		labels: { attendees: words.attendees },
		find: editions => editions,
		read: editions => ({ attendees: String(editions.paced && !setupOf(board).limitsFixed && setupOf(board).attendees || eventSize(setupOf(board))) }),
		extra: values => ({ attendees: countIn(values, "attendees") }),
		write(editions, values) {
			if (editions.paced) return;
			const limit = defaultLimit(countIn(values, "attendees"));
			for (const pin of packPins(editions)) pin.limit &&= limit;
		},
	});
	const drawFields = () => editor.field("attendees", { ...countInput, hint: attendeesHint(setupOf(board)) });
	return { draw: () => editor.draw(drawFields, { saveLabel: words.setLimits, saveClass: "" }) }; // adding a place is the main action
}

/** @param {Board} board */
export function packsForm(board) {
	const max = { packSize: 9, waitingPacks: 99, packsPerDay: 99 };
	const names = /** @type {(keyof typeof max)[]} */ (Object.keys(max));
	const editor = partEditor(board, {
		name: "trading-packs",
		labels: Object.fromEntries(names.map(name => [name, words[name]])),
		find: editions => editions,
		read: editions => Object.fromEntries(names.map(name => [name, String(editions[name])])),
		write(editions, values) {
			for (const name of names) editions[name] = countIn(values, name, max[name]);
		},
	});
	const drawFields = () => [
		h("p", { className: "quiet" }, words.packsHint),
		h("div", { className: "field-row" }, names.map(name => editor.field(name, countInput))),
	];
	return { draw: () => editor.draw(drawFields, { saveLabel: words.savePacks }) };
}
