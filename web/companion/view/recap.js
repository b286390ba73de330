/** A picture of the wearer's collection, to share or save. */

import { h } from "../../lib/ui/draw.js";
import { bind } from "../../lib/ui/edits.js";
import companionWords from "../../words/companion.js";
import words from "../../words/recap.js";
import { savablePicture } from "./picture.js";
import { drawRecap } from "./recap-picture.js";
import { altText, summarise } from "./recap-summary.js";

/** @param {import("../model/visit.js").Visit} visit @returns {import("./screen.js").View} */
export function recap(visit) {
	let named = true;
	const picture = savablePicture({
		ending: "recap.jpg",
		summarise: () => summarise(visit, named),
		paint: drawRecap,
		alt: altText,
		placeholder: words.drawing,
	});

	/** @param {boolean} checked */
	function setNamed(checked) {
		named = checked;
		picture.update();
	}

	return {
		draw: () => h("section", { className: "recap" },
			h("div", { className: "title" }, h("h1", {}, companionWords.views.recap), h("p", {}, words.intro)),
			picture.draw(),
			h("label", { hidden: !visit.sharedCard.name }, h("input", { type: "checkbox", ...bind(named, setNamed) }), words.named),
			h("small", {}, words.hold)),
		open: signal => signal.addEventListener("abort", picture.close),
		update: picture.update,
	};
}
