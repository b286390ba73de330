/**
 * The Mail page. #mail?selection=JSON mails only the guests of a GuestSelection, #mail?remind=1 suggests a reminder,
 * #mail?message=reminder shows the reminder in the editor, and #mail?announcement=ID offers to mail an announcement.
 */

import { h } from "../../lib/ui/draw.js";
import words from "../../words/board/console.js";
import { pageHeader } from "../parts.js";
import { announcementCard } from "./mail/announcement.js";
import { attendeesCard } from "./mail/attendees.js";
import { messagesCard } from "./mail/messages.js";
import { sendingCard } from "./mail/sending.js";
import { serverCard } from "./mail/server.js";

/** @param {import("../router.js").Board} board @returns {import("../router.js").Page} */
export function page(board) {
	const server = serverCard(board);
	const messages = messagesCard(board);
	const sending = sendingCard(board, server, messages);
	const announcement = announcementCard(board);
	/** Identifies a visit of the page. Each one starts with the cards folded. */
	let openedMs = 0;

	function drawCards() {
		const setup = board.store.get("MailService/GetMailSetup");
		return setup && h("div", { key: openedMs, className: "stack" },
			sending.draw(setup),
			announcement.draw(setup),
			server.draw(setup),
			setup.problem?.code !== "event_closed" && messages.draw({ suggested: sending.offersInvitations(setup) }),
			attendeesCard(board, setup, server));
	}

	return {
		needs: [
			"MailService/GetMailSetup", "MailService/GetMailing", "AttendeeMailService/GetAttendeeMail", "OrganiserService/ListAnnouncements",
			"GuestService/ListGuestLists",
		],
		draw: () => h("div", { id: "mail-page" }, pageHeader(words.pages.mail), drawCards()),
		open(query) {
			openedMs = performance.now();
			for (const card of [server, messages, announcement, sending]) card.open(query);
		},
		update: announcement.update,
		tick: round => Promise.all([sending.tick(), messages.tick(), announcement.tick(round)]),
	};
}
