/** The organiser's announcements: a card with the newest on every screen, and the page below Me that lists them. */

import { button } from "../../lib/ui/action.js";
import { attach, h, redraw } from "../../lib/ui/draw.js";
import { withLinks } from "../../lib/ui/linked.js";
import words from "../../words/announcements.js";
import common from "../../words/companion.js";
import { announcementsOf, dismissAll, unread } from "../model/announcements.js";
import { dateTime, find } from "./screen.js";
import { subpage } from "./subpage.js";

/** @import { Visit } from "../model/visit.js" */

/** What the card must not cover: pictures that someone may be scanning, and the buttons that connect and that save the card. */
const essentials = "main :is(.qr, .wear img, .connect > .act, .card > .act)";
/** The card shows the time of an announcement that is older than this. */
const recentMs = 15 * 60_000;

/** @param {string} text @param {boolean} [visible] the keyboard skips links that are not */
const message = (text, visible = true) => h("span", { className: "message", dir: "auto" }, withLinks(text, { tabIndex: visible ? 0 : -1 }));

/** @param {DOMRect} a @param {DOMRect} b */
const overlap = (a, b) => a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;

/** @param {DOMRect} area */
const coversEssential = area => Array.from(document.querySelectorAll(essentials)).some(one => overlap(one.getBoundingClientRect(), area));

/** @param {Visit} visit @param {boolean} small whether only its icon shows */
function drawCard({ app, store }, small) {
	const shown = unread(store);
	const [newest, ...others] = shown;
	if (!newest) return undefined;
	const isOld = app.nowMs - Number(newest.dueMs) > recentMs;
	const notes = [isOld && dateTime(newest.dueMs), others.length > 0 && words.more({ n: others.length })];

	function run() {
		dismissAll(store, shown);
		find("main").focus({ preventScroll: true });
	}

	return h("aside", { key: newest.id, className: small ? "panel small" : "panel", ariaLabel: words.title },
		h("div", {},
			h("a", { href: "#me/announcements", ariaLabel: words.title }),
			h("strong", { className: "eyebrow" }, words.sender, h("small", {}, notes.map(note => note && ` · ${note}`))),
			message(newest.text, !small)),
		button("×", { className: "close", ariaLabel: `${common.close}: ${words.title}`, subject: shown.map(({ id }) => id).join(), run }));
}

/** Shows the newest unread announcement until the visit ends. Returns a function to call after each update. @param {Visit} visit */
export function announcementCard(visit) {
	const { signal } = visit;
	/** The card shrinks to its icon while it would cover something essential. */
	let small = false;
	/** Where the card was when it last had its full size. @type {DOMRect | undefined} */
	let fullArea;

	function makeRoom() {
		const wasSmall = small;
		small = !!fullArea && coversEssential(fullArea);
		if (small !== wasSmall) redraw();
	}

	/** @param {HTMLElement} region */
	function ondraw(region) {
		if (!small) fullArea = region.firstElementChild?.getBoundingClientRect();
		makeRoom();
	}

	/** Draws the card at its full size. If it must shrink again, it does so before the browser paints. */
	function measureAgain() {
		small = false;
		fullArea = undefined;
		redraw();
	}

	const draw = () => h("div", { id: "announcement", role: "status", ondraw }, drawCard(visit, small));
	attach(draw, { signal, before: find("#met") });
	addEventListener("scroll", makeRoom, { signal, passive: true });
	addEventListener("resize", measureAgain, { signal });
	const resized = new ResizeObserver(makeRoom); // a picture may load between two draws
	resized.observe(find("main"));
	signal.addEventListener("abort", () => resized.disconnect());
	return measureAgain;
}

/** The page that lists all announcements. Opening it dismisses them. @param {Visit} visit */
export const announcementsPage = visit => subpage(visit, {
	name: "announcements",
	title: words.title,
	draw() {
		const rows = announcementsOf(visit.store).map(({ id, text, dueMs }) => h("li", { key: id }, h("small", {}, dateTime(dueMs)), message(text)));
		return [!rows.length && h("p", {}, words.none), h("ul", { className: "rows announcements" }, rows)];
	},
	update: () => dismissAll(visit.store),
});
