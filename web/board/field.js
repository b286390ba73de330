/** A form control with its label, its hint and the place where a bad value is explained. */

import { Refused } from "../lib/api.js";
import { component, drawNow, focus, h } from "../lib/ui/draw.js";

/** @typedef {Record<string, string> | Map<string, string>} Choices labels by value. Only a Map keeps the order of values that are numbers */
/**
 * @typedef {object} Labelling
 * @property {string} label
 * @property {import("../lib/ui/draw.js").Child} [hint]
 * @property {string} [error]
 * @property {import("../lib/ui/draw.js").Child} [extra] more content at the end
 * @property {Choices} [options] makes it a select
 * @property {number} [rows] makes it a textarea
 */
/** @typedef {Labelling & import("../lib/ui/draw.js").Props<HTMLInputElement>} Options the other properties are the control's. With `checked`, it is a checkbox */

let lastID = 0;

/** @param {Choices} options @param {import("../lib/ui/draw.js").Props<HTMLSelectElement>} [props] */
export function select(options, props) {
	const entries = options instanceof Map ? Array.from(options) : Object.entries(options);
	return h("select", props, entries.map(([value, text]) => h("option", { key: value, value }, text)));
}

/** @param {string} label @param {Labelling["options"]} options @param {Record<string, any>} props */
function labelledControl(label, options, props) {
	if (props.checked !== undefined) return h("label", { className: "check" }, h("input", { type: "checkbox", ...props }), label);
	const control = options ? select(options, props) : h(props.rows ? "textarea" : "input", props);
	return [h("label", { htmlFor: props.id }, label), control];
}

export const field = component((/** @type {Options} */ _) => {
	const ownID = `field-${++lastID}`;
	return ({ label, hint, error, options, extra, id = ownID, hidden, ...props }) => h("div", { className: "field", hidden },
		labelledControl(label, options, { ...props, id, ariaInvalid: error ? "true" : undefined, "aria-describedby": `${id}-hint ${id}-error` }),
		h("small", { id: `${id}-hint`, hidden: !hint }, hint),
		h("p", { id: `${id}-error`, className: "error", role: "alert" }, error),
		extra);
});

/** Bad values, with the explanation for each field's name. */
export class FieldErrors extends Error {
	/** @param {Record<string, string>} texts */
	constructor(texts) {
		super(Object.values(texts).join(" "));
		this.texts = texts;
	}
}

/** An error's explanations by the name of the field. A gateway names a field in the metadata. @param {unknown} error @returns {Record<string, string>} */
export function fieldErrors(error) {
	if (error instanceof FieldErrors) return { ...error.texts };
	if (!(error instanceof Refused) || !error.metadata.field) return {};
	const name = error.metadata.field;
	return { [name]: error.message.replace(`${error.reason}: `, "").replace(`${name}: `, "") };
}

/** Unfolds a form's invalid fields, and focuses the first. @param {string} formID @returns {boolean} whether there is one */
export function revealInvalid(formID) {
	drawNow();
	for (const section of document.getElementById(formID)?.querySelectorAll("details") ?? []) {
		if (section.querySelector("[aria-invalid=true]")) section.open = true;
	}
	return !!focus(`[id="${formID}"] [aria-invalid=true]`);
}

/** The names of a form's half-typed dates and times, which the browser reports as empty. @param {string} formID */
export function incompleteFields(formID) {
	const inputs = Array.from(document.getElementById(formID)?.querySelectorAll("input") ?? []);
	return inputs.filter(input => input.validity.badInput).map(input => input.name);
}

/** Reads a whole number, with full-width digits or any thousands separator. @param {string} text @param {number} max @returns {number} 0 unless it is from 1 to max */
export function parseCount(text, max) {
	const digits = text.normalize("NFKC").trim().replace(/[\s,.'’](?=\d{3}(\D|$))/g, "");
	return /^\d+$/.test(digits) && Number(digits) <= max ? Number(digits) : 0;
}
