/** A form for a setting that several organisers share. It stores a draft, and merges the edits with what someone else saves meanwhile. */

import { Refused } from "../lib/api.js";
import { button, make } from "../lib/dom.js";
import words from "../words/board/console.js";
import { describeError } from "./errors.js";
import { loadDraft, saveDraft } from "./drafts.js";
import { showFieldErrors } from "./field.js";
import { merge, same } from "./merge.js";
import { actions, announce, callout, technical } from "./parts.js";

/**
 * @typedef {Record<string, any>} Values by the names of the fields
 * @typedef {{ version: string, values: Values }} Stored
 * @typedef {(question: unknown, ask: () => Promise<boolean>) => Promise<boolean>} AskOnce asks, unless an equal question was confirmed during this press
 */
/**
 * @typedef {object} Options
 * @property {string} name identifies the draft, and is the form's id
 * @property {Record<string, import("./field.js").Field>} fields
 * @property {import("./parts.js").Child[]} [layout] the form's content; by default, the fields in order
 * @property {() => Stored | undefined} read returns the setting from the store, or undefined until it is loaded
 * @property {(values: Values, version: string, askOnce: AskOnce) => Promise<unknown>} save resolves with false if the organiser has
 *   cancelled. It rejects with FieldErrors or a gateway's error. If the reason is STALE, it is called again with the merged values
 * @property {(values: Values) => void} [changed] is called whenever the values on screen change, for a preview
 * @property {string} [saveLabel]
 */

/** How often one press tries to save while others keep saving first. */
const maxAttempts = 5;

/** @param {import("./router.js").Board} board @param {Options} options */
export function editor({ store, operator: { games } }, { name, fields, layout, read, save, changed, saveLabel = words.save }) {
	const entries = Object.entries(fields), values = () => Object.fromEntries(entries.map(([key, one]) => [key, one.get()]));
	const conflict = make("div", { role: "alert" }), failure = make("div", { className: "error", role: "alert" }), unsaved = make("small", {}, words.unsaved);
	const submit = make("button", { className: "act" }, saveLabel), discard = button(words.discard, () => reset(true));
	const element = make("form", { id: name, className: "editor", noValidate: true, hidden: true },
		...layout ?? entries.map(([, one]) => one.element), conflict, failure, actions(submit, discard, unsaved));
	/** The setting that the organiser's edits are based on. @type {Stored | undefined} */
	let base;
	/** What someone else has saved in place of the organiser's edits, by the label of the field or item. @type {Record<string, string>} */
	let theirChanges = {};
	/** Whether saving would replace one of those changes before the organiser has been shown it. */
	let unseen = false;

	const edited = () => entries.filter(([key, one]) => base && !same(one.get(), base.values[key]));

	function update() {
		const mine = edited(), drafted = mine.filter(([, one]) => !one.secret);
		discard.hidden = unsaved.hidden = !mine.length;
		if (!mine.length) showConflict({}, false);
		saveDraft(games, name, drafted.length ? { base, theirChanges, unseen, edits: Object.fromEntries(drafted.map(([key, one]) => [key, one.get()])) } : undefined);
		changed?.(values());
	}

	/** Shows a stored setting with edits on top. @param {Stored} stored @param {Values} edits */
	function show(stored, edits) {
		base = stored;
		for (const [key, one] of entries) {
			const value = key in edits ? edits[key] : stored.values[key];
			if (!same(one.get(), value)) one.set(value);
		}
		element.hidden = false;
		update();
	}

	/** @param {Record<string, string>} changes @param {boolean} collides */
	function showConflict(changes, collides) {
		const items = Object.values(changes).map(text => make("li", {}, text));
		if (!same(changes, theirChanges)) conflict.replaceChildren(...items.length ? [callout("warning", make("p", {}, words.conflict), make("ul", {}, ...items))] : []);
		[theirChanges, unseen] = [changes, collides];
	}

	/** @param {import("./merge.js").Collision} collision */
	function describe({ field: key, item, theirs }) {
		const field = item || fields[key].label;
		if (theirs === undefined) return [field, words.theirRemoval({ field })];
		return [field, typeof theirs === "string" ? words.theirValue({ field, value: theirs.slice(0, 200) }) : words.theirChange({ field })];
	}

	/** Says that nothing was saved. The next press replaces the other organiser's values. */
	function refuseStale() {
		[unseen, failure.textContent] = [false, words.stale];
		update();
		failure.scrollIntoView({ block: "center" });
	}

	/** Drops the edits. @param {boolean} focus */
	function reset(focus) {
		const stored = read();
		showConflict({}, false);
		failure.textContent = "";
		for (const [, one] of entries) one.setError("");
		if (stored) show(stored, {});
		if (focus) submit.focus();
	}

	/** Follows a newer stored setting. The organiser's own edits stay. */
	function follow() {
		const stored = read();
		if (!stored || same(stored, base)) return;
		if (!base) {
			const draft = loadDraft(games, name);
			showConflict({ ...draft?.theirChanges }, !!draft?.unseen);
			show(draft?.base ?? stored, draft?.edits ?? {});
		}
		const before = /** @type {Stored} */ (base).values, merged = merge(before, values(), stored.values);
		// A password belongs to the server on screen, so the form stays as it is and collides with every change.
		const whole = edited().some(([, one]) => one.secret), collisions = whole
			? entries.filter(([key]) => !same(before[key], stored.values[key])).map(([field]) => ({ field, theirs: stored.values[field] })) : merged.collisions;
		if (collisions.length) showConflict({ ...theirChanges, ...Object.fromEntries(collisions.map(describe)) }, true);
		show(stored, whole ? values() : merged.values);
	}

	const render = () => void (submit.ariaDisabled === "true" || follow());

	/** @param {AskOnce} askOnce @returns {Promise<boolean | void>} true if someone else has saved first */
	async function send(askOnce) {
		const sent = values();
		try {
			if (!base || await save(sent, base.version, askOnce) === false) return;
		} catch (error) {
			if (error instanceof Refused && error.reason === "STALE") return store.refresh().then(() => true);
			if (showFieldErrors(fields, error)) return;
			failure.append(...error instanceof Refused && !error.passes ? [words.notSaved, technical(error.message)] : [describeError(error)]);
			failure.scrollIntoView({ block: "center" });
			return;
		}
		await store.refresh();
		const stored = read() ?? base;
		showConflict({}, false);
		show(stored, merge(sent, values(), stored.values).values); // it keeps what was typed during the save
		announce(words.saved);
	}

	/** Saves, and merges and tries again if someone else has saved first. @returns {Promise<boolean>} true if that did not settle it */
	async function sendMerged() {
		const confirmed = new Set();
		/** @type {AskOnce} */
		async function askOnce(question, ask) {
			const key = JSON.stringify(question), yes = confirmed.has(key) || await ask();
			if (yes) confirmed.add(key);
			return yes;
		}
		for (let attempt = 0; attempt < maxAttempts && !unseen; attempt++) {
			if (!await send(askOnce)) return false;
			follow();
		}
		return true;
	}

	element.addEventListener("input", update);
	element.addEventListener("submit", async event => {
		event.preventDefault();
		if (submit.ariaDisabled === "true") return;
		submit.ariaDisabled = "true";
		failure.textContent = "";
		for (const [, one] of entries) one.setError("");
		const stale = await sendMerged();
		submit.ariaDisabled = "false";
		render();
		if (stale) refuseStale();
	});
	return {
		element, render, values,
		/** Whether there are unsaved edits. */
		isEdited: () => edited().length > 0,
		/** Fills in fields as if the organiser had typed them. @param {Values} edits */
		edit: edits => void (base && show(base, { ...values(), ...edits })),
	};
}
