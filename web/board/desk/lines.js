/** The lines of a timeline: their texts, which of them pass the filters, and how one is drawn. */

import { slot, withNode } from "../../lib/message.js";
import { searchable, terms } from "../../lib/search.js";
import { h } from "../../lib/ui/draw.js";
import words from "../../words/board/main.js";
import { formatTime } from "../dates.js";
import { technical } from "../parts.js";
import { describeEvent } from "../timeline.js";
import { reasons } from "./action.js";
import { ownerLists, personLink } from "./copies.js";
import { formatID, parseID } from "./format.js";
import { knownName, personLabel } from "./names.js";

/** @import { Editions } from "./copies.js" */
/** @import { Tools } from "./person.js" */
/**
 * @typedef {object} Line
 * @property {import("../../lib/api.js").Message} event
 * @property {string} time
 * @property {string} text "" if this page does not know the event
 * @property {string} name the other person's, or "" if there is none
 * @property {string} publicName the other person's
 * @property {string} pin which of the owner's pins was involved, if they have several
 * @property {boolean} formed whether the event formed a friendship
 * @property {boolean} ended whether that friendship has ended
 */

/**
 * @param {import("./record.js").Person} person @param {Record<string, string>} [collectibles] @param {Editions} [editions]
 * @param {unknown} [_zone] the times depend on it, so a memo must compare it
 * @returns {Line[]}
 */
export function describeLines({ found, timeline, names = {} }, collectibles = {}, editions = {}, _zone) {
	const events = timeline?.events ?? [];
	const ended = new Set(events.filter(event => event.kind === "EVENT_KIND_FRIENDSHIP").map(event => event.friendship));
	return events.map(event => ({
		event,
		time: formatTime(event.storedMs, "exact"),
		text: describeEvent(event, collectibles, { named: !!knownName(names, event.other), editions }),
		name: event.other && personLabel(names, event.other),
		publicName: names[event.other]?.publicName ?? "",
		pin: found?.pins.length > 1 ? event.pin : "",
		formed: event.kind === "EVENT_KIND_TAP" && event.friendship !== "0",
		ended: ended.has(event.friendship),
	}));
}

/** Returns a test for whether a line has this id, name or text. @param {string} wanted in lower case @returns {(line: Line) => boolean} */
function matcher(wanted) {
	const id = parseID(wanted);
	const nameParts = terms(wanted);
	return ({ event, text, name, publicName }) => {
		if (id.length >= 4 && `${event.detail?.peerPin} ${event.other}`.includes(id)) return true;
		if (text.toLowerCase().includes(wanted)) return true;
		if (!name || !nameParts.length) return false;
		const names = searchable(name, [publicName]);
		return nameParts.every(part => names.includes(part));
	};
}

/**
 * Only taps name the other pin, so a match also selects every line with that pin's wearer.
 * @param {Line[]} lines @param {string} kind "" for all @param {string} typed
 */
export function filterLines(lines, kind, typed) {
	const ofKind = lines.filter(({ event }) => !kind || event.kind === kind);
	const wanted = typed.trim().toLowerCase();
	if (!wanted) return ofKind;
	const matching = new Set(lines.filter(matcher(wanted)));
	const others = new Set(Array.from(matching, ({ event }) => event.other).filter(Boolean));
	return ofKind.filter(line => matching.has(line) || others.has(line.event.other));
}

/** @param {Tools} tools @param {Line} line */
const revokeButton = ({ call, act, title }, { event: { friendship }, name }) => act({
	name: "friendship", id: friendship, who: words.pair({ first: title, second: name }), style: "danger",
	choices: () => [reasons("REVOCATION", "fraud", "error")],
	run: ({ reason }) => call("RevokeFriendship", { friendship, reason }),
});

/** @param {Tools} tools @param {Line} line @param {Editions} [editions] */
export function drawLine(tools, line, editions = {}) {
	const { event, time, text, name, pin, formed, ended } = line;
	return h("li", { key: event.seq, className: formed ? "formed" : undefined },
		h("time", {}, time),
		h("div", {},
			name && personLink(name, () => tools.open(event.other)),
			h("p", {}, text || words.unknownEvent),
			!text && technical(event.text),
			h("small", {},
				event.operator && h("span", {}, withNode(words.by({ name: slot }), h("bdi", {}, tools.staff(event.operator)))),
				pin && h("span", {}, words.pin({ pin: formatID(pin) })),
				formed && !ended && tools.may("direct") && revokeButton(tools, line)),
			ownerLists(tools, event.detail, editions)));
}
