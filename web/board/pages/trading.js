/** The page "Trading pins": places with their signs, series, and the numbers of packs. */

import { refreshBrand } from "../../lib/brand.js";
import { button, make } from "../../lib/dom.js";
import common from "../../words/board/console.js";
import words from "../../words/board/trading.js";
import { foldedCard } from "../folded.js";
import { actions, announce, callout, pageHeader } from "../parts.js";
import { branding, moveFocus } from "./look/items.js";
import { change, source } from "./trading/editions.js";
import { packsForm } from "./trading/forms.js";
import { placesCard } from "./trading/places.js";
import { seriesCard } from "./trading/series.js";
import { startCard } from "./trading/start.js";

/**
 * @typedef {{ element: HTMLElement, render: () => void }} Panel the form of a place, a series or a pin
 * @typedef {object} Trading what the parts of this page share
 * @property {import("../router.js").Board} board
 * @property {Map<string, string>} unsaved the URLs of the pictures that are chosen but not saved, by item
 * @property {() => void} render
 * @property {(key: string) => void} toggle opens or closes a panel. Only one is open at a time
 * @property {(slot: HTMLElement, key: string, create: () => Panel) => boolean} showPanel shows a panel in a slot if it is open, and returns whether it is
 */

/** @param {import("../router.js").Board} board @returns {import("../router.js").Page} */
export function page(board) {
	const { store } = board;
	/** A closed panel keeps its edits. @type {Map<string, Panel>} */
	const panels = new Map();
	let open = "";
	/** @type {Trading} */
	const trading = {
		board, unsaved: new Map(), render,
		toggle(key) {
			panels.get(open)?.element.remove();
			open = open === key ? "" : key;
			render();
			panels.get(open)?.element.scrollIntoView({ block: "nearest" });
		},
		showPanel(slot, key, create) {
			if (key !== open) return false;
			const panel = panels.get(key) ?? create();
			panels.set(key, panel);
			if (panel.element.parentNode !== slot) slot.append(panel.element);
			panel.render();
			return true;
		},
	};

	/** @param {boolean} on */
	async function turn(on) {
		await change(board, editions => void (editions.on = on));
		(on ? turnOff : turnOn).focus();
		announce(on ? words.isOn : words.isOff);
	}
	const turnOn = button(words.turnOn, () => turn(true), { className: "act" }), turnOff = button(words.turnOff, () => turn(false));
	const off = callout("warning", make("p", {}, words.isOff), actions(turnOn));
	const start = startCard(board), places = placesCard(trading), series = seriesCard(trading), packs = packsForm(board);
	const content = make("div", { className: "stack", hidden: true }, off, places.element, series.element,
		foldedCard(words.packs, packs.element).element, actions(turnOff));

	function render() {
		const setup = store.get(source), on = !!setup?.editions?.on, starting = start.element.contains(document.activeElement);
		[start.element.hidden, content.hidden, turnOff.hidden, off.hidden] = [!setup || setup.adopted, !setup?.adopted, !on, on];
		if (setup) for (const part of setup.adopted ? [places, series, packs] : [start]) part.render();
		if (starting && setup?.adopted) moveFocus(content);
	}

	return {
		element: make("div", { id: "trading" }, pageHeader(common.pages.trading), start.element, content),
		needs: [source, branding, "RulesService/GetRulesForm"], render,
		open: start.load,
		tick: () => Promise.all([refreshBrand(), start.load()]),
	};
}
