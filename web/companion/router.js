/** Shows the view that the address names, and redraws it whenever the store changes. */

import { setTitle } from "../lib/brand.js";
import "../lib/trio.js";
import { drawNow, focus, h, mount, redraw, withProps } from "../lib/ui/draw.js";
import words from "../words/companion.js";
import { hasCode, hasOffer, signCode } from "./model/address.js";
import { keepLook } from "./model/look.js";
import { announcementCard } from "./view/announcements.js";
import { awards } from "./view/awards.js";
import { celebrations } from "./view/celebrate.js";
import { collectionHead, hasTradeNews, isSection, sectionsOf } from "./view/collection.js";
import { complaintNews } from "./view/complaint.js";
import { connect } from "./view/connect.js";
import { design } from "./view/design.js";
import { friends } from "./view/friends.js";
import { me } from "./view/me.js";
import { setNavigation } from "./view/navigation.js";
import { notifications } from "./view/notify.js";
import { ranking } from "./view/ranking.js";
import { recap } from "./view/recap.js";
import { restrictionNews } from "./view/restriction.js";
import { scan } from "./view/scan.js";
import { clearProblems, find } from "./view/screen.js";
import { steps } from "./view/steps.js";
import { tap } from "./view/tap.js";
import { teams } from "./view/teams.js";
import { trade } from "./view/trade.js";
import { tradeNews } from "./view/trade-news.js";
import { wearPin } from "./view/wear.js";

/**
 * @import { Visit } from "./model/visit.js"
 * @import { View } from "./view/screen.js"
 * @typedef {Record<string, (visit: Visit) => View & { pages?: (View & { name: string })[] }>} Screens by their names in the address.
 * A screen's pages have the address SCREEN/NAME, a title, and a heading that can have the focus.
 */

/** @type {Screens} */
const liveScreens = { tap, friends, trade, awards, teams, ranking, steps, me, connect, scan, design, recap, wear: wearPin };
const tabs = /** @type {const} */ (["tap", "friends", "collection", "me"]);
/** How often the open view is redrawn without a change, for the parts that depend on the time. */
const tickMs = 5_000;

/** The screen that a view belongs to. @param {string} name */
const screenOf = name => /** @type {keyof typeof words.views} */ (name.split("/")[0]);

/** @param {Visit} visit @param {Record<string, View>} views */
function route(visit, views) {
	const asked = signCode(location.hash) ? "trade" : location.hash.slice(1), name = Object.hasOwn(views, asked) ? asked : screenOf(asked);
	if (name === "scan" && visit.store.restriction === "suspended") return "tap";
	if (name === "collection" || isSection(name)) {
		const sections = sectionsOf(visit);
		return sections.find(section => section === name) ?? sections[0];
	}
	return hasOffer() && !visit.finished ? "connect" : name !== "connect" && Object.hasOwn(views, name) ? name : "tap";
}

/** Shows the navigation and the views until the visit ends. @param {Visit} visit @param {Screens[string]} [keepsakeHome] replaces the Pin tab of a keepsake */
export function startRouter(visit, keepsakeHome) {
	const { store, signal } = visit;
	/** @type {Screens} */
	const screens = keepsakeHome ? { tap: keepsakeHome, friends, trade, awards, teams, recap } : liveScreens;
	/** @type {Record<string, View>} */
	const views = {};
	for (const [name, create] of Object.entries(screens)) {
		const view = views[name] = create(visit);
		for (const page of view.pages ?? []) views[`${name}/${page.name}`] = page;
	}
	/** Each is called after every change, like a view's update. */
	const overlays = visit.finished ? [] : [tradeNews(visit), notifications(visit), celebrations(visit), restrictionNews(visit), complaintNews(visit), announcementCard(visit)];
	if (!visit.finished) keepLook(visit);
	/** The views that have been shown. A hidden view stays as it was last drawn. @type {Map<string, ReturnType<View["draw"]>>} */
	const drawn = new Map();
	let current = route(visit, views);
	let opened = new AbortController();
	let knownSections = sectionsOf(visit).join();

	function drawViews() {
		if (!signal.aborted) drawn.set(current, views[current].draw());
		return [
			isSection(current) && collectionHead(visit, current),
			Array.from(drawn, ([name, element]) => withProps(element, { key: name, hidden: name !== current })),
		];
	}

	/** Whether a change of the account or of the event has opened or closed the screen in the address. */
	function isRerouted() {
		const before = knownSections;
		knownSections = sectionsOf(visit).join();
		if (current === "scan") return route(visit, views) === "tap";
		return before !== knownSections && isSection(current) && route(visit, views) !== current;
	}

	function update() {
		if (document.hidden) return;
		if (isRerouted()) return show();
		views[current].update?.();
		for (const overlay of overlays) overlay();
		redraw();
	}

	/** @returns {void} */
	function show() {
		const from = current;
		opened.abort();
		opened = new AbortController();
		current = route(visit, views);
		if (current !== screenOf(current) && !history.state) history.replaceState({ from }, "");
		setTitle(views[current].title ?? words.views[screenOf(current)]);
		if (!document.hidden) views[current].open?.(opened.signal);
		drawNow(); // the overlays depend on which screen is visible
		update();
	}

	/** Focuses the heading of a page, the link of a section, or the row of the page that was left. @param {string} from */
	function moveFocus(from) {
		if (current !== screenOf(current)) focus("main h1");
		else if (isSection(from) && isSection(current)) focus(".sections [aria-current]");
		else if (from !== current && screenOf(from) === current) focus(`main a[href="#${from}"]`);
	}

	addEventListener("hashchange", () => {
		if (hasCode()) return; // the page reloads
		clearProblems();
		find("main").focus({ preventScroll: true });
		scrollTo(0, 0);
		const from = current;
		// The first section also has the tab's address. Opening it again would dismiss its news.
		if (isSection(from) && route(visit, views) === from) update();
		else show();
		moveFocus(from);
	}, { signal });
	document.addEventListener("visibilitychange", show, { signal });
	store.addEventListener("change", update, { signal });
	addEventListener("brand", update, { signal });
	const tick = setInterval(update, tickMs);
	signal.addEventListener("abort", () => {
		clearInterval(tick);
		opened.abort();
		redraw();
	});

	const shownTabs = tabs.filter(name => name === "collection" || name in screens);
	setNavigation(() => shownTabs.map(name => drawTab(visit, name, isSection(current) ? "collection" : screenOf(current))));
	mount(find("main"), drawViews);
	scrollTo(0, 0);
	show();
}

/** Whether something on a tab waits for the wearer. @param {Visit} visit @param {typeof tabs[number]} name */
function hasNews(visit, name) {
	if (name === "collection") return hasTradeNews(visit);
	return name === "tap" && !visit.finished && !!visit.taps?.state.received.length;
}

/** @param {Visit} visit @param {typeof tabs[number]} name @param {string} current */
const drawTab = (visit, name, current) => h("a", {
	href: `#${name}`,
	ariaCurrent: name === current ? "page" : undefined,
	"data-badge": hasNews(visit, name) ? "" : undefined,
}, words.views[name]);
