/** The card with a picture for each collectible. */

import { brand, collectibleName } from "../../../lib/brand.js";
import { arrange, make } from "../../../lib/dom.js";
import { picture } from "../../../lib/face.js";
import words from "../../../words/board/look.js";
import { foldedCard } from "../../folded.js";
import { pageURL } from "../../parts.js";
import { pictureControl } from "./picture.js";

/** @param {import("../look.js").Look} look */
export function collectiblesCard(look) {
	const grid = make("ul", { className: "collectibles" }), panels = make("div", { className: "stack" });
	/** By id. @type {Map<string, ReturnType<typeof pictureControl>>} */
	const controls = new Map();
	let selected = "";

	/** @param {string} id */
	function tile(id) {
		function select() {
			selected = id;
			look.turnTo("awards", id);
			render();
			panels.scrollIntoView({ block: "nearest" });
		}
		return make("li", {}, make("button", { type: "button", value: id, ariaLabel: words.pictureOf({ name: collectibleName(id) }), onclick: select },
			picture("pinfold-background", { sport: id, "aria-hidden": "true" }), make("bdi", {}, collectibleName(id))));
	}

	/** @param {string} id */
	function panel(id) {
		const control = controls.get(id) ?? pictureControl(look, `picture/${id}`, () => collectibleName(id), () => look.turnTo("awards", id));
		controls.set(id, control);
		return make("div", { className: "picture-panel" }, make("h3", {}, collectibleName(id)), control.element);
	}

	function render() {
		const ids = brand.collectibles.map(({ id }) => id), unsaved = (/** @type {string} */ id) => look.unsaved.get(`picture/${id}`);
		if (!ids.includes(selected)) selected = ids[0] ?? "";
		const open = ids.filter(id => id === selected || unsaved(id));
		arrange(grid, ids.map(id => [`${id} ${collectibleName(id)}`, () => tile(id)]));
		arrange(panels, open.map(id => [`${id} ${collectibleName(id)}`, () => panel(id)]));
		for (const one of grid.querySelectorAll("button")) one.ariaPressed = String(one.value === selected);
		for (const id of open) controls.get(id)?.render();
		look.preview({ pictures: Object.fromEntries(open.flatMap(id => unsaved(id) ? [[id, unsaved(id) ?? ""]] : [])) });
	}

	return {
		element: foldedCard(words.collectibles, make("p", { className: "quiet" }, words.collectiblesHint), grid, panels,
			make("a", { href: pageURL("rules"), className: "onward" }, words.editCollectibles)).element,
		render,
	};
}
