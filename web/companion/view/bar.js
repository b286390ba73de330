/** A progress bar. */

import { h } from "../../lib/ui/draw.js";

/** @param {number} part how full it is, from 0 to 1 */
export const bar = part => h("i", { className: "bar", style: { "--part": part } });
