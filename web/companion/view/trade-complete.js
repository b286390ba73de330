/** Completed series of trading pins, in the celebration banner, the recap and the keepsake. */

import { h } from "../../lib/ui/draw.js";
import words from "../../words/trading.js";
import { completePages } from "../model/editions.js";
import { pageName, pinPicture } from "./trade-pin.js";
import { showSeries } from "./trade-reveal.js";

/**
 * @import { Page } from "../model/editions.js"
 * @import { Visit } from "../model/visit.js"
 */

/** How far the banner can reach down the screen, in pixels. */
const bannerBottom = 104;

/** Whether the banner would be behind a dialog, or cover a person's name or contacts. */
function isScreenBusy() {
	if (document.querySelector("dialog[open], .connect:not([hidden])")) return true;
	const boxes = Array.from(document.querySelectorAll(".meeting .person, .contacts"), contact => contact.getBoundingClientRect());
	return boxes.some(({ top, bottom }) => bottom > 0 && top < bannerBottom);
}

/** Returns the series to celebrate now, and records them. A new device only records those that are already complete. @param {Visit} visit */
export function takeCompleted({ store, trading }) {
	const { editions, holdings, celebratedSeries: before } = store.state;
	if (!editions || !holdings) return [];
	const fresh = completePages(trading.entries).filter(page => !before?.numbers.includes(page.series?.number ?? 0));
	if (before && (!fresh.length || isScreenBusy())) return [];
	store.set({ celebratedSeries: { numbers: [...before?.numbers ?? [], ...fresh.flatMap(page => page.series?.number ?? [])] } });
	return before ? fresh : [];
}

/** Names the only completed series, or counts them. It is "" if there is none. @param {Page[]} pages */
export function completedText(pages) {
	if (pages.length > 1) return words.completedMany({ n: pages.length });
	return pages.length ? words.completed({ name: pageName(pages[0].series) }) : "";
}

/** A row of the banner. @param {Visit} visit @param {Page} page */
export const drawCompleted = (visit, page) => h("li", { key: `series ${page.series?.number}`, className: "completed" },
	h("span", { className: "fan" }, page.needed.slice(0, 3).map(entry => pinPicture(entry))),
	h("p", {}, h("small", {}, words.seriesComplete), h("strong", {}, h("bdi", {}, pageName(page.series)))),
	h("button", { type: "button", className: "act", onclick: () => showSeries(visit, page) }, words.view));
