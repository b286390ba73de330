/** A form control with its label, its hint and the place where a bad value is explained. */

import { Refused } from "../lib/api.js";
import { make } from "../lib/dom.js";

/**
 * @typedef {object} Field A composite control, such as a list, can be a Field too. It must dispatch a bubbling "input" event after each edit.
 *   merge.js describes the value of a list.
 * @property {HTMLElement} element
 * @property {() => any} get returns a value that JSON can represent
 * @property {(value: any) => void} set
 * @property {(text: string) => void} setError "" clears it
 * @property {() => void} focus
 * @property {string} label
 * @property {boolean} [secret] whether the value must never be stored in a draft
 */

let lastID = 0;

/**
 * The value of a checkbox is a boolean, and any other value is a string.
 * @param {string} label @param {HTMLInputElement | HTMLSelectElement | HTMLTextAreaElement} control @param {string} [hint]
 * @returns {Field}
 */
export function field(label, control, hint = "") {
	const id = control.id ||= `field-${++lastID}`, box = control instanceof HTMLInputElement && control.type === "checkbox" ? control : undefined;
	const help = make("small", { id: `${id}-hint`, hidden: !hint }, hint), error = make("p", { id: `${id}-error`, className: "error", role: "alert" });
	const labelled = box ? [make("label", { className: "check" }, box, label)] : [make("label", { htmlFor: id }, label), control];
	control.setAttribute("aria-describedby", `${help.id} ${error.id}`);
	/** @param {string} text */
	function setError(text) {
		[error.textContent, control.ariaInvalid] = [text, text ? "true" : null];
	}
	control.addEventListener("input", () => setError(""));
	return {
		element: make("div", { className: "field" }, ...labelled, help, error), label, setError, secret: control.type === "password",
		get: () => box ? box.checked : control.value,
		set: value => void (box ? box.checked = value : control.value = value),
		focus: () => control.focus(),
	};
}

/** A select with these labels by value. @param {Record<string, string>} options @param {Partial<HTMLSelectElement>} [properties] */
export const select = (options, properties) => make("select", properties, ...Object.entries(options).map(([value, text]) => make("option", { value }, text)));

/** Bad values, with the explanation for each field's name. */
export class FieldErrors extends Error {
	/** @param {Record<string, string>} texts */
	constructor(texts) {
		super(Object.values(texts).join(" "));
		this.texts = texts;
	}
}

/**
 * Shows an error beside the fields that it names, and focuses the first. A gateway names a field in the error's metadata.
 * @param {Record<string, Field>} fields @param {unknown} error
 * @returns {boolean} whether all of the error is now shown
 */
export function showFieldErrors(fields, error) {
	const name = error instanceof Refused ? error.metadata.field : "";
	const texts = error instanceof FieldErrors ? error.texts
		: error instanceof Refused && name ? { [name]: error.message.replace(`${error.reason}: `, "").replace(`${name}: `, "") } : {};
	for (const [key, one] of Object.entries(fields)) one.setError(texts[key] ?? "");
	Object.entries(fields).find(([key]) => texts[key])?.[1].focus();
	return Object.keys(texts).length > 0 && Object.keys(texts).every(key => key in fields);
}

/** Reads a whole number, with full-width digits or any thousands separator. @param {string} text @param {number} max @returns {number} 0 unless it is from 1 to max */
export function parseCount(text, max) {
	const digits = text.normalize("NFKC").trim().replace(/[\s,.'’](?=\d{3}(\D|$))/g, "");
	return /^\d+$/.test(digits) && Number(digits) <= max ? Number(digits) : 0;
}
