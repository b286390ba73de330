/** The Announcements page. #announcements?ready=contacts fills in the message that asks attendees to save their contacts. */

import { arrange, button, fill, make } from "../../lib/dom.js";
import words from "../../words/board/announcements.js";
import common from "../../words/board/console.js";
import { formatTime, zoneVersion } from "../dates.js";
import { actions, callout, card, chip, linkButton, pageHeader, pageURL } from "../parts.js";
import { announcementForm, source } from "./announcements/form.js";
import { readyMessage } from "./announcements/ready.js";

/** @typedef {import("../../lib/messages.js").Announcement} Announcement */

const overview = "OverviewService/GetOverview";

/** @param {string} text */
const message = text => make("p", { className: "message", dir: "auto" }, text);

/** @param {import("../router.js").Board} board @returns {import("../router.js").Page} */
export function page(board) {
	const { api, store } = board, form = announcementForm(board), ready = readyMessage(form);
	const list = make("ul", { className: "lines" }), none = make("p", { className: "quiet" }, words.none), undo = make("div", { role: "status" });
	const content = make("div", { className: "stack", hidden: true }, make("section", { className: "card" }, form.element), ready.element, card(words.listTitle, undo, none, list));
	const finished = callout("info", make("p", {}, words.finished));
	/** The announcement that was last withdrawn here. @type {Announcement | undefined} */
	let withdrawn;

	/** @param {Announcement} announcement */
	async function withdraw(announcement) {
		await api.call("OrganiserService/WithdrawAnnouncement", { id: announcement.id });
		withdrawn = announcement;
		await store.refresh([source]);
		undo.querySelector("button")?.focus();
	}

	/** @param {Announcement} announcement */
	const offerAgain = announcement => callout("info", make("strong", {}, words.withdrawn), message(announcement.text), actions(button(words.again, () => {
		withdrawn = undefined;
		render();
		form.edit(announcement);
	})));

	/** @param {Announcement} announcement */
	function row(announcement) {
		const { id, text, dueMs, onWall, pending } = announcement;
		const controls = [linkButton(words.mail, pageURL("mail", { announcement: id })), button(words.withdraw, () => withdraw(announcement))];
		for (const control of controls) control.ariaLabel = `${control.textContent}: ${text}`;
		return make("li", {},
			make("div", {}, message(text), actions(pending ? chip(words.pending) : chip(words.shown, "good"), onWall && chip(words.wall), make("small", {}, formatTime(dueMs, "medium")))),
			actions(...controls));
	}

	function render() {
		const all = store.get(source)?.announcements, lifecycle = store.get(overview)?.lifecycle, over = lifecycle?.stage === "STAGE_FINISHED";
		[content.hidden, finished.hidden] = [over, !over];
		if (over) withdrawn = undefined;
		[none.hidden, list.hidden, undo.hidden] = [!all || all.length > 0 || !!withdrawn, !all?.length, !withdrawn];
		fill(undo, withdrawn?.id ?? "", () => withdrawn ? [offerAgain(withdrawn)] : []);
		arrange(list, (all ?? []).map(one => [`${one.id} ${one.pending} ${zoneVersion}`, () => row(one)]));
		ready.render(lifecycle, board.store.now());
	}

	return {
		element: make("div", { id: "announcements", className: "narrow" }, pageHeader(common.pages.announcements), finished, content), needs: [source, overview], render,
		async open(query) {
			if (query.get("ready") !== "contacts") return;
			await store.refresh([overview]);
			ready.use();
			history.replaceState(history.state, "", location.hash.startsWith("#announcements") ? pageURL("announcements") : undefined); // a reload must not replace an edit
		},
	};
}
