/** Starts the companion, or explains why this browser cannot run it. The address keeps its code, which stays unspent. */

import { loadPage } from "../lib/load.js";
import { missingFeature } from "../lib/support.js";
import words from "../words/start.js";

/** @param {"insecure" | "browser" | "storage" | "load"} problem */
function explain(problem) {
	const section = Object.assign(document.createElement("section"), { className: "welcome" });
	/** @param {string} tag @param {object} properties */
	const add = (tag, properties) => section.appendChild(Object.assign(document.createElement(tag), properties));
	add("h1", { textContent: words.title });
	add("p", { textContent: words[problem] });
	if (/^#pin(=|%3D)/i.test(location.hash)) add("p", { textContent: words.unspent });
	add("input", { value: location.href, readOnly: true }).setAttribute("aria-label", words.link);
	document.getElementById("loading")?.remove();
	document.getElementsByTagName("main")[0].append(section);
}

/** The HTML names no icon, because its download would delay the scripts. */
const showIcon = () => document.querySelector("link[href='data:,']")?.setAttribute("href", "/web/icon-192.png");

/** @type {Element} */ (document.querySelector("#loading span")).textContent = words.loading;
missingFeature().then(problem => {
	if (problem) explain(problem);
	else loadPage().then(showIcon, error => explain(error instanceof SyntaxError ? "browser" : "load"));
});
