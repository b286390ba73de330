/** Shows the view that the address names, and renders it whenever the store changes. */

import { setTitle } from "../lib/brand.js";
import { make } from "../lib/dom.js";
import words from "../words/companion.js";
import { hasCode, hasOffer } from "./model/address.js";
import { keepLook } from "./model/look.js";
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
import "./view/trio.js";
import { wearPin } from "./view/wear.js";

/**
 * @import { Visit } from "./model/visit.js"
 * @typedef {Record<string, (visit: Visit) => import("./view/screen.js").View>} Screens by their names in the address
 */

/** @type {Screens} */
const liveScreens = { tap, friends, awards, steps, me, connect, scan, design, recap, wear: wearPin };
const tabs = /** @type {const} */ (["tap", "friends", "awards", "steps", "me"]);
/** How often the open view is rendered without a change, for the parts that depend on the time. */
const tickMs = 5_000;

/** @param {Visit} visit @param {Screens} screens */
function route(visit, screens) {
	const name = location.hash.slice(1);
	if (name === "scan" && visit.store.restriction === "suspended") return "tap";
	if (name === "steps" && visit.store.state.account && !countsSteps(visit)) return "tap";
	return hasOffer() && !visit.finished ? "connect" : name !== "connect" && Object.hasOwn(screens, name) ? /** @type {keyof typeof words.views} */ (name) : "tap";
}

/** Shows the navigation and the views until the visit ends. @param {Visit} visit @param {Screens[string]} [keepsakeHome] replaces the Pin tab of a keepsake */
export function startRouter(visit, keepsakeHome) {
	const { store, signal } = visit, screens = keepsakeHome ? { tap: keepsakeHome, friends, awards, recap } : liveScreens;
	const views = Object.fromEntries(Object.entries(screens).map(([name, create]) => [name, create(visit)]));
	const links = Object.fromEntries(tabs.map(name => [name, make("a", { href: `#${name}` }, words.views[name])]));
	const overlays = visit.finished ? [] : [notifications(visit), celebrations(visit), restrictionNews(visit), complaintNews(visit)];
	if (!visit.finished) keepLook(visit);
	let current = route(visit, screens), opened = new AbortController();

	function render() {
		if (document.hidden) return;
		if (["steps", "scan"].includes(current) && route(visit, screens) === "tap") return show(); // the account has no step counter, or is suspended
		links.steps.hidden = !countsSteps(visit);
		links.tap.toggleAttribute("data-badge", !visit.finished && !!visit.taps?.state.received.length);
		views[current].render();
		for (const overlay of overlays) overlay();
	}

	/** @returns {void} */
	function show() {
		opened.abort();
		[current, opened] = [route(visit, screens), new AbortController()];
		for (const [name, { element }] of Object.entries(views)) element.hidden = name !== current;
		for (const name of tabs) links[name].ariaCurrent = name === current ? "page" : null;
		setTitle(views[current].title ?? words.views[current]);
		if (!document.hidden) views[current].open?.(opened.signal);
		render();
	}

	addEventListener("hashchange", () => {
		if (hasCode()) return; // the page reloads
		clearProblems();
		find("main").focus({ preventScroll: true });
		scrollTo(0, 0);
		show();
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
