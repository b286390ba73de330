/** The field that filters friends or teams. */

import { h } from "../../lib/ui/draw.js";
import { bind } from "../../lib/ui/edits.js";

/** @param {string} label @param {string} query @param {(text: string) => void} onchange */
export const searchField = (label, query, onchange) => h("label", { className: "search" },
	h("span", { className: "unseen" }, label),
	h("input", { type: "search", autocomplete: "off", dir: "auto", placeholder: label, ...bind(query, onchange) }));
