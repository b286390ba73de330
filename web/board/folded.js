/** A card that shows only its title until it is opened. */

import { make } from "../lib/dom.js";

/** @param {string} title @param {...import("./parts.js").Child} content */
export const foldedCard = (title, ...content) =>
	make("details", { className: "card folded" }, make("summary", {}, title), make("div", { className: "stack" }, ...content));
