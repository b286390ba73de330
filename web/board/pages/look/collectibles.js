/** The card with a picture for each collectible. */

import { brand, collectibleName } from "../../../lib/brand.js";
import "../../../lib/face.js";
import { drawNow, h } from "../../../lib/ui/draw.js";
import words from "../../../words/board/look.js";
import { foldedCard } from "../../folded.js";
import { find, pageURL } from "../../parts.js";

/** @param {import("../look.js").Look} look */
export function collectiblesCard({ pictures, turnTo }) {
	let lastPressed = "";
	const unsaved = (/** @type {string} */ id) => pictures.unsaved(`picture/${id}`);

	/** @param {string} id */
	function select(id) {
		lastPressed = id;
		turnTo("awards", id);
		drawNow();
		find("#look .collectibles + .stack").scrollIntoView({ block: "nearest" });
	}

	/** @param {string} id @param {string} selected */
	function drawTile(id, selected) {
		const name = collectibleName(id);
		const ariaPressed = String(id === selected);
		return h("li", { key: id },
			h("button", { type: "button", value: id, ariaLabel: words.pictureOf({ name }), ariaPressed, onclick: () => select(id) },
				h("pinfold-background", { sport: id, ariaHidden: "true" }),
				h("bdi", {}, name)));
	}

	/** @param {string} id */
	const drawPanel = id => h("div", { key: id, className: "picture-panel" },
		h("h3", {}, collectibleName(id)),
		pictures.of(`picture/${id}`).draw({ label: collectibleName(id), reveal: () => turnTo("awards", id) }));

	function draw() {
		const ids = brand.collectibles.map(({ id }) => id);
		const selected = ids.includes(lastPressed) ? lastPressed : ids[0];
		const content = [
			h("p", { className: "quiet" }, words.collectiblesHint),
			h("ul", { className: "collectibles" }, ids.map(id => drawTile(id, selected))),
			h("div", { className: "stack" }, ids.filter(id => id === selected || unsaved(id)).map(drawPanel)),
			h("a", { href: pageURL("rules"), className: "onward" }, words.editCollectibles),
		];
		return foldedCard({ title: words.collectibles, content });
	}

	return { draw, draft: () => ({ pictures: Object.fromEntries(brand.collectibles.map(({ id }) => [id, unsaved(id)])) }) };
}
