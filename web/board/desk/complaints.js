/** Draws the attendees' reports about one account, with their evidence. The API calls them complaints. */

import { Refused } from "../../lib/api.js";
import { slot, withNode } from "../../lib/message.js";
import { h } from "../../lib/ui/draw.js";
import boardWords from "../../words/board/main.js";
import words from "../../words/board/moderation.js";
import { formatTime } from "../dates.js";
import { openPerson } from "../parts.js";
import { knownName, personLabel } from "./names.js";
import { publicName, restrictionButtons, restrictionTag } from "./restriction.js";

/** @import { Message } from "../../lib/api.js" */
/** @import { Child } from "../../lib/ui/draw.js" */
/** @import { Names } from "./names.js" */
/** @import { Tools } from "./restriction.js" */

/** @param {Names} names @param {Message} account a Moderation @returns {string} */
export function accountName(names, { erased, wearer, name }) {
	return erased ? words.erased : knownName(names, wearer) || name || personLabel(names, wearer);
}

/**
 * A card as text. It has no links, because a reported card may lead to anything.
 * @param {Message} card @param {string} caption @param {Child} remark
 */
function drawCard({ name, organisation, note, handles = [] }, caption, remark) {
	const details = [
		{ label: boardWords.details.name, text: name },
		{ label: boardWords.details.organisation, text: organisation },
		{ label: words.note, text: note },
		...handles,
	];
	const rows = details.map(({ label, text }) => text && [h("dt", {}, h("bdi", {}, label || words.contact)), h("dd", { dir: "auto" }, text)]);
	return h("figure", {}, h("figcaption", {}, caption), h("dl", { className: "details" }, rows), remark);
}

/** The card that the reporter sent, and the one that the gateway added. @param {Message} complaint */
function drawEvidence({ account, card, cardVerified, storedCard }) {
	if (!card && !storedCard) return h("p", { className: "status" }, account.erased ? words.cardErased : words.noCard);
	const verdict = cardVerified ? h("small", { className: "verified" }, words.verified) : h("small", { className: "bad" }, words.unverified);
	return [
		card && drawCard(card, words.cardSeen, verdict),
		storedCard && drawCard(storedCard, words.cardStored, h("small", {}, words.cardStoredMeans)),
	];
}

/** @param {Tools["call"]} call @param {string} id */
async function close(call, id) {
	try {
		return await call("ModerationService/CloseComplaint", { id });
	} catch (error) {
		if (error instanceof Refused && error.reason === "STALE") return { notice: words.complaintChanged };
		throw error;
	}
}

/** @param {Tools} tools @param {Names} names @param {Message} complaint */
function drawComplaint({ call, act }, names, complaint) {
	const { id, account, kind, comment, reporter, filedMs } = complaint;
	const title = words.kinds[/** @type {keyof typeof words.kinds} */ (kind)] ?? words.kinds.COMPLAINT_KIND_OTHER;
	const who = accountName(names, account);
	const name = personLabel(names, reporter);
	const reportedBy = words.reporter({ name });
	return h("li", { key: id },
		h("h4", {}, title, " ", h("small", {}, formatTime(filedMs, "exact"))),
		comment && h("blockquote", { dir: "auto" }, comment),
		drawEvidence(complaint),
		h("menu", {},
			h("button", { type: "button", ariaLabel: `${reportedBy}: ${who}`, onclick: () => openPerson(reporter) },
				withNode(words.reporter({ name: slot }), h("bdi", {}, name))),
			act({ name: "closeComplaint", who, about: `${who}, ${reportedBy}`, subject: id, run: () => close(call, id) })));
}

/** @param {Tools} tools @param {Names} names @param {Message[]} complaints all about the same account */
export function drawCase(tools, names, complaints) {
	const { account } = complaints[0];
	const who = accountName(names, account);
	const shownAs = publicName(account);
	return h("li", { key: account.wearer, className: "panel" },
		h("h3", {}, h("bdi", {}, who), " ", restrictionTag(account)),
		shownAs && shownAs !== who && h("small", {}, words.shownAs, h("bdi", {}, shownAs)),
		h("menu", {},
			h("button", { type: "button", ariaLabel: `${words.openAccount}: ${who}`, onclick: () => openPerson(account.wearer) }, words.openAccount),
			!account.erased && restrictionButtons(tools, account, { who, about: who })),
		h("ol", {}, complaints.map(complaint => drawComplaint(tools, names, complaint))));
}
