/** A wearer's timeline, with its filters and paging. */

import { button, fill, make } from "../../lib/dom.js";
import { slot, withNode } from "../../lib/message.js";
import { searchable, terms } from "../../lib/search.js";
import words from "../../words/board/main.js";
import { formatTime, zoneVersion } from "../dates.js";
import { more as folded, technical } from "../parts.js";
import { describeEvent } from "../timeline.js";
import { loadEditions, ownerLists } from "./copies.js";
import { byID, formatID, parseID, verbatim } from "./format.js";
import { knownName, loadNames, personLabel } from "./names.js";

/**
 * @typedef {import("../../lib/api.js").Message} Message
 *
 * @typedef {object} Context
 * @property {import("./names.js").Names} names
 * @property {Record<string, string>} collectibles their names by id
 * @property {string} title the name of the timeline's owner
 * @property {boolean} steps whether the event has steps
 * @property {boolean} severalPins whether to say which of the owner's pins was involved
 */

const othersIn = (/** @type {Message[]} */ events) => events.map(event => event.other);

/**
 * @param {import("./account.js").Tools} tools
 * @param {(wearer: string) => unknown} open shows another wearer
 * @param {(friendship: string, otherName: string) => HTMLElement | false} revokeButton
 */
export function historyView({ call, staff }, open, revokeButton) {
	const { EVENT_KIND_STEPS: stepsText, EVENT_KIND_TRADING: tradingText, ...kinds } = words.kinds;
	const stepsOption = make("option", { value: "EVENT_KIND_STEPS" }, stepsText), tradingOption = make("option", { value: "EVENT_KIND_TRADING" }, tradingText);
	const kind = make("select", { ariaLabel: words.about }, ...Object.entries(kinds).map(([value, text]) => make("option", { value }, text)));
	const only = make("input", { type: "search", placeholder: words.only, ariaLabel: words.only, ...verbatim });
	const list = make("ol", { className: "timeline" }), more = button(words.more, loadOlder), known = make("datalist", { id: "known" });
	/** Newest first. @type {Message[]} */
	let events = [];
	/** @type {Context} */
	let context = { names: {}, collectibles: {}, title: "", steps: false, severalPins: false };
	/** @type {import("./copies.js").Editions} */
	let editions = {};
	let person = "", nextPage = "", editionsLoadedFor = "";

	const describe = (/** @type {Message} */ event) => describeEvent(event, context.collectibles, !!knownName(context.names, event.other), editions);

	/** The events that pass the filters. Only taps name the other pin, so a match also selects every event with that pin's wearer. */
	function filtered() {
		const text = only.value.trim().toLowerCase(), id = parseID(text), wanted = terms(text);
		/** @param {string} other */
		function hasName(other) {
			const name = searchable(personLabel(context.names, other), [context.names[other]?.publicName ?? ""]);
			return wanted.length > 0 && wanted.every(word => name.includes(word));
		}
		const named = events.filter(e => !text || id.length >= 4 && `${e.detail?.peerPin} ${e.other}`.includes(id) || e.other && hasName(e.other) || describe(e).toLowerCase().includes(text));
		const [lines, others] = [new Set(named), new Set(named.map(e => text && e.other))];
		return events.filter(e => (!kind.value || e.kind === kind.value) && (lines.has(e) || e.other && others.has(e.other)));
	}

	function draw() {
		const ended = new Set(events.filter(e => e.kind === "EVENT_KIND_FRIENDSHIP").map(e => e.friendship)), lines = filtered();
		more.hidden = !nextPage;
		const { names, steps, severalPins } = context, suggestions = Array.from(new Set(events.map(e => knownName(names, e.other)))).filter(Boolean);
		fill(known, suggestions, () => suggestions.map(value => make("option", { value })));
		if (steps && !stepsOption.parentNode) kind.append(stepsOption);
		if (editionsLoadedFor !== person && events.some(e => e.kind === tradingOption.value)) {
			editionsLoadedFor = person;
			if (!tradingOption.parentNode) kind.append(tradingOption);
			loadEditions(call).then(loaded => { editions = loaded; draw(); }, () => { editionsLoadedFor = ""; }); // ids stand in until the next reload
		}
		fill(list, [lines, context, editions, lines.map(e => staff(e.operator)), zoneVersion], () => lines.map(event => {
			const { kind, storedMs, pin, other, operator, friendship } = event;
			const formed = kind === "EVENT_KIND_TAP" && friendship !== "0", text = describe(event), name = other && personLabel(names, other);
			return make("li", { className: formed ? "formed" : "" }, make("time", {}, formatTime(storedMs, "exact")), make("div", {},
				other && button(name, () => open(other), { className: "other", dir: "auto" }), make("p", {}, text || words.unknownEvent), !text && technical(event.text),
				make("small", {}, operator && make("span", {}, ...withNode(words.by({ name: slot }), make("bdi", {}, staff(operator)))),
					severalPins && pin && make("span", {}, words.pin({ pin: formatID(pin) })), formed && !ended.has(friendship) && revokeButton(friendship, name)),
				...ownerLists(call, event.detail, editions, open)));
		}));
	}

	/** Loads older pages until one has an event to show. When filtering by person, it loads them all. */
	async function loadOlder() {
		const id = person, had = filtered().length;
		while (nextPage && id === person && (only.value || filtered().length === had)) {
			const page = await call("GetTimeline", { ...byID(id), pageSize: 200, pageToken: nextPage });
			const names = await loadNames(call, othersIn(page.events));
			if (id === person) [events, nextPage, context.names] = [[...events, ...page.events], page.nextPageToken, { ...context.names, ...names }];
		}
		draw();
	}

	function applyFilters() {
		draw();
		if (only.value || !filtered().length) more.click();
	}

	kind.addEventListener("change", applyFilters);
	only.addEventListener("input", applyFilters);
	only.setAttribute("list", "known");
	return {
		element: make("div", { className: "history" }, make("header", {}, make("h3", {}, words.timeline), kind, only, known), folded(words.tapMissing, make("p", {}, words.notArrived)), list, more),
		/** The wearers whom the timeline will name once it shows this page. @param {string} id @param {Message} page */
		others: (id, page) => othersIn([...page.events, ...id === person ? events : []]),
		/** Shows the newest page. Older pages of the same person stay. @param {string} id @param {Message} page @param {Context} given */
		show(id, page, given) {
			const older = id === person ? events.filter(e => Number(e.seq) < Number(page.events.at(-1)?.seq)) : [];
			if (!older.length) nextPage = page.nextPageToken;
			if (id !== person) only.value = "";
			context = { ...given, names: { ...id === person && context.names, ...given.names } };
			[person, events] = [id, [...page.events, ...older]];
			draw();
		},
	};
}
