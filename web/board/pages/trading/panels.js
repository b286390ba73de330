/** The forms of places, series and pins. Only one is open at a time, and a closed one keeps its edits. */

import { drawNow } from "../../../lib/ui/draw.js";

/** @typedef {{ draw: () => import("../../../lib/ui/draw.js").Child }} Form */

export class Panels {
	/** @type {Map<string, Form>} */
	#forms = new Map();
	#open = "";

	/** A panel's form, if the panel is open. @param {string} key */
	opened(key) {
		return key === this.#open ? this.#forms.get(key) : undefined;
	}

	/** @param {string} key @param {() => Form} create is called when the panel is first opened */
	toggle(key, create) {
		if (key === this.#open) this.#open = "";
		else this.open(key, create);
	}

	/** @param {string} key @param {() => Form} create */
	open(key, create) {
		this.#open = key;
		if (!this.#forms.has(key)) this.#forms.set(key, create());
		drawNow();
		document.querySelector(".edition-panel")?.scrollIntoView({ block: "nearest" });
	}
}
