/** Starts the companion, or explains why this browser cannot run it. The address keeps its code, which stays unspent. */

import { missingFeature } from "../lib/support.js";
import { inLanguage } from "../lib/words.js";
import * as languages from "../words/start.js";

const words = inLanguage(languages);

/** @param {"insecure" | "browser" | "storage" | "load"} problem */
function explain(problem) {
	const section = Object.assign(document.createElement("section"), { className: "welcome" });
	/** @param {string} tag @param {object} properties */
	const add = (tag, properties) => section.appendChild(Object.assign(document.createElement(tag), properties));
	add("h1", { textContent: words.title });
	add("p", { textContent: words[problem] });
	if (location.hash.startsWith("#pin=")) add("p", { textContent: words.unspent });
	add("input", { value: location.href, readOnly: true }).setAttribute("aria-label", words.link);
	document.getElementsByTagName("main")[0].append(section);
}

missingFeature().then(problem => {
	if (problem) explain(problem);
	else import("./companion.js").catch(error => explain(error instanceof SyntaxError ? "browser" : "load"));
});
