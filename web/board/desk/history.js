/** A wearer's timeline, with its filters and paging. */

import { translatedName } from "../../lib/brand.js";
import { Action, button } from "../../lib/ui/action.js";
import { h, memo } from "../../lib/ui/draw.js";
import { bind } from "../../lib/ui/edits.js";
import { Resource } from "../../lib/ui/resource.js";
import words from "../../words/board/main.js";
import { zone } from "../dates.js";
import { select } from "../field.js";
import { more } from "../parts.js";
import { loadEditions } from "./copies.js";
import { byID, verbatim } from "./format.js";
import { describeLines, drawLine, filterLines } from "./lines.js";
import { knownName, loadNames } from "./names.js";
import { extend } from "./record.js";

/** @import { Call, Message, Person, Timeline } from "./record.js" */
/**
 * @typedef {object} Shared what stays from one person's timeline to the next
 * @property {string} kind the kind of event that is shown, or "" for all
 * @property {Resource<Record<string, string>>} collectibles their names by id
 * @property {Resource<import("./copies.js").Editions, string>} editions they are loaded once for each person who has traded, who is the key
 */
/** @typedef {Timeline & { names: import("./names.js").Names }} Older */

const olderPageSize = 200;

/** @param {Call} call @returns {Promise<Record<string, string>>} */
async function loadCollectibles(call) {
	/** @type {Message[]} */
	const sports = (await call("GetRules")).rules.sports;
	return Object.fromEntries(sports.map(({ id, english, japanese, french }) => [id, translatedName({ en: english, ja: japanese, fr: french })]));
}

/** @param {Call} call @returns {Shared} */
export const sharedByTimelines = call => ({
	kind: "",
	collectibles: new Resource(() => loadCollectibles(call)),
	editions: new Resource(() => loadEditions(call), { keepPrevious: true }),
});

/** Returns a person's timeline with one more page. @param {Call} call @param {Person} person @returns {Promise<Older>} */
async function loadNextPage(call, { id, timeline, names }) {
	const page = await call("GetTimeline", { ...byID(id), pageSize: olderPageSize, pageToken: timeline?.nextPageToken });
	const added = await loadNames(call, page.events.map((/** @type {Message} */ event) => event.other));
	return { events: [...timeline?.events ?? [], ...page.events], nextPageToken: page.nextPageToken, names: { ...names, ...added } };
}

/** @param {Person | undefined} person @param {Older | undefined} older @returns {Person | undefined} */
function addOlder(person, older) {
	if (!person?.timeline || !older) return person;
	const { events } = extend(person.timeline, older);
	return { ...person, timeline: { events, nextPageToken: older.nextPageToken }, names: { ...older.names, ...person.names } };
}

/** The names that the filter suggests. @param {Person} person */
function drawSuggestions({ timeline, names = {} }) {
	const known = new Set(timeline?.events.map(event => knownName(names, event.other)).filter(Boolean));
	return h("datalist", { id: "known" }, Array.from(known, value => h("option", { key: value, value })));
}

/** @param {Call} call @param {Resource<Person>} record has the newest events @param {Shared} shared */
export function historyView(call, record, shared) {
	const { collectibles, editions } = shared;
	/** @type {Resource<Older>} */
	const older = new Resource(() => loadNextPage(call, person()));
	const paging = new Action();
	const combined = memo(addOlder);
	const described = memo(describeLines);
	const filtered = memo(filterLines);
	const suggestions = memo(drawSuggestions);
	let only = "";
	/** It aborts when another person is shown. @type {AbortSignal | undefined} */
	let removed;

	/** The person, with every event that has been loaded. */
	const withOlder = () => combined(record.value, older.value);
	const person = () => /** @type {Person} */ (withOlder());
	const lines = () => filtered(described(person(), collectibles.value, editions.value, zone.value), shared.kind, only);
	const hasMore = () => !!person().timeline?.nextPageToken;

	/** After a failure, ids stand in for the names until the next reload. */
	function loadEditionsIfNeeded() {
		if (!withOlder()?.timeline?.events.some(event => event.kind === "EVENT_KIND_TRADING")) return;
		if (!editions.hasKey(person().id) || editions.error) void editions.open(person().id);
	}

	/** Loads older pages until one has an event to show. When filtering by person, it loads them all. */
	async function loadOlder() {
		const had = lines().length;
		while (hasMore() && !removed?.aborted && (only || lines().length === had)) {
			if (!await older.refresh()) throw older.error;
		}
	}

	/** @param {{ kind?: string, text?: string }} change */
	function filter({ kind = shared.kind, text = only }) {
		shared.kind = kind;
		only = text;
		if (only || !lines().length) void paging.run(loadOlder);
	}

	/** @param {{ withSteps: boolean }} options */
	function drawFilters({ withSteps }) {
		const { EVENT_KIND_STEPS, EVENT_KIND_TRADING, ...usual } = words.kinds;
		const kinds = { ...usual, ...withSteps && { EVENT_KIND_STEPS }, ...editions.key && { EVENT_KIND_TRADING } };
		const binding = bind(only, text => filter({ text }));
		return [
			select(kinds, { ariaLabel: words.about, value: shared.kind, onchange: event => filter({ kind: event.target.value }) }),
			h("input", { type: "search", placeholder: words.only, ariaLabel: words.only, list: "known", ...verbatim, ...binding }),
			suggestions(person()),
		];
	}

	/** @param {import("./person.js").Tools} tools @param {{ withSteps: boolean }} options whether the event has steps */
	function draw(tools, options) {
		return h("div", { className: "history", onmount: (_, signal) => removed = signal },
			h("header", {}, h("h3", {}, words.timeline), drawFilters(options)),
			more(words.tapMissing, h("p", {}, words.notArrived)),
			h("ol", { className: "timeline" }, lines().map(line => drawLine(tools, line, editions.value))),
			button(words.more, { action: paging, hidden: !hasMore(), run: loadOlder }));
	}

	record.addEventListener("change", loadEditionsIfNeeded);
	older.addEventListener("change", loadEditionsIfNeeded);
	return { withOlder, draw };
}
