/** A form for a setting that several organisers share. It stores a draft, and merges the edits with what someone else saves meanwhile. */

import { Refused } from "../lib/api.js";
import { Action, button, form, submitButton } from "../lib/ui/action.js";
import { focus, h, redraw } from "../lib/ui/draw.js";
import { bind } from "../lib/ui/edits.js";
import words from "../words/board/console.js";
import { loadDraft, saveDraft } from "./drafts.js";
import { describeError } from "./errors.js";
import { field, fieldErrors, revealInvalid } from "./field.js";
import { merge, same } from "./merge.js";
import { actions, announce, callout, technical } from "./parts.js";

/**
 * @import { Child } from "../lib/ui/draw.js"
 * @typedef {Record<string, any>} Values by the names of the fields. merge.js describes the value of a list
 * @typedef {{ version: string, values: Values }} Stored
 * @typedef {(question: unknown, ask: () => Promise<boolean>) => Promise<boolean>} AskOnce asks, unless an equal question was confirmed during this press
 */
/**
 * @typedef {object} Options
 * @property {string} name identifies the draft, and is the form's id
 * @property {Record<string, string>} labels of all fields, by name
 * @property {string[]} [secrets] the fields that must never be stored in a draft
 * @property {import("../lib/ui/resource.js").Resource<any, any>} source has the setting
 * @property {() => Stored | undefined} read returns the setting from the source, or undefined until it is loaded
 * @property {(values: Values, version: string, askOnce: AskOnce) => Promise<unknown>} save writes through source.save. It resolves with false
 *   if the organiser has cancelled, and rejects with FieldErrors or a gateway's error. After STALE, it is called again with the merged values
 * @property {(values: Values) => void} [changed] is called after the values on screen have changed, for a preview that needs a request
 * @property {AbortSignal} [signal] ends the editor before the operator signs out
 */

/** How often one press tries to save while others keep saving first. */
const maxAttempts = 5;

export class Editor {
	/** What the fields show. Change it with edit. @type {Values} */
	values = {};
	/** Why values were refused, by the name of the field. @type {Record<string, string>} */
	errors = {};
	saving = new Action();

	#games;
	#options;
	/** The setting that the organiser's edits are based on. @type {Stored | undefined} */
	#base;
	/** What someone else has saved in place of the organiser's edits, by the label of the field or item. @type {Record<string, string>} */
	#theirChanges = {};
	/** Whether saving would replace one of those changes before the organiser has been shown it. */
	#unseen = false;

	/** @param {import("./router.js").Board} board @param {Options} options */
	constructor({ operator }, options) {
		this.#games = operator.games;
		this.#options = options;
		options.source.addEventListener("change", () => this.follow(), { signal: options.signal ?? operator.ended });
		queueMicrotask(() => this.follow()); // the options may refer to the editor itself
	}

	get loaded() {
		return !!this.#base;
	}

	/** Whether there are unsaved edits. */
	get isEdited() {
		return this.#editedNames().length > 0;
	}

	/** Changes fields, as typing does. @param {Values} edits */
	edit(edits) {
		for (const name of Object.keys(edits)) delete this.errors[name];
		if (this.#base) this.#show(this.#base, { ...this.values, ...edits });
	}

	/** Follows a newer stored setting. The organiser's own edits stay. Call it if read depends on more than the source. */
	follow() {
		if (!this.saving.busy) this.#merge();
	}

	/** Saves any edits, after a save that is running. @returns {Promise<boolean>} false if that failed */
	async saveEdits() {
		if (this.saving.busy && !await this.saving.finished) return false;
		return !this.isEdited || await this.saving.run(() => this.#submit()) && !Object.keys(this.errors).length;
	}

	/** Draws one field. @param {string} name @param {Partial<import("./field.js").Options>} [options] */
	field(name, options) {
		const binding = bind(this.values[name], value => this.edit({ [name]: value }));
		return field({ label: this.#options.labels[name], error: this.errors[name], ...binding, ...options });
	}

	/**
	 * Draws the form, once the setting is loaded.
	 * @param {() => Child} content @param {{ saveLabel?: string, saveClass?: string, save?: Options["save"] }} [options] save is what this label does
	 */
	draw(content, { saveLabel = words.save, saveClass = "act", save } = {}) {
		const { name } = this.#options;
		const action = this.saving;
		return this.loaded && form({ key: name, id: name, className: "editor", noValidate: true, action, run: () => this.#submit(save) },
			content(),
			h("div", { role: "alert" }, this.drawConflict()),
			h("div", { className: "error", role: "alert" }, drawFailure(action.error)),
			actions(
				submitButton(saveLabel, { action, id: `${name}-save`, className: saveClass }),
				this.isEdited && button(words.discard, { action, subject: name, run: () => this.#discard() }),
				this.isEdited && h("small", {}, words.unsaved)));
	}

	/** Draws the note about another organiser's changes, if there are any. */
	drawConflict() {
		const items = Object.values(this.#theirChanges).map(text => h("li", {}, text));
		return items.length > 0 && callout("warning", h("p", {}, words.conflict), h("ul", {}, items));
	}

	#editedNames() {
		return Object.keys(this.values).filter(name => !same(this.values[name], this.#base?.values[name]));
	}

	/** @param {string} name */
	#isSecret(name) {
		return !!this.#options.secrets?.includes(name);
	}

	/** Shows a stored setting with edits on top. @param {Stored} stored @param {Values} edits */
	#show(stored, edits) {
		const all = { ...stored.values, ...edits };
		this.#base = stored;
		this.values = Object.fromEntries(Object.keys(this.#options.labels).map(name => [name, all[name]]));
		if (!this.isEdited) this.#forgetConflict();
		this.#storeDraft();
		this.#options.changed?.(this.values);
		redraw();
	}

	#forgetConflict() {
		this.#theirChanges = {};
		this.#unseen = false;
	}

	#storeDraft() {
		const names = this.#editedNames().filter(name => !this.#isSecret(name));
		const edits = Object.fromEntries(names.map(name => [name, this.values[name]]));
		const draft = { base: this.#base, theirChanges: this.#theirChanges, unseen: this.#unseen, edits };
		saveDraft(this.#games, this.#options.name, names.length ? draft : undefined);
	}

	/** @param {Stored} stored @returns {Stored} the draft's base */
	#restoreDraft(stored) {
		const draft = loadDraft(this.#games, this.#options.name);
		const base = draft?.base ?? stored;
		this.#theirChanges = { ...draft?.theirChanges };
		this.#unseen = !!draft?.unseen;
		this.#show(base, draft?.edits ?? {});
		return base;
	}

	#discard() {
		this.errors = {};
		if (this.#base) this.#show(this.#base, {});
		focus(`[id="${this.#options.name}-save"]`);
	}

	/** @param {{ ownSave?: boolean }} [options] ownSave: the source has what this form has just saved, so nothing collides */
	#merge({ ownSave = false } = {}) {
		const { source, read } = this.#options;
		const stored = source.outdated ? undefined : read();
		if (!stored) return;
		if (same(stored, this.#base)) return;
		const before = (this.#base ?? this.#restoreDraft(stored)).values;
		const merged = merge(before, this.values, stored.values);
		if (ownSave) return this.#show(stored, merged.values);
		if (this.#editedNames().some(name => this.#isSecret(name))) {
			// A password belongs to the server on screen, so the form stays as it is and collides with every change.
			const changed = Object.keys(this.values).filter(name => !same(before[name], stored.values[name]));
			merged.collisions = changed.map(name => ({ field: name, theirs: stored.values[name] }));
			merged.values = this.values;
		}
		for (const collision of merged.collisions) this.#noteCollision(collision);
		this.#show(stored, merged.values);
	}

	/** @param {import("./merge.js").Collision} collision */
	#noteCollision({ field: name, item, theirs }) {
		const label = item || this.#options.labels[name];
		this.#theirChanges[label] = describeChange(label, theirs);
		this.#unseen = true;
	}

	async #submit(save = this.#options.save) {
		this.errors = {};
		try {
			await this.#saveMerged(save);
		} catch (error) {
			this.errors = fieldErrors(error);
			revealInvalid(this.#options.name);
			const names = Object.keys(this.errors);
			const onScreen = document.getElementById(this.#options.name)?.checkVisibility();
			if (!onScreen || !names.length || names.some(name => !(name in this.values))) throw error;
		} finally {
			this.#merge();
		}
	}

	/** Saves, and merges and tries again if someone else has saved first. @param {Options["save"]} save */
	async #saveMerged(save) {
		const askOnce = newAskOnce();
		for (let attempt = 0; attempt < maxAttempts && !this.#unseen; attempt++) {
			try {
				return await this.#save(save, askOnce);
			} catch (error) {
				if (!(error instanceof Refused && error.reason === "STALE")) throw error;
			}
			await this.#options.source.refresh();
			this.#merge();
		}
		this.#unseen = false; // the next press replaces the other organiser's values
		this.#storeDraft();
		throw new Error(words.stale);
	}

	/** @param {Options["save"]} save @param {AskOnce} askOnce */
	async #save(save, askOnce) {
		const base = /** @type {Stored} */ (this.#base);
		const sent = this.values;
		if (await save(sent, base.version, askOnce) === false) return;
		// What was sent becomes the base, so only what was typed during the save remains an edit. Secrets are cleared.
		const saved = { ...sent };
		const shown = { ...this.values };
		for (const name of this.#options.secrets ?? []) {
			saved[name] = base.values[name];
			if (shown[name] === sent[name]) shown[name] = saved[name];
		}
		this.#forgetConflict();
		this.#show({ version: base.version, values: saved }, shown);
		this.#merge({ ownSave: true });
		announce(words.saved);
	}
}

/** @returns {AskOnce} */
function newAskOnce() {
	const confirmed = new Set();
	return async (question, ask) => {
		const key = JSON.stringify(question);
		if (!confirmed.has(key) && await ask()) confirmed.add(key);
		return confirmed.has(key);
	};
}

/** @param {string} label @param {unknown} theirs */
function describeChange(label, theirs) {
	if (theirs === undefined) return words.theirRemoval({ field: label });
	if (typeof theirs !== "string") return words.theirChange({ field: label });
	return words.theirValue({ field: label, value: theirs.slice(0, 200) });
}

/** @param {unknown} error */
function drawFailure(error) {
	const refused = error instanceof Refused && !error.passes;
	return !!error && h("div", { onmount: message => message.scrollIntoView({ block: "center" }) },
		refused ? [words.notSaved, technical(error.message)] : describeError(error));
}
