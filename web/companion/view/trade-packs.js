/** The panel that opens the wearer's packs, and says when the next one comes. */

import { h } from "../../lib/ui/draw.js";
import words from "../../words/trading.js";
import { dayAfter, nextPackDay } from "../model/calendar.js";
import { dayText } from "./trade-pin.js";
import { openPack, packPicture } from "./trade-reveal.js";

/** @import { Visit } from "../model/visit.js" */

/** @param {Visit} visit */
function packTexts({ store: { state }, trading }) {
	const { packs: waiting = 0, packsLeftToday = 0, day: today = "" } = state.holdings ?? {};
	if (trading.packs) {
		const howToEarn = waiting >= (state.editions?.waitingPacks ?? 0) ? words.full : words.earn;
		return { title: words.packs({ n: trading.packs }), hint: nextPackDay(state, { after: waiting }) ? howToEarn : words.lastPacks };
	}
	const day = nextPackDay(state);
	if (!day) return { title: words.noPacks, hint: words.noMorePacks };
	const title = waiting ? words.packsWait({ n: waiting }) : words.noPacks;
	if (day === today) return { title, hint: words.earn };
	if (day === dayAfter(today) && !packsLeftToday) return { title, hint: waiting ? words.dailyLimit : words.earnForTomorrow };
	return { title, hint: words.packsFrom({ date: dayText(day) }) };
}

/** @param {Visit} visit */
export function drawPacks(visit) {
	const { title, hint } = packTexts(visit);
	const ready = visit.trading.packs > 0;
	return h("div", { className: ready ? "packs panel ready" : "packs panel", role: "group", ariaLabel: title, "data-keeps-focus": "" },
		packPicture(),
		h("div", {},
			h("h2", {}, title),
			h("small", {}, hint),
			ready && h("button", { type: "button", className: "act", onclick: () => openPack(visit) }, words.open)));
}
