/** The Collection tab: which sections it has, and the links between them. Each section is a screen with its own address. */

import { brand } from "../../lib/brand.js";
import { h } from "../../lib/ui/draw.js";
import words from "../../words/companion.js";
import { countsSteps } from "./steps.js";

/** @import { Visit } from "../model/visit.js" */

const sections = /** @type {const} */ (["trade", "awards", "teams", "ranking", "steps"]);

/** @param {string} name a screen's name */
export const isSection = name => sections.some(section => section === name);

/** The sections that the wearer has now. The tab opens the first. @param {Visit} visit */
export function sectionsOf(visit) {
	const available = {
		trade: visit.trading.hasAlbum,
		awards: true,
		teams: !!brand.teams?.length,
		ranking: !visit.finished,
		steps: !visit.finished && countsSteps(visit),
	};
	return sections.filter(name => available[name]);
}

/** Whether a pack, an offer or a completed trade waits for the wearer. @param {Visit} visit */
export const hasTradeNews = ({ finished, trading }) => !finished && trading.packs + trading.received.length + trading.news.length > 0;

/** The heading and the links above a section. @param {Visit} visit @param {string} current */
export function collectionHead(visit, current) {
	const links = sectionsOf(visit).map(name => h("a", {
		key: name,
		href: `#${name}`,
		ariaCurrent: name === current ? "page" : undefined,
		"data-badge": name === "trade" && name !== current && hasTradeNews(visit) ? "" : undefined,
	}, words.views[name]));
	return h("div", { className: "collection-head" },
		h("h1", {}, words.views.collection),
		h("div", { className: "sections", role: "navigation", ariaLabel: words.views.collection, hidden: links.length < 2 }, links));
}
