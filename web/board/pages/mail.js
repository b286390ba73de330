/**
 * The Mail page. #mail?selection=JSON mails only the guests of a GuestSelection, #mail?remind=1 suggests a reminder,
 * #mail?message=reminder shows the reminder in the editor, and #mail?announcement=ID offers to mail an announcement.
 */

import { make } from "../../lib/dom.js";
import words from "../../words/board/console.js";
import { pageHeader } from "../parts.js";
import { announcementCard } from "./mail/announcement.js";
import { attendeesCard } from "./mail/attendees.js";
import { messagesCard } from "./mail/messages.js";
import { sendingCard } from "./mail/sending.js";
import { serverCard } from "./mail/server.js";

/** @param {import("../router.js").Board} board @returns {import("../router.js").Page} */
export function page(board) {
	const server = serverCard(board), messages = messagesCard(board), sending = sendingCard(board, server, messages);
	const announcement = announcementCard(board), attendees = attendeesCard(board, server);
	const cards = make("div", { className: "stack", hidden: true }, sending.element, announcement.element, server.element, messages.element, attendees.element);
	return {
		element: make("div", { id: "mail-page" }, pageHeader(words.pages.mail), cards),
		needs: ["MailService/GetMailSetup", "MailService/GetMailing", "AttendeeMailService/GetAttendeeMail", "OrganiserService/ListAnnouncements", "GuestService/ListGuestLists"],
		render() {
			const setup = board.store.get("MailService/GetMailSetup");
			if (!setup) return;
			cards.hidden = false;
			for (const one of [server, messages, sending, announcement]) one.render(setup);
			const closed = setup.problem?.code === "event_closed";
			attendees.render(closed, !!setup.server?.address);
			messages.element.hidden = closed;
		},
		open(query) {
			for (const one of [server, messages, announcement]) one.open(query);
			return sending.open(query);
		},
		tick: round => Promise.all([sending.count(), announcement.tick(round)]),
	};
}
