/** The Announcements page. #announcements?ready=contacts fills an empty form with the message that asks attendees to save their contacts. */

import { button } from "../../lib/ui/action.js";
import { focusIfLost, h, withProps } from "../../lib/ui/draw.js";
import { withLinks } from "../../lib/ui/linked.js";
import words from "../../words/board/announcements.js";
import common from "../../words/board/console.js";
import { formatTime } from "../dates.js";
import { actions, callout, card, chip, linkButton, pageHeader, pageURL } from "../parts.js";
import { announcementForm, source } from "./announcements/form.js";
import { readyMessage } from "./announcements/ready.js";

/** @typedef {import("../../lib/messages.js").Announcement} Announcement */

const overview = "OverviewService/GetOverview";

/** @param {string} text */
const message = text => h("p", { className: "message", dir: "auto" }, withLinks(text));

/** @param {import("../router.js").Board} board @returns {import("../router.js").Page} */
export function page(board) {
	const { api, store } = board;
	const form = announcementForm(board);
	const ready = readyMessage(store, form);
	/** The announcement that was last withdrawn here. @type {Announcement | undefined} */
	let withdrawn;

	const isFinished = () => store.get(overview)?.lifecycle?.stage === "STAGE_FINISHED";

	/** @param {Announcement} announcement */
	async function withdraw(announcement) {
		const { id } = announcement;
		await store.resource(source).save(
			() => api.call("OrganiserService/WithdrawAnnouncement", { id }),
			(_, list) => ({ ...list, announcements: list.announcements.filter(one => one.id !== id) }));
		withdrawn = announcement;
		focusIfLost("#announcements [role=status] button");
	}

	/** @param {Announcement} announcement */
	async function editAgain(announcement) {
		if (!await form.confirmReplace(announcement.text)) return;
		withdrawn = undefined;
		form.edit(announcement);
	}

	/** @param {Announcement} announcement */
	const drawWithdrawn = announcement => callout("info",
		h("strong", {}, words.withdrawn),
		message(announcement.text),
		actions(button(words.again, { subject: announcement.id, run: () => editAgain(announcement) })));

	/** @param {Announcement} announcement */
	function drawRow(announcement) {
		const { id, text, dueMs, onWall, pending } = announcement;
		const state = pending ? chip(words.pending) : chip(words.shown, "good");
		return h("li", { key: id },
			h("div", {}, message(text), actions(state, onWall && chip(words.wall), h("small", {}, formatTime(dueMs, "medium")))),
			actions(
				withProps(linkButton(words.mail, pageURL("mail", { announcement: id })), { ariaLabel: `${words.mail}: ${text}` }),
				button(words.withdraw, { ariaLabel: `${words.withdraw}: ${text}`, subject: id, run: () => withdraw(announcement) })));
	}

	function drawList() {
		const all = store.get(source)?.announcements;
		return card(words.listTitle,
			h("div", { role: "status", hidden: !withdrawn }, withdrawn && drawWithdrawn(withdrawn)),
			all?.length === 0 && !withdrawn && h("p", { className: "quiet" }, words.none),
			!!all?.length && h("ul", { className: "lines" }, all.map(drawRow)));
	}

	return {
		needs: [source, overview],
		draw: () => h("div", { id: "announcements", className: "narrow" },
			pageHeader(common.pages.announcements),
			isFinished() && callout("info", h("p", {}, words.finished)),
			!isFinished() && h("div", { className: "stack" }, h("section", { className: "card" }, form.draw()), ready.draw(), drawList())),
		async open(query, left) {
			if (query.get("ready") !== "contacts") return;
			await store.refresh([overview]);
			if (left.aborted || !location.hash.startsWith(pageURL("announcements"))) return;
			if (!form.text().trim()) await ready.use();
			history.replaceState(history.state, "", pageURL("announcements")); // a reload must not fill it in again
		},
	};
}
