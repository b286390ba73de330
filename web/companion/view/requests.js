/** Friend requests that wait for an answer, received and sent. */

import { arrange, button, confirmDanger, make } from "../../lib/dom.js";
import { inLanguage } from "../../lib/words.js";
import * as badgeLanguages from "../../words/badge.js";
import * as companion from "../../words/companion.js";
import * as languages from "../../words/meeting.js";
import { requestID } from "../model/taps.js";
import { badgeName } from "./badges.js";
import { report, reportLabel } from "./complaint.js";
import { dateTime, setText } from "./screen.js";

/** @typedef {import("../model/taps.js").Received} Received @typedef {import("../model/taps.js").Sent} Sent @typedef {import("../model/scans.js").Scan} Scan */

const words = { ...inLanguage(companion), ...inLanguage(languages), ...inLanguage(badgeLanguages) };
const pageSize = 20;

/** @param {import("../model/visit.js").Visit} visit @param {import("../model/taps.js").Taps} taps */
export function requests(visit, taps) {
	const received = make("ul", { className: "rows received" }), sent = make("ul", { className: "rows sent" });
	const receivedTitle = make("h2", { hidden: true }, words.received), sentTitle = make("summary"), outbox = make("details", { hidden: true }, sentTitle, sent);
	let shown = pageSize;
	const more = button(words.more, () => { shown += pageSize; render(); }, { hidden: true });

	/** @param {Received | Sent | Scan} request @param {string} name @param {string} detail @param {[string, () => unknown, string?][]} actions */
	function row(request, name, detail, actions) {
		const block = async () => { if (await confirmDanger(words.blockAsk, [words.blockMeans], words.block, words.no)) await taps.block(request); };
		const card = { name: request.name, organisation: "organisation" in request ? request.organisation : "" };
		const complain = () => report(visit, { wearer: request.wearer, pin: "pin" in request ? request.pin : undefined, card }, () => taps.remove(request));
		if ("pin" in request || request.wearer) actions.push([words.block, block, "danger"], [reportLabel, complain, "danger"]);
		return make("li", {}, make("span", {}, make("strong", {}, make("bdi", {}, name)), make("br"), make("small", {}, make("bdi", {}, detail))),
			make("menu", {}, ...actions.map(([text, work, className = ""]) => button(text, work, { className, ariaLabel: `${text}: ${name}` }))));
	}

	/** @param {Received} request */
	const receivedRow = request => row(request, request.name || words.someone, [request.organisation, request.badge && words.badge.scannedYours, request.formerFriend && words.formerFriend].filter(Boolean).join(" · "),
		[[words.accept, () => taps.accept([request]), "act"], [words.ignore, () => taps.ignore(request)]]);
	/** @param {Sent} request */
	const sentRow = request => row(request, request.name || words.someone, words.sentAt(dateTime(request.sentMs)), [[words.hide, () => taps.dismiss(request)]]);

	/** @param {Scan} scan */
	function scanRow(scan) {
		const { badge, failed, signed } = scan, text = words.badge;
		const detail = failed ? text.failed[failed] : [text.scannedAt(dateTime(scan.sentMs)), !signed.length && text.notSent].filter(Boolean).join(" · ");
		/** @type {[string, () => unknown][]} */
		const actions = failed && failed !== "unknown" ? [[text.open, () => { location.hash = `badge=${badge}`; }]] : [];
		return row(scan, scan.name || badgeName(badge), detail, [...actions, [words.hide, () => taps.scans.dismiss(scan)]]);
	}

	/** Accept all leaves out former friends, who need a press of their own. */
	const newPeople = () => taps.state.received.filter(request => !request.formerFriend);
	const acceptAll = button("", () => taps.accept(newPeople()), { className: "act" });
	const reveal = button("", () => Object.assign(received, { tabIndex: -1 }).focus());
	const count = make("menu", { className: "request-count", hidden: true }, reveal, acceptAll);

	function render() {
		const waiting = taps.state.received, only = waiting.length === 1 ? waiting[0] : undefined;
		arrange(received, waiting.slice(0, shown).map(request => [requestID(request) + request.name + request.organisation, () => receivedRow(request)]));
		const outgoing = [...taps.sent, ...taps.scans.listed].sort((a, b) => b.sentMs - a.sentMs);
		arrange(sent, outgoing.map(request => "signed" in request
			? [[request.badge, request.sentMs, request.name, request.wearer, request.failed, !request.signed.length].join(), () => scanRow(request)]
			: [request.nonce + request.name, () => sentRow(request)]));
		setText(sentTitle, `${words.sent} (${outgoing.length})`);
		setText(reveal, only?.name ? words.requestFrom(`\u2068${only.name}\u2069`) : words.requests(waiting.length));
		setText(acceptAll, only ? words.accept : words.acceptAll);
		count.hidden = receivedTitle.hidden = !waiting.length;
		[acceptAll.hidden, outbox.hidden, more.hidden] = [!newPeople().length, !outgoing.length, waiting.length <= shown];
	}

	return { element: make("div", { className: "requests" }, outbox, receivedTitle, received, more), count, render };
}
