/** Acting. An action runs one piece of work at a time, and owns its busy state and its error. */

import { checkNotDrawing, component, drawNow, h, redraw } from "./draw.js";

/** @import { Child, Props } from "./draw.js" */

/** Shows an error at the top of the page. @param {unknown} error */
export const reportProblem = error => void dispatchEvent(new CustomEvent("problem", { detail: error }));

/** @type {Set<Action>} */
const failed = new Set();

/** Clears the errors of all actions, for example because the person has left the screen. */
export function dismissErrors() {
	for (const action of failed) action.dismiss();
}

export class Action {
	busy = false;
	/** Resolves when the latest run has ended. */
	finished = Promise.resolve(true);
	/** @type {unknown} */
	#error;
	#errorDrawn = false;

	/** Why the last run failed. If no view reads it, perhaps because its control has gone, it appears at the top of the page. */
	get error() {
		this.#errorDrawn = true;
		return this.#error;
	}

	dismiss() {
		this.#error = undefined;
		failed.delete(this);
		redraw();
	}

	/** Runs the work, unless the action is busy. It never rejects. @param {() => unknown} work @returns {Promise<boolean>} whether it ran and succeeded */
	async run(work) {
		checkNotDrawing();
		if (this.busy) return false;
		this.finished = this.#run(work);
		return this.finished;
	}

	/** @param {() => unknown} work */
	async #run(work) {
		this.busy = true;
		this.dismiss();
		try {
			await work();
			return true;
		} catch (error) {
			this.#fail(error);
			return false;
		} finally {
			this.busy = false;
			redraw();
		}
	}

	/** @param {unknown} error */
	#fail(error) {
		this.#error = error;
		this.#errorDrawn = false;
		this.busy = false;
		failed.add(this);
		drawNow();
		if (this.#errorDrawn) return;
		this.dismiss();
		reportProblem(error);
	}
}

const actionScope = component((/** @type {{ view: (action: Action) => Child }} */ _) => {
	const action = new Action();
	return ({ view }) => view(action);
});

/** Gives a part of a view its own action, which lasts as long as that part. @param {(action: Action) => Child} view @param {string | number} [key] */
export const withAction = (view, key) => actionScope({ view, key });

/**
 * `run` must use the values with which the button was drawn. Buttons that exclude each other share an action.
 * @typedef {Props<HTMLButtonElement> & { run: (pressed: HTMLElement) => unknown, action?: Action }} ButtonOptions
 */

/** A button that runs an action. @param {Child} label @param {ButtonOptions} options */
export const button = (label, { run, action: shared, key, ...props }) => withAction(own => {
	const action = shared ?? own;
	/** @param {Event} event */
	const onclick = event => action.run(() => run(/** @type {HTMLElement} */ (event.currentTarget)));
	return h("button", { type: "button", ariaDisabled: action.busy ? "true" : undefined, ...props, onclick }, label);
}, key);

/** A form that runs an action when it is submitted. @param {Props<HTMLElement> & { action: Action, run: () => unknown, noValidate?: boolean }} options @param {...Child} content */
export function form({ action, run, ...props }, ...content) {
	/** @param {Event} event */
	function onsubmit(event) {
		event.preventDefault();
		void action.run(run);
	}
	return h("form", /** @type {any} */ ({ ...props, onsubmit }), ...content);
}

/** The button that submits a form with this action. @param {Child} label @param {Props<HTMLButtonElement> & { action: Action }} options */
export const submitButton = (label, { action, ...props }) => h("button", { className: "act", ariaDisabled: action.busy ? "true" : undefined, ...props }, label);
