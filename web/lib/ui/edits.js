/** What a person has typed over stored values. A refresh or a save never discards it. */

/** @template {Record<string, any>} V */
export class Edits {
	/** @type {Partial<V>} */
	typed;

	/** @param {Partial<V>} [typed] a draft to start from */
	constructor(typed = {}) {
		this.typed = typed;
	}

	/** The values to show. @param {V} stored @returns {V} */
	over(stored) {
		return { ...stored, ...this.typed };
	}

	/** @param {Partial<V>} values */
	set(values) {
		this.typed = { ...this.typed, ...values };
	}

	/** Drops the edits that were saved. Anything typed since then stays. @param {Partial<V>} sent */
	saved(sent) {
		const newer = Object.entries(this.typed).filter(([name, value]) => value !== sent[name]);
		this.typed = /** @type {Partial<V>} */ (Object.fromEntries(newer));
	}

	/** The properties of a control for one value. @param {keyof V} name @param {V} stored */
	bind(name, stored) {
		return bind(this.over(stored)[name], value => this.set(/** @type {Partial<V>} */ ({ [name]: value })));
	}
}

/**
 * The properties that connect a control to a value. A boolean is for a checkbox.
 * @template {string | boolean} T @param {T} value @param {(value: T) => unknown} set
 * @returns {{ value?: string, checked?: boolean, oninput: (event: { target: any }) => unknown }}
 */
export function bind(value, set) {
	if (typeof value === "boolean") return { checked: value, oninput: event => set(event.target.checked) };
	return { value, oninput: event => set(event.target.value) };
}
