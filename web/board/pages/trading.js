/** The page "Trading pins": places with their signs, series, and the numbers of packs. */

import { pollBrand } from "../../lib/brand.js";
import { Action, button } from "../../lib/ui/action.js";
import { focusIfLost, h } from "../../lib/ui/draw.js";
import common from "../../words/board/console.js";
import words from "../../words/board/trading.js";
import { foldedCard } from "../folded.js";
import { actions, announce, callout, pageHeader } from "../parts.js";
import { branding } from "./look/items.js";
import { Pictures } from "./look/picture.js";
import { change, setupOf, source } from "./trading/editions.js";
import { packsForm } from "./trading/forms.js";
import { Panels } from "./trading/panels.js";
import { placesCard } from "./trading/places.js";
import { signPrinter } from "./trading/print.js";
import { rareCard } from "./trading/rare.js";
import { drawSeriesCard } from "./trading/series.js";
import { startCard } from "./trading/start.js";
import { pinUploads } from "./trading/uploads.js";

/** @typedef {{ board: import("../router.js").Board, pictures: Pictures, panels: Panels, uploads: ReturnType<typeof pinUploads> }} Trading what the parts of this page share */

/** @param {import("../router.js").Board} board @returns {import("../router.js").Page} */
export function page(board) {
	/** @type {Trading} */
	const trading = { board, pictures: new Pictures(board), panels: new Panels(), uploads: pinUploads(board) };
	const printer = signPrinter(board);
	const start = startCard(board);
	const places = placesCard(trading, printer);
	const rare = rareCard(board);
	const packs = packsForm(board);
	const switching = new Action();

	/** @param {{ on: boolean }} wanted */
	async function turn({ on }) {
		await change(board, editions => {
			editions.on = on;
		});
		focusIfLost("#trading-switch");
		announce(on ? words.isOn : words.isOff);
	}

	function drawContent() {
		const { adopted, finished, editions: { on } } = setupOf(board);
		if (finished) return h("div", { className: "stack" }, callout("info", h("p", {}, words.finished)), adopted && [places.draw(), drawSeriesCard(trading)]);
		if (!adopted) return start.draw();
		const toggle = { id: "trading-switch", action: switching, subject: `trading ${on}`, run: () => turn({ on: !on }) };
		return h("div", { className: "stack" },
			!on && callout("warning", h("p", {}, words.isOff), actions(button(words.turnOn, { ...toggle, className: "act" }))),
			rare.draw(),
			places.draw(),
			drawSeriesCard(trading),
			foldedCard({ title: words.packs, content: packs.draw() }),
			actions(on && button(words.turnOff, toggle)));
	}

	return {
		draw() {
			const setup = board.store.get(source);
			return h("div", { id: "trading" }, pageHeader(common.pages.trading), setup && drawContent());
		},
		needs: [source, branding, "RulesService/GetRulesForm"],
		open(_, left) {
			printer.open(left);
			return start.load();
		},
		update: start.update,
		tick: () => Promise.all([pollBrand(), start.load()]),
	};
}
