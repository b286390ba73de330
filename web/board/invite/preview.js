/** Shows what an attendee list would change, before anything is stored, and what its updates did. */

import { make } from "../../lib/dom.js";
import { inLanguage, lang } from "../../lib/words.js";
import * as languages from "../../words/invite.js";

/** @import { Attendee, List, Ticket } from "../invitations.js" */

const words = inLanguage(languages);
const number = (/** @type {number} */ n) => n.toLocaleString(lang);
const sampleSize = 5, maxRows = 1000;

/** @param {...string} kinds */
const is = (...kinds) => (/** @type {Ticket} */ ticket) => kinds.includes(ticket.comparison.kind);
export const isNewcomer = is("added", "newHolder");
/** Whether the operator sees the ticket's change. Other changes only help later imports to recognise it. */
export const isUpdate = is("changed", "reinstated");

/** @param {string} id @param {string[]} caption a title and an optional explanation @param {string[]} headers @param {(string | Node)[][]} rows */
function table(id, [title, about], headers, rows) {
	if (!rows.length) return false;
	const body = make("tbody");
	for (const cells of rows) body.append(make("tr", {}, ...cells.map(cell => make("td", {}, typeof cell === "string" ? make("bdi", {}, cell) : cell))));
	return make("div", {}, make("h4", {}, title), !!about && make("p", {}, about), make("div", { id, className: "scroll", tabIndex: 0, role: "group", ariaLabel: title },
		make("table", {}, make("thead", {}, make("tr", {}, ...headers.map(header => make("th", {}, header)))), body)));
}

/** One person's details, with those that differ from the other version in bold. @param {Attendee} attendee @param {Attendee} other */
const person = (attendee, other) => make("p", {}, .../** @type {const} */ (["name", "email", "organisation", "ticket"]).flatMap(field => {
	const text = attendee[field];
	return text ? make("bdi", {}, text === other[field] ? text : make("strong", {}, text)) : [];
}));

/** Tickets next to their invitations. @param {keyof typeof words.tables} name @param {Ticket[]} tickets @param {(ticket: Ticket) => Node} [lineCell] */
function changes(name, tickets, lineCell) {
	const shown = lineCell ? tickets : tickets.slice(0, maxRows);
	const columns = name === "refused" ? 3 : 4; // its states are out of date
	const element = table(`list-${name}`, words.tables[name], [words.line, words.before, words.after, words.state].slice(0, columns), shown.map(ticket => {
		const { earlier = [], change } = ticket.comparison, wanted = change?.attendee ?? ticket.attendee;
		return [lineCell?.(ticket) ?? String(ticket.line), make("div", {}, ...earlier.map(({ attendee }) => person(attendee, wanted))),
			person(wanted, earlier[0]?.attendee ?? {}), make("div", {}, ...earlier.map(({ state }) => make("p", {}, words.states[state])))].slice(0, columns);
	}));
	if (!element) return false;
	element.className = "changes";
	if (shown.length < tickets.length) element.append(make("p", {}, words.more(number(tickets.length - shown.length))));
	return element;
}

/** The counts, the changes and the skipped rows. decided returns the tickets with the operator's decisions. @param {List} list */
export function preview({ attendees = [], cancelled = [], skipped = [], warnings = [] }) {
	const added = attendees.filter(isNewcomer), unchanged = attendees.filter(is("unchanged"));
	const changed = attendees.filter(is("changed")), reinstated = attendees.filter(is("reinstated"));
	const stillValid = cancelled.filter(({ comparison }) => comparison.kind === "cancelled" && comparison.earlier?.[0].state !== "cancelled");
	const left = [...skipped, ...attendees.filter(is("removed")).map(({ line }) => ({ line, reason: words.removed }))].sort((a, b) => a.line - b.line);

	/** The operator's decision for each doubtful row. @type {Map<Ticket, HTMLSelectElement>} */
	const decisions = new Map();
	/** @param {Ticket} ticket */
	function selector(ticket) {
		const { correction } = ticket.comparison;
		const select = make("select", { ariaLabel: words.decideLine(number(ticket.line)) }, make("option", { value: "" }, words.undecided),
			!!correction && make("option", { value: "changed" }, words.aCorrection), make("option", { value: "added" }, words.anotherPerson));
		select.addEventListener("change", () => {
			if (select.value !== "changed") return;
			for (const [other, its] of decisions) { // only one row can correct an invitation
				if (its !== select && its.value === "changed" && other.comparison.correction?.id === correction?.id) its.value = "";
			}
		});
		decisions.set(ticket, select);
		return make("label", { className: "select" }, String(ticket.line), select);
	}

	/** @param {string} name @param {unknown[]} rows */
	const tile = (name, rows) => make("div", {}, make("dt", {}, name), make("dd", {}, make("strong", {}, number(rows.length))));
	/** @param {string} name @param {unknown[]} rows */
	const tileIfAny = (name, rows) => rows.length > 0 && tile(name, rows);
	const { name, email, organisation, ticket } = words.fields;
	const element = make("div", {},
		make("dl", { className: "tiles" }, tile(words.newcomers, added), tileIfAny(words.changed, changed), tileIfAny(words.reinstated, reinstated),
			tileIfAny(words.cancelled, stillValid), tileIfAny(words.toDecide, attendees.filter(is("joined", "ambiguous"))), tile(words.invited, unchanged), tile(words.skipped, left)),
		...warnings.map(warning => make("p", { className: "notice", lang: "en" }, warning)),
		unchanged.length > 0 && make("p", {}, words.keepTheirLinks),
		table("newcomers", [words.sample], [words.line, name, email, organisation, ticket], added.slice(0, sampleSize).map(({ line, attendee: a }) =>
			[String(line), a.name ?? "", a.email ?? "", a.organisation ?? "", a.ticket ?? ""])),
		changes("changed", changed.filter(({ comparison }) => !comparison.newAddress)),
		changes("reinstated", reinstated),
		changes("newAddress", attendees.filter(({ comparison }) => comparison.newAddress)),
		changes("newHolder", attendees.filter(is("newHolder"))),
		changes("cancelled", stillValid),
		changes("joined", attendees.filter(is("joined"))),
		changes("ambiguous", attendees.filter(is("ambiguous")), selector),
		table("skipped", [words.skipped], [words.line, words.reason], left.map(({ line, reason }) => [String(line), reason])));
	const decided = () => attendees.map(one => {
		const kind = decisions.get(one)?.value;
		return kind ? { ...one, comparison: { ...one.comparison, kind, change: kind === "changed" ? one.comparison.correction : undefined } } : one;
	});
	return { element, decided };
}

/** @param {Ticket[]} tickets @param {Ticket[]} refused the tickets whose change was not applied */
export function updateResult(tickets, refused) {
	const updates = tickets.filter(isUpdate), failed = refused.filter(isUpdate);
	return updates.length > 0 && make("div", {}, make("h3", {}, words.updated(number(updates.length - failed.length))), changes("refused", failed));
}
