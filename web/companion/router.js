/** Shows the view that the address names, and renders it whenever the store changes. */

import { setTitle } from "../lib/brand.js";
import { make } from "../lib/dom.js";
import words from "../words/companion.js";
import { hasCode, hasOffer, signCode } from "./model/address.js";
import { keepLook } from "./model/look.js";
import { announcementCard } from "./view/announcements.js";
import { awards } from "./view/awards.js";
import { celebrations } from "./view/celebrate.js";
import { complaintNews } from "./view/complaint.js";
import { connect } from "./view/connect.js";
import { design } from "./view/design.js";
import { friends } from "./view/friends.js";
import { me } from "./view/me.js";
import { notifications } from "./view/notify.js";
import { recap } from "./view/recap.js";
import { restrictionNews } from "./view/restriction.js";
import { scan } from "./view/scan.js";
import { clearProblems, find } from "./view/screen.js";
import { countsSteps, steps } from "./view/steps.js";
import { tap } from "./view/tap.js";
import { trade } from "./view/trade.js";
import { tradeNews } from "./view/trade-news.js";
import "./view/trio.js";
import { wearPin } from "./view/wear.js";

/**
 * @import { Visit } from "./model/visit.js"
 * @import { View } from "./view/screen.js"
 * @typedef {Record<string, (visit: Visit) => View & { pages?: (View & { name: string })[] }>} Screens by their names in the address.
 * A screen's pages have the address SCREEN/NAME, a title, and a heading that can have the focus.
 */

/** @type {Screens} */
const liveScreens = { tap, friends, trade, awards, steps, me, connect, scan, design, recap, wear: wearPin };
const tabs = /** @type {const} */ (["tap", "friends", "trade", "awards", "steps", "me"]);
/** How often the open view is rendered without a change, for the parts that depend on the time. */
const tickMs = 5_000;

/** The screen that a view belongs to. @param {string} name */
const screenOf = name => /** @type {keyof typeof words.views} */ (name.split("/")[0]);

/** @param {Visit} visit @param {Record<string, View>} views */
function route(visit, views) {
	const asked = signCode(location.hash) ? "trade" : location.hash.slice(1), name = Object.hasOwn(views, asked) ? asked : screenOf(asked);
	if (name === "scan" && visit.store.restriction === "suspended") return "tap";
	if (name === "steps" && visit.store.state.account && !countsSteps(visit)) return "tap";
	if (name === "trade" && !visit.trading.hasAlbum) return "tap";
	return hasOffer() && !visit.finished ? "connect" : name !== "connect" && Object.hasOwn(views, name) ? name : "tap";
}

/** Shows the navigation and the views until the visit ends. @param {Visit} visit @param {Screens[string]} [keepsakeHome] replaces the Pin tab of a keepsake */
export function startRouter(visit, keepsakeHome) {
	const { store, trading, signal } = visit;
	/** @type {Screens} */
	const screens = keepsakeHome ? { tap: keepsakeHome, friends, trade, awards, recap } : liveScreens;
	/** @type {Record<string, View>} */
	const views = {};
	for (const [name, create] of Object.entries(screens)) {
		const view = views[name] = create(visit);
		for (const page of view.pages ?? []) views[`${name}/${page.name}`] = page;
	}
	const links = Object.fromEntries(tabs.map(name => [name, make("a", { href: `#${name}` }, words.views[name])]));
	const overlays = visit.finished ? [] : [tradeNews(visit), notifications(visit), celebrations(visit), restrictionNews(visit), complaintNews(visit), announcementCard(visit)];
	if (!visit.finished) keepLook(visit);
	let current = route(visit, views), opened = new AbortController();

	function render() {
		if (document.hidden) return;
		if (["steps", "scan"].includes(current) && route(visit, views) === "tap") return show(); // the account has no step counter, or is suspended
		if (links.trade.hidden === trading.hasAlbum) { // trading was turned on or off, or has just loaded
			links.trade.hidden = !trading.hasAlbum;
			if (current !== "connect" && route(visit, views) !== current) return show();
		}
		links.trade.toggleAttribute("data-badge", !visit.finished && trading.packs + trading.received.length + trading.news.length > 0);
		links.steps.hidden = !countsSteps(visit);
		links.tap.toggleAttribute("data-badge", !visit.finished && !!visit.taps?.state.received.length);
		views[current].render();
		for (const overlay of overlays) overlay();
	}

	/** @returns {void} */
	function show() {
		opened.abort();
		const from = current;
		[current, opened] = [route(visit, views), new AbortController()];
		if (current !== screenOf(current) && !history.state) history.replaceState({ from }, "");
		for (const [name, { element }] of Object.entries(views)) element.hidden = name !== current;
		for (const name of tabs) links[name].ariaCurrent = name === screenOf(current) ? "page" : null;
		setTitle(views[current].title ?? words.views[screenOf(current)]);
		if (!document.hidden) views[current].open?.(opened.signal);
		render();
	}

	/** Focuses the heading of a page, or the row of the page that was left. @param {string} from */
	function moveFocus(from) {
		const selector = current !== screenOf(current) ? "h1" : from !== current && screenOf(from) === current ? `a[href="#${from}"]` : "";
		if (selector) /** @type {HTMLElement | null} */ (views[current].element.querySelector(selector))?.focus();
	}

	addEventListener("hashchange", () => {
		if (hasCode()) return; // the page reloads
		clearProblems();
		find("main").focus({ preventScroll: true });
		scrollTo(0, 0);
		const from = current;
		show();
		moveFocus(from);
	}, { signal });
	document.addEventListener("visibilitychange", show, { signal });
	store.addEventListener("change", render, { signal });
	addEventListener("brand", render, { signal });
	const tick = setInterval(render, tickMs);
	signal.addEventListener("abort", () => {
		clearInterval(tick);
		opened.abort();
	});

	find("nav").replaceChildren(...tabs.filter(name => name in screens).map(name => links[name]));
	find("main").replaceChildren(...Object.values(views).map(view => view.element));
	find("header").hidden = false;
	scrollTo(0, 0);
	show();
}
