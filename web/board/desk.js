/** The help desk: one search field, its matches, and the page of the chosen person. */

import { Refused } from "../lib/api.js";
import { button, make } from "../lib/dom.js";
import words from "../words/board/main.js";
import { describeError } from "./errors.js";
import { linkedBadge } from "./desk/badges.js";
import { formatID, isPinID, isWholeID, parseID, verbatim } from "./desk/format.js";
import { drawMatch, findMatches } from "./desk/matches.js";
import { personPage } from "./desk/person.js";
import { walkIn } from "./desk/walkin.js";

/**
 * @typedef {{ person?: import("./desk/person.js").Person, matches?: import("./desk/matches.js").Matches, error?: string }} Result
 */

/** How long typing must pause before a search starts, in ms. Searches are rate limited, because each one decrypts every invitation. */
const typingPause = 400;
const isUnknownID = (/** @type {unknown} */ error) => error instanceof Refused && (["UNKNOWN_PIN", "UNPAIRED_PIN"].includes(error.reason) || error.code === "invalid_argument");

/** @param {import("./router.js").Board} board */
export function desk(board) {
	const { api: { desk: call }, may } = board;
	const byName = may("support"), label = byName ? words.who : words.whoByID;
	const field = make("input", { id: "who", type: "search", placeholder: label, ariaLabel: label, enterKeyHint: "search", dir: "auto", ...verbatim });
	const notFound = make("p", { id: "not-found", className: "error", role: "alert" }), status = make("p", { id: "found", className: "status", role: "status" });
	const list = make("ul", { id: "matches" }), person = personPage(board, openOther);
	const back = button(words.back, () => search(true, false), { id: "back", hidden: true });
	let turn = 0, timer = 0;

	/** @param {Result} result */
	function show({ person: chosen, matches, error = "" }) {
		const { people, near, total } = matches ?? { people: [], near: [], total: 0 };
		person.show(chosen);
		list.replaceChildren(...[...people, ...near].map(match => drawMatch(match, () => openMatch(match.id))));
		status.textContent = total === undefined ? words.someMatches({ n: people.length })
			: total > people.length ? words.moreMatches({ n: people.length, total }) : total ? words.matches({ n: total }) : near.length ? words.onlyNear : "";
		[notFound.textContent, field.ariaInvalid, back.hidden] = [error, String(error !== ""), true];
		if (chosen || matches) element.dispatchEvent(new CustomEvent("problem", { bubbles: true })); // clears an earlier error
	}

	/** Shows a result unless a later request has started. @param {() => Promise<Result>} load @returns {Promise<Result>} empty if it was superseded */
	async function showLatest(load) {
		clearTimeout(timer);
		const mine = ++turn, result = await load().catch(error => ({ error: describeError(error) }));
		if (mine !== turn) return {};
		show(result);
		return result;
	}

	/** @param {string} id a badge's @returns {Promise<Result>} */
	async function findOwner(id) {
		const { badges: [badge] = [] } = await call("BadgeService/FindBadges", { id }), owner = badge?.wearer || badge?.invitation;
		return owner ? { person: await person.load(owner) } : { error: badge ? words.badges.blank : words.badges.unknown };
	}

	/** Tries the text as a badge's link, as an id, then as invitation details or a public name, then as part of an id that was shown before. @param {string} text @param {boolean} submitted @returns {Promise<Result>} */
	async function find(text, submitted) {
		if (!text) return {};
		if (byName && linkedBadge(text)) return findOwner(linkedBadge(text));
		const id = parseID(text), whole = isWholeID(id);
		try {
			if (whole) return { person: await person.load(id) };
		} catch (error) {
			if (!isUnknownID(error)) throw error;
		}
		const matches = byName ? await findMatches(call, text) : undefined;
		if (matches?.people.length) return { matches, error: matches.warning };
		const partial = submitted && id.length >= 4 ? Array.from(person.seen).filter(seen => seen.includes(id)) : [];
		if (partial.length === 1) return { person: await person.load(partial[0]) };
		if (matches?.near.length) return { matches, error: matches.warning };
		if (whole && (!byName || /\d/.test(text))) return { error: words.notFound };
		return { error: byName ? matches?.warning || words.noMatch : submitted ? words.wanted : "" };
	}

	/** @param {boolean} submitted whether the operator has finished typing @param {boolean} [openSingle] whether to open an only match */
	async function search(submitted, openSingle = submitted) {
		const text = field.value.trim(), { person: found, matches } = await showLatest(() => find(text, submitted));
		if (found) {
			if (isPinID(found.id)) field.value = formatID(found.id);
			field.select(); // the next search is typed over it
		} else if (openSingle && matches?.total === 1 && !matches.warning) {
			await open(matches.people[0].id);
		} else if (submitted) {
			list.querySelector("button")?.focus();
		}
	}

	/** @param {string} id @returns {Promise<boolean>} whether the person is shown */
	async function open(id) {
		const result = await showLatest(async () => ({ person: await person.load(id) }));
		if (result.person) person.focus();
		return !!result.person;
	}

	/** @param {string} id */
	async function openMatch(id) {
		if (await open(id)) back.hidden = false;
	}

	/** Shows someone whom the search field does not name. @param {string} id */
	function openOther(id) {
		field.value = "";
		return open(id);
	}

	function startRecovery() {
		status.textContent = words.findFirst;
		field.focus();
		field.select();
	}

	async function inviteWalkIn() {
		const id = await walkIn(call, byName);
		if (id && byName) await openOther(id);
	}

	const form = make("form", { role: "search" }, may("support", "audit") ? field : make("p", {}, words.mayNotFind),
		byName && button(words.lostPhone, startRecovery, { className: "act" }), may("register") && button(words.acts.walkIn[0], inviteWalkIn, { className: "act" }));
	const element = make("div", { id: "help" }, form, notFound, status, list, back, person.element);
	field.setAttribute("aria-describedby", `${notFound.id} ${status.id}`);
	field.addEventListener("input", () => {
		clearTimeout(timer);
		turn++; // a late result must not replace the text that is being typed
		if (!field.value || isWholeID(parseID(field.value))) void search(false);
		else timer = setTimeout(search, typingPause, false);
	});
	form.addEventListener("submit", event => {
		event.preventDefault();
		void search(true);
	});
	return {
		element,
		open: openOther,
		/** Reloads the person who is shown, unless a dialog is open. */
		async refresh() {
			if (document.querySelector("dialog")) return;
			await person.reload().catch(detail => element.dispatchEvent(new CustomEvent("problem", { bubbles: true, detail })));
		},
	};
}
