/** Explanations that a screen keeps one press away. */

import { h } from "../../lib/ui/draw.js";

/** @param {string} summary @param {...(string | false | undefined)} texts one for each paragraph */
export const explained = (summary, ...texts) =>
	h("details", { className: "explained" }, h("summary", {}, summary), texts.map(text => text && h("p", {}, text)));
