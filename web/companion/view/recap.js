/** A picture of the wearer's collection, to share or save. */

import { make } from "../../lib/dom.js";
import companionWords from "../../words/companion.js";
import words from "../../words/recap.js";
import { savablePicture } from "./picture.js";
import { drawRecap } from "./recap-picture.js";
import { altText, summarise } from "./recap-summary.js";

/** @param {import("../model/visit.js").Visit} visit @returns {import("./screen.js").View} */
export function recap(visit) {
	const named = make("input", { type: "checkbox", checked: true, onchange: render }), naming = make("label", { hidden: true }, named, words.named);
	const picture = savablePicture({ ending: "recap.jpg", summarise: () => summarise(visit, named.checked), draw: drawRecap, alt: altText, placeholder: words.drawing });

	/** @returns {void} */
	function render() {
		naming.hidden = !visit.sharedCard.name;
		picture.render();
	}

	return {
		element: make("section", { className: "recap" },
			make("div", { className: "title" }, make("h1", {}, companionWords.views.recap), make("p", {}, words.intro)),
			picture.figure, picture.menu, naming, make("small", {}, words.hold)),
		render,
		open: signal => signal.addEventListener("abort", picture.close),
	};
}
