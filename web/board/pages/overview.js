import { make } from "../../lib/dom.js";
import { pageHeader } from "../parts.js";

/** @param {import("../router.js").Board} _board @returns {import("../router.js").Page} */
export const page = _board => ({ element: make("div", {}, pageHeader("overview")) });
