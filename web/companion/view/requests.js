/** Friend requests that wait for an answer, received and sent. */

import { slot, withNode } from "../../lib/message.js";
import { button } from "../../lib/ui/action.js";
import { component, focus, h } from "../../lib/ui/draw.js";
import badgeWords from "../../words/badge.js";
import companionWords from "../../words/companion.js";
import meetingWords from "../../words/meeting.js";
import { requestID } from "../model/taps.js";
import { idOf, waitingPeople } from "../model/waiting.js";
import { report, reportLabel } from "./complaint.js";
import { actionMenu } from "./screen.js";
import { askToBlock, waitingChoices, waitingName, waitingStatus } from "./waiting.js";

/**
 * @import { Received, Taps } from "../model/taps.js"
 * @import { Visit } from "../model/visit.js"
 * @import { Waiting } from "../model/waiting.js"
 */

const words = { ...companionWords, ...meetingWords, ...badgeWords };
const pageSize = 20;

/** @param {{ key: string, name: string, detail: string, choices: import("./waiting.js").Choice[] }} options */
const row = ({ key, name, detail, choices }) => h("li", { key },
	h("span", {}, h("strong", {}, h("bdi", {}, name)), h("br"), h("small", {}, h("bdi", {}, detail))),
	actionMenu(action => choices.map(({ label, ...options }) => button(label, { ...options, action, ariaLabel: `${label}: ${name}` }))));

/** @param {Visit} visit @param {Taps} taps @param {Received} request */
function receivedRow(visit, taps, request) {
	const { wearer, pin, name, organisation, badge, formerFriend } = request;
	const subject = requestID(request);
	const blocked = () => taps.remove(request);
	const complain = () => report(visit, { wearer, pin, card: { name, organisation } }, { blocked });
	return row({
		key: subject,
		name: name || words.someone,
		detail: [organisation, badge && words.badge.scannedYours, formerFriend && words.formerFriend].filter(Boolean).join(" · "),
		choices: [
			{ label: words.accept, className: "act", subject, run: () => taps.accept([request]) },
			{ label: words.ignore, subject, run: () => taps.ignore(request) },
			{ label: words.block, className: "danger", subject, run: () => askToBlock(visit, request) },
			{ label: reportLabel, className: "danger", run: complain },
		],
	});
}

/** @param {Visit} visit @param {Waiting} person */
const sentRow = (visit, person) => row({
	key: idOf(person),
	name: waitingName(person),
	detail: waitingStatus(visit, person),
	choices: waitingChoices(visit, person),
});

/** The number of received requests, with a button that accepts them. @param {Taps} taps */
export function requestCount(taps) {
	const { received } = taps.state;
	const only = received.length === 1 ? received[0] : undefined;
	const label = only?.name ? withNode(words.requestFrom({ name: slot }), h("bdi", {}, only.name)) : words.requests({ n: received.length });
	const newPeople = received.filter(request => !request.formerFriend); // a former friend needs a separate press
	return actionMenu(action => [
		h("button", { type: "button", onclick: () => focus(".requests .received") }, label),
		newPeople.length > 0 && button(only ? words.accept : words.acceptAll, {
			className: "act",
			action,
			subject: newPeople.map(requestID).join(),
			run: () => taps.accept(newPeople),
		}),
	], { className: "request-count" });
}

export const requestLists = component((/** @type {{ visit: Visit, taps: Taps }} */ { visit, taps }) => {
	let limit = pageSize;

	function showMore() {
		limit += pageSize;
	}

	return () => {
		const { received } = taps.state;
		const sent = waitingPeople(visit).filter(person => person.requests.length > 0);
		return h("div", { className: "requests" },
			h("details", { hidden: !sent.length },
				h("summary", {}, `${words.sent} (${sent.length})`),
				h("ul", { className: "rows sent" }, sent.map(person => sentRow(visit, person)))),
			received.length > 0 && h("h2", {}, words.received),
			h("ul", { className: "rows received" }, received.slice(0, limit).map(request => receivedRow(visit, taps, request))),
			received.length > limit && h("button", { type: "button", onclick: showMore }, words.more));
	};
});
