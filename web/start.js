/** Starts the companion, or explains why this browser cannot run it. The address keeps its code, which stays unspent. */

import { missingFeature } from "./lib/support.js";
import * as languages from "./words/start.js";

/** @param {"insecure" | "browser" | "storage" | "load"} problem */
function explain(problem) {
	const wanted = [new URLSearchParams(location.search).get("lang") || ""].concat(navigator.languages).map(tag => tag.slice(0, 2));
	const lang = /** @type {keyof typeof languages} */ (wanted.find(tag => tag in languages) || "en"), words = languages[lang];
	const section = Object.assign(document.createElement("section"), { className: "welcome" });
	/** @param {string} tag @param {object} properties */
	const add = (tag, properties) => section.appendChild(Object.assign(document.createElement(tag), properties));
	document.documentElement.lang = lang;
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
