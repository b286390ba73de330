/** The organiser's announcements: a card with the newest on every screen, and the page below Me that lists them. */

import { button, fill, make } from "../../lib/dom.js";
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

/** @param {string} text */
const message = text => make("span", { className: "message", dir: "auto" }, text);

/** @param {DOMRect} a @param {DOMRect} b */
const overlap = (a, b) => a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;

/** Shows the newest unread announcement until the visit ends. Returns a function to call after each render. @param {Visit} visit */
export function announcementCard({ app, store, signal }) {
	const element = make("div", { id: "announcement", role: "status" });
	find("#met").before(element);
	signal.addEventListener("abort", () => element.remove());

	/** The card shrinks to its icon while it would cover something essential. */
	function makeRoom() {
		const card = element.firstElementChild;
		if (!card) return;
		card.classList.remove("small");
		const area = card.getBoundingClientRect();
		card.classList.toggle("small", Array.from(document.querySelectorAll(essentials)).some(one => overlap(one.getBoundingClientRect(), area)));
	}
	for (const type of ["scroll", "resize"]) addEventListener(type, makeRoom, { signal, passive: true });
	const resized = new ResizeObserver(makeRoom); // a picture may appear between two renders
	resized.observe(find("main"));
	signal.addEventListener("abort", () => resized.disconnect());

	function dismiss() {
		dismissAll(store);
		find("main").focus({ preventScroll: true });
	}

	return () => {
		const [newest, ...others] = unread(store);
		const notes = [newest && app.nowMs - Number(newest.dueMs) > recentMs && dateTime(newest.dueMs), others.length > 0 && words.more({ n: others.length })].filter(Boolean);
		fill(element, [newest?.id, notes], () => !newest ? [] : [make("aside", { className: "panel", ariaLabel: words.title },
			make("a", { href: "#me/announcements" },
				make("strong", { className: "eyebrow" }, words.sender, make("small", {}, notes.map(note => ` · ${note}`).join(""))), message(newest.text)),
			button("×", dismiss, { className: "close", ariaLabel: `${common.close}: ${words.title}` }))]);
		makeRoom();
	};
}

/** The page that lists all announcements. Opening it dismisses them. @param {Visit} visit */
export function announcementsPage(visit) {
	const list = make("ul", { className: "rows announcements" }), none = make("p", {}, words.none);
	return subpage(visit, "announcements", words.title, [none, list], () => {
		const all = announcementsOf(visit.store);
		none.hidden = all.length > 0;
		fill(list, all, () => all.map(({ text, dueMs }) => make("li", {}, make("small", {}, dateTime(dueMs)), message(text))));
		dismissAll(visit.store);
	});
}
