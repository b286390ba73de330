/** The organiser's links. They open in a new tab, which learns nothing about this page, because its address may contain a code. */

import { brand } from "../../lib/brand.js";
import { h } from "../../lib/ui/draw.js";
import words from "../../words/links.js";

/** @import { Link } from "../../lib/brand.js" */

/** A link's label in the reader's language. @param {Link} link */
export const linkLabel = ({ kind, label }) => words[/** @type {keyof typeof words} */ (kind)] ?? label;

/** The links may arrive after a screen is drawn, so put them below its main button. @param {Link[]} [links] */
export const eventLinks = (links = brand.links ?? []) => links.length > 0 && h("ul", { className: "event-links" },
	links.map(link => h("li", {}, h("a", { href: link.url, target: "_blank", rel: "noopener noreferrer", dir: "auto" }, linkLabel(link)))));
