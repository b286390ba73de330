/** The forms of a pin or a place, a series, the expected attendees and the packs. */

import { make } from "../../../lib/dom.js";
import words from "../../../words/board/trading.js";
import { editor } from "../../editor.js";
import { field, FieldErrors, parseCount } from "../../field.js";
import { pictureControl } from "../look/picture.js";
import { attendeesPerRareCopy, expectedAttendees, findPin, maxCopies, motifName, packPins, pinName, sameName, save, seriesName, setupOf } from "./editions.js";

/**
 * @import { Edition, Editions } from "../../../lib/messages.js"
 * @import { Board } from "../../router.js"
 * @import { Values } from "../../editor.js"
 */

const maxName = 60, maxAttendees = 1_000_000;
/** The chances of the default series. */
const openWeight = 10, rareWeight = 2;

/** @param {string} label @param {string} [placeholder] */
export const nameField = (label, placeholder = "") => field(label, make("input", { maxLength: maxName, autocomplete: "off", placeholder }));
/** @param {string} label @param {string} [hint] */
export const countField = (label, hint) => field(label, make("input", { inputMode: "numeric", autocomplete: "off", className: "short" }), hint);

/** @param {Values} values @param {string} name the field @param {number} [max] */
export function countIn(values, name, max = maxAttendees) {
	const n = parseCount(values[name], max);
	if (!n) throw new FieldErrors({ [name]: words.badCount({ max }) });
	return n;
}

/** @param {string} hint */
function dayFields(hint) {
	const inputs = [0, 1].map(() => make("input", { type: "date", min: "2000-01-01", max: "9999-12-31" }));
	const fields = { firstDay: field(words.firstDay, inputs[0]), lastDay: field(words.lastDay, inputs[1]) };
	return {
		fields, element: make("div", { className: "field" }, make("div", { className: "field-row" }, fields.firstDay.element, fields.lastDay.element), make("small", {}, hint)),
		/** @param {Values} values */
		parse({ firstDay, lastDay }) {
			const invalid = inputs.findIndex(input => !input.validity.valid); // an incomplete date has no value, and would mean any day
			if (invalid >= 0) throw new FieldErrors({ [Object.keys(fields)[invalid]]: words.badDay });
			if (lastDay && lastDay < firstDay) throw new FieldErrors({ lastDay: words.badDays });
			return { firstDay, lastDay };
		},
	};
}

/**
 * An editor for one part of the editions.
 * @template T @param {Board} board @param {Omit<import("../../editor.js").Options, "read" | "save">} options
 * @param {object} part
 * @param {(editions: Editions) => T | undefined} part.find
 * @param {(found: T) => Values} part.read
 * @param {(found: T, values: Values, editions: Editions) => void} part.write it throws FieldErrors
 * @param {() => Promise<boolean>} [part.then] saves something else afterwards
 */
const form = (board, options, { find, read, write, then }) => editor(board, {
	...options,
	read() {
		const { version, editions } = setupOf(board), found = find(editions);
		return found && { version, values: read(found) };
	},
	save: (values, version) => save(board, version, editions => {
		const found = find(editions);
		if (!found) throw new Error(words.gone);
		write(found, values, editions);
	}).then(then),
});

/** @param {Edition} pin @param {Values} values */
function parseLimit({ limit, issued }, values) {
	const wanted = values.limit.trim() ? countIn(values, "limit", maxCopies) : 0;
	if (issued && limit && (!wanted || wanted > limit)) throw new FieldErrors({ limit: words.limitRaised({ limit }) });
	if (wanted && wanted < issued) throw new FieldErrors({ limit: words.limitTooLow({ issued }) });
	return wanted;
}

/** Gives a pin that becomes rare or common the chance and the frame of such pins in its series. @param {Editions} editions @param {Edition} pin @param {boolean} rare */
function setRarity(editions, pin, rare) {
	const model = editions.series.find(one => one.editions.includes(pin))?.editions.find(({ limit }) => limit > 0 === rare);
	pin.weight = model?.weight ?? (rare ? rareWeight : openWeight);
	if (model?.design && pin.design) pin.design = { ...model.design, palette: pin.design.palette, motif: pin.design.motif };
}

/** @param {import("../trading.js").Trading} trading @param {Edition} first the pin as it is now @param {boolean} isPlace */
export function pinForm(trading, first, isPlace) {
	const { board } = trading, { id } = first, current = () => findPin(setupOf(board).editions, id) ?? first;
	const name = nameField(words.name, isPlace ? "" : motifName(first)), limit = countField(words.limit, " "), days = isPlace ? dayFields(words.placeDaysHint) : undefined;
	const picture = pictureControl(trading, `edition/${id}`, () => pinName(current()), () => {});
	const { element, render } = form(board, {
		name: `edition-${id}`, fields: { name, limit, ...days?.fields }, layout: [name.element, picture.element, limit.element, days?.element],
	}, {
		find: editions => findPin(editions, id),
		read: pin => ({ name: pin.name, limit: String(pin.limit || ""), ...days && { firstDay: pin.firstDay, lastDay: pin.lastDay } }),
		write(pin, values, editions) {
			if (isPlace && sameName(values.name, "")) throw new FieldErrors({ name: words.noName });
			if (isPlace && values.name !== pin.name && editions.places.some(other => other !== pin && sameName(other.name, values.name))) throw new FieldErrors({ name: words.takenName });
			const wanted = parseLimit(pin, values);
			if (!isPlace && !wanted !== !pin.limit) setRarity(editions, pin, wanted > 0);
			Object.assign(pin, { name: values.name, limit: wanted }, days?.parse(values));
		},
		then: picture.save,
	});
	const hint = /** @type {HTMLElement} */ (limit.element.querySelector("small"));
	return {
		element,
		render() {
			const pin = current(), text = pin.issued && pin.limit ? words.limitFixed : isPlace ? words.placeLimitHint : words.pinLimitHint;
			if (hint.textContent !== text) hint.textContent = text;
			render();
			picture.render();
		},
	};
}

/** @param {Board} board @param {import("../../../lib/messages.js").Series} series */
export function seriesForm(board, series) {
	const name = nameField(words.name, seriesName({ ...series, name: "" })), days = dayFields(words.seriesDaysHint);
	return form(board, { name: `series-${series.number}`, fields: { name, ...days.fields }, layout: [name.element, days.element] }, {
		find: editions => editions.series.find(({ number }) => number === series.number),
		read: one => ({ name: one.name, firstDay: one.firstDay, lastDay: one.lastDay }),
		write: (one, values) => void Object.assign(one, { name: values.name }, days.parse(values)),
	});
}

/** Sets the limit of every rare pin. @param {Board} board */
export const attendeesForm = board => form(board, { name: "trading-attendees", fields: { attendees: countField(words.attendees, words.attendeesHint) }, saveLabel: words.setLimits }, {
	find: editions => editions,
	read: editions => ({ attendees: String(expectedAttendees(editions)) }),
	write(editions, values) {
		const limit = Math.max(Math.floor(countIn(values, "attendees") / attendeesPerRareCopy), 1);
		for (const pin of packPins(editions)) pin.limit &&= limit;
	},
});

/** @param {Board} board */
export function packsForm(board) {
	const max = { packSize: 9, waitingPacks: 99, packsPerDay: 99 }, names = /** @type {(keyof typeof max)[]} */ (Object.keys(max));
	const fields = Object.fromEntries(names.map(name => [name, countField(words[name])]));
	const layout = [make("p", { className: "quiet" }, words.packsHint), make("div", { className: "field-row" }, ...names.map(name => fields[name].element))];
	return form(board, { name: "trading-packs", fields, layout, saveLabel: words.savePacks }, {
		find: editions => editions,
		read: editions => Object.fromEntries(names.map(name => [name, String(editions[name])])),
		write: (editions, values) => names.forEach(name => editions[name] = countIn(values, name, max[name])),
	});
}
