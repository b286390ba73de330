/** The help desk: one search field, its matches, and the page of the chosen person. */

import { sleep } from "../lib/api.js";
import { button, reportProblem } from "../lib/ui/action.js";
import { drawNow, focus, focusIfLost, h } from "../lib/ui/draw.js";
import { bind } from "../lib/ui/edits.js";
import { Resource } from "../lib/ui/resource.js";
import words from "../words/board/main.js";
import { formatID, isPinID, isWholeID, parseID, verbatim } from "./desk/format.js";
import { sharedByTimelines } from "./desk/history.js";
import { lookUp } from "./desk/lookup.js";
import { describeMatches, drawMatch } from "./desk/matches.js";
import { personPage } from "./desk/person.js";
import { walkIn } from "./desk/walkin.js";
import { describeError } from "./errors.js";
import { find } from "./parts.js";

/**
 * @typedef {object} Query either an id or a text
 * @property {string} [id]
 * @property {boolean} [fromMatches] whether the id was chosen from the list of matches
 * @property {string} [text]
 * @property {boolean} [typing] whether to wait for more text first
 * @property {boolean} [submitted]
 */

/** How long typing must pause before a search starts. Searches are rate limited, because each one decrypts every invitation. */
const typingPauseMs = 400;

/** It gets the focus, because Tab reaches the main action from there. */
const personName = "#desk h2";

/** The next search is then typed over the last one. */
function selectText() {
	drawNow();
	/** @type {HTMLInputElement} */ (find("#who")).select();
}

/** @param {import("./router.js").Board} board */
export function desk(board) {
	const { api: { desk: call }, may } = board;
	const byName = may("support");
	const shared = sharedByTimelines(call);
	/** @type {Set<string>} */
	const seen = new Set();
	const result = new Resource(load, { keepPrevious: true });
	let typed = "";
	/** It replaces the number of matches until the next result. */
	let hint = "";

	/** @param {Query} query @param {AbortSignal} signal @returns {Promise<import("./desk/lookup.js").Result & { fromMatches?: boolean }>} */
	async function load({ id, fromMatches, text = "", typing, submitted }, signal) {
		if (typing) await sleep(typingPauseMs, signal);
		signal.throwIfAborted();
		try {
			if (id) return { person: await loadPage(id), fromMatches };
			return await lookUp({ call, byName, seen, loadPage }, text.trim(), { submitted });
		} catch (error) {
			return { error: describeError(error) };
		}
	}

	/** @param {import("./desk/person.js").PersonPage} page */
	const isShown = page => page === result.value?.person;

	/** @param {string} id */
	async function loadPage(id) {
		const shown = result.value?.person;
		const page = shown?.id() === id ? shown : personPage(board, id, { shared, seen, open: openOther, isShown, finished });
		await page.load();
		return page;
	}

	/** @param {import("./desk/person.js").PersonPage} page the one on which an action has finished */
	function finished(page) {
		const shown = result.value?.person;
		if (page === shown) focusIfLost(personName); // the button may have gone
		else shown?.load().catch(reportProblem); // it may show the same person again, or their friend
	}

	/** @param {Query} query @returns the result, which is empty if another query has replaced this one */
	async function show(query) {
		const shown = await result.open(query);
		if (shown) hint = "";
		if (shown?.person || shown?.matches) reportProblem(undefined); // clears an earlier error
		return shown ?? {};
	}

	/** @param {Pick<Query, "typing" | "submitted"> & { openSingle?: boolean }} options openSingle opens an only match */
	async function search({ typing, submitted, openSingle }) {
		const { person, matches } = await show({ text: typed, typing, submitted });
		if (person) {
			if (isPinID(person.id())) typed = formatID(person.id());
			selectText();
		} else if (openSingle && matches?.total === 1 && !matches.warning) {
			await open({ id: matches.people[0].id });
		} else if (submitted) {
			focus("#matches button");
		}
	}

	/** @param {Query} query */
	async function open(query) {
		const { person } = await show(query);
		if (person) focus(personName);
	}

	/** Shows someone whom the search field does not name. @param {string} id */
	function openOther(id) {
		typed = "";
		return open({ id });
	}

	/** @param {string} text */
	function type(text) {
		typed = text;
		return search({ typing: text !== "" && !isWholeID(parseID(text)) });
	}

	/** A search is not an action, because a new one must replace one that is in flight. @param {Event} event */
	function onsubmit(event) {
		event.preventDefault();
		return search({ submitted: true, openSingle: true });
	}

	function startRecovery() {
		hint = words.findFirst;
		focus("#who");
		selectText();
	}

	async function inviteWalkIn() {
		const id = await walkIn(call, { maySearch: byName });
		if (id && byName) await openOther(id);
	}

	function drawField() {
		const label = byName ? words.who : words.whoByID;
		return h("input", {
			id: "who", type: "search", placeholder: label, ariaLabel: label, enterKeyHint: "search", dir: "auto", ...verbatim,
			ariaInvalid: String(!!result.value?.error), "aria-describedby": "not-found found", ...bind(typed, type),
		});
	}

	function draw() {
		const { person, matches, error, fromMatches } = result.value ?? {};
		const listed = matches ? [...matches.people, ...matches.near] : [];
		return h("div", { id: "help" },
			h("form", { role: "search", onsubmit },
				may("support", "audit") ? drawField() : h("p", {}, words.mayNotFind),
				byName && button(words.lostPhone, { className: "act", run: startRecovery }),
				may("register") && button(words.acts.walkIn[0], { className: "act", run: inviteWalkIn })),
			h("p", { id: "not-found", className: "error", role: "alert" }, error),
			h("p", { id: "found", className: "status", role: "status" }, hint || matches && describeMatches(matches)),
			h("ul", { id: "matches" }, listed.map(match => drawMatch(match, () => open({ id: match.id, fromMatches: true })))),
			button(words.back, { id: "back", hidden: !fromMatches, run: () => search({ submitted: true }) }),
			person?.draw());
	}

	return { draw, open: openOther, poll: () => result.value?.person?.poll() };
}
