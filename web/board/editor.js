/** A form for a setting that several organisers share. It stores a draft, and tells the organiser if someone else saves first. */

import { Refused } from "../lib/api.js";
import { button, make } from "../lib/dom.js";
import words from "../words/board/console.js";
import { describeError } from "./desk/action.js";
import { loadDraft, saveDraft } from "./drafts.js";
import { showFieldErrors } from "./field.js";
import { actions, announce, callout } from "./parts.js";

/**
 * @typedef {Record<string, any>} Values by the names of the fields
 * @typedef {{ version: string, values: Values }} Stored
 */
/**
 * @typedef {object} Options
 * @property {string} name identifies the draft, and is the form's id
 * @property {Record<string, import("./field.js").Field>} fields
 * @property {import("./parts.js").Child[]} [layout] the form's content; by default, the fields in order
 * @property {() => Stored | undefined} read returns the setting from the store, or undefined until it is loaded
 * @property {(values: Values, version: string) => Promise<unknown>} save resolves with false if the organiser has cancelled. It rejects
 *   with FieldErrors or a gateway's error, whose reason is STALE if the version is outdated
 * @property {(values: Values) => void} [changed] is called whenever the values on screen change, for a preview
 * @property {string} [saveLabel]
 */

const same = (/** @type {unknown} */ a, /** @type {unknown} */ b) => JSON.stringify(a) === JSON.stringify(b);

/** @param {import("./router.js").Board} board @param {Options} options */
export function editor({ store, operator: { games } }, { name, fields, layout, read, save, changed, saveLabel = words.save }) {
	const entries = Object.entries(fields), values = () => Object.fromEntries(entries.map(([key, one]) => [key, one.get()]));
	const conflict = make("div", { role: "alert" }), failure = make("p", { className: "error", role: "alert" }), unsaved = make("small", {}, words.unsaved);
	const submit = make("button", { className: "act" }, saveLabel), discard = button(words.discard, () => reset(true));
	const element = make("form", { id: name, className: "editor", noValidate: true, hidden: true },
		...layout ?? entries.map(([, one]) => one.element), conflict, failure, actions(submit, discard, unsaved));
	/** The setting that the organiser's edits are based on. @type {Stored | undefined} */
	let base;
	/** What someone else has saved since the edits began. @type {string[]} */
	let theirChanges = [];
	/** Whether saving would replace one of those changes before the organiser has been shown it. */
	let unseen = false;

	const edited = () => entries.filter(([key, one]) => base && !same(one.get(), base.values[key]));

	function update() {
		const mine = edited(), drafted = mine.filter(([, one]) => !one.secret);
		discard.hidden = unsaved.hidden = !mine.length;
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

	/** @param {string[]} changes @param {boolean} collides */
	function showConflict(changes, collides) {
		[theirChanges, unseen] = [changes, collides];
		conflict.replaceChildren(...changes.length ? [callout("warning", make("p", {}, words.conflict), make("ul", {}, ...changes.map(text => make("li", {}, text))))] : []);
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
		showConflict([], false);
		failure.textContent = "";
		for (const [, one] of entries) one.setError("");
		if (stored) show(stored, {});
		if (focus) submit.focus();
	}

	/** Follows a newer stored setting. The organiser's own edits stay. */
	function render() {
		const stored = read();
		if (!stored || submit.ariaDisabled === "true" || same(stored, base)) return;
		if (!base) {
			const draft = loadDraft(games, name);
			showConflict(draft?.theirChanges ?? [], !!draft?.unseen);
			show(draft?.base ?? stored, draft?.edits ?? {});
		}
		const before = /** @type {Stored} */ (base), mine = edited().filter(([key, one]) => !same(one.get(), stored.values[key]));
		const theirs = entries.filter(([key]) => !same(before.values[key], stored.values[key]));
		if (mine.length && theirs.length) {
			const texts = theirs.map(([key, { label }]) => typeof stored.values[key] === "string" ? words.theirValue({ field: label, value: stored.values[key].slice(0, 200) }) : words.theirChange({ field: label }));
			showConflict(texts, unseen || theirs.some(([key]) => mine.some(([own]) => own === key)));
		}
		show(stored, Object.fromEntries(mine.map(([key, one]) => [key, one.get()])));
	}

	/** @returns {Promise<boolean | void>} true if someone else has saved first */
	async function send() {
		const sent = values();
		try {
			if (!base || await save(sent, base.version) === false) return;
		} catch (error) {
			if (error instanceof Refused && error.reason === "STALE") return store.refresh().then(() => true);
			if (!showFieldErrors(fields, error)) failure.textContent = describeError(error);
			if (failure.textContent) failure.scrollIntoView({ block: "center" });
			return;
		}
		await store.refresh();
		const later = entries.filter(([key, one]) => !same(one.get(), sent[key])); // typed while it was being saved
		showConflict([], false);
		show(read() ?? base, Object.fromEntries(later.map(([key, one]) => [key, one.get()])));
		announce(words.saved);
	}

	element.addEventListener("input", update);
	element.addEventListener("submit", async event => {
		event.preventDefault();
		if (submit.ariaDisabled === "true") return;
		submit.ariaDisabled = "true";
		failure.textContent = "";
		for (const [, one] of entries) one.setError("");
		const stale = unseen || await send();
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
