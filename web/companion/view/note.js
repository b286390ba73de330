/** The field for a private note, which is stored at every keystroke. */

import { component, h } from "../../lib/ui/draw.js";
import words from "../../words/friends.js";
import { setNote } from "../model/outbox.js";
import { idOf, noteAbout, savedNote } from "../model/waiting.js";
import { problemText, withProblem } from "./form.js";

/**
 * @import { Child, Props } from "../../lib/ui/draw.js"
 * @import { Visit } from "../model/visit.js"
 * @import { Person } from "../model/waiting.js"
 */
/**
 * @typedef {object} Draft the field's state. outbox.js describes bases, series and mergedMs
 * @property {string} key
 * @property {string} text
 * @property {string[]} bases
 * @property {string} series
 * @property {number} mergedMs
 * @property {number} typedMs the time of the last keystroke
 * @property {boolean} edited whether the field has shown an unconfirmed note
 */
/**
 * @typedef {object} Options
 * @property {Visit} visit
 * @property {Person} person
 * @property {(parts: { input: Child, status: Child }) => Child} layout
 * @property {Props<HTMLTextAreaElement>} [inputProps]
 */

/** The longest note that can be typed, and the longest merged one. */
const noteLength = { typed: 500, merged: 2000 };
/** For this long after a keystroke, only a merge changes the text of a focused field. */
const inUseMs = 30_000;
/** How long storing a keystroke can take before the note is called unsaved. */
const storingMs = 1000;

/** Returns a draft that is up to date with the stored note. @param {Draft} draft @param {Options & { focused: boolean }} options */
function updated(draft, { visit, person, focused }) {
	const stored = noteAbout(visit, person);
	const edit = visit.outbox.get(setNote, idOf(person));
	const mergedMs = edit?.mergedMs ?? draft.mergedMs;
	const inUse = focused && (Date.now() - draft.typedMs < inUseMs || draft.text.trim() === stored);
	const text = inUse && mergedMs === draft.mergedMs ? draft.text : stored;
	// Once a scan's owner is known, the note has another key. The gateway may have this text from the old one.
	const bases = draft.key === idOf(person) ? draft.bases : [...draft.bases, draft.text];
	const next = { ...draft, key: idOf(person), text, bases, mergedMs, edited: draft.edited || !!edit };
	if (text.trim() !== stored.trim()) return next;
	return { ...next, bases: edit?.bases ?? [savedNote(person)], series: edit?.series ?? "" };
}

/** @param {Draft} draft @param {Options} options */
function statusText({ edited, typedMs }, { visit: { outbox, finished }, person }) {
	const state = outbox.status(setNote, idOf(person));
	const storing = state === "unsaved" && !outbox.get(setNote, idOf(person))?.refused && Date.now() - typedMs < storingMs;
	return !edited || finished || storing || state === "saving" ? "" : words[state];
}

/** The field and its status. It, or an element around it, must be keyed by the person. */
export const noteField = component((/** @type {Options} */ { visit }) => {
	const { outbox } = visit;
	/** @type {Draft} */
	let draft = { key: "", text: "", bases: [""], series: "", mergedMs: 0, typedMs: 0, edited: false };
	/** @type {HTMLElement | undefined} */
	let textarea;

	/** @param {Person} person @param {string} text */
	function save(person, text) {
		draft = { ...draft, text, typedMs: Date.now(), series: draft.series || crypto.randomUUID() };
		const { bases, series } = draft;
		outbox.put({ method: setNote, request: { wearer: person.wearer, text }, key: idOf(person), bases, series }, true);
	}

	return options => {
		const { person, layout, inputProps } = options;
		const shown = updated(draft, { ...options, focused: textarea === document.activeElement });
		const refused = outbox.get(setNote, idOf(person))?.refused;
		const input = h("textarea", {
			rows: 2,
			dir: "auto",
			placeholder: words.notePlaceholder,
			...inputProps,
			value: shown.text,
			maxLength: shown.text.length > noteLength.typed ? noteLength.merged : noteLength.typed,
			readOnly: visit.finished,
			oninput: event => save(person, event.target.value),
			onchange: () => outbox.flush(),
			ondraw(element) {
				textarea = element;
				draft = shown; // the next keystroke edits the note that is on screen
			},
		});
		return layout({
			input: withProblem(input, refused && problemText(refused)),
			status: h("small", { role: "status" }, statusText(shown, options)),
		});
	};
});
