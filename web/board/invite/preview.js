/** Shows what an attendee list would import, before anything is created. */

import { make } from "../../lib/dom.js";
import { inLanguage, lang } from "../../lib/words.js";
import * as languages from "../../words/invite.js";

/**
 * @typedef {import("../invitations.js").List} List
 * @typedef {import("../invitations.js").Overrides} Overrides
 */

const words = inLanguage(languages);
const number = (/** @type {number} */ n) => n.toLocaleString(lang);
const sampleSize = 5, automatic = "auto";
/** Fields that are only detected, and the field whose override replaces each. @type {Record<string, string>} */
const shownAs = { position: "id", approval: "status", cancelled: "status" };

/** The column of each field. @param {List} list @param {Overrides} overrides @param {(overrides: Overrides) => void} changed */
export function columnChoices({ labels = [], columns = [], sheet = "" }, overrides, changed) {
	const label = (/** @type {number} */ n) => labels[n - 1] || words.column(number(n));
	const selects = !labels.length ? [] : Object.entries(words.fields).map(([field, name]) => {
		const detected = columns.filter(column => (shownAs[column.field] ?? column.field) === field).map(column => label(column.number));
		const select = make("select", { id: `column-${field}` },
			make("option", { value: automatic }, field in overrides.columns ? words.automatic : detected.length ? words.detected(detected.join(", ")) : words.notDetected),
			make("option", { value: "" }, words.ignore), ...labels.map((_, i) => make("option", { value: String(i + 1) }, label(i + 1))));
		select.value = overrides.columns[field] ?? automatic;
		select.addEventListener("change", () => {
			const chosen = { ...overrides.columns, [field]: select.value };
			if (select.value === automatic) delete chosen[field];
			changed({ ...overrides, columns: chosen });
		});
		return make("label", {}, name, select);
	});
	const sheetName = make("input", { id: "sheet", value: overrides.sheet || sheet, onchange: () => changed({ sheet: sheetName.value.trim(), columns: {} }) });
	return make("div", { className: "choices" }, sheetName.value !== "" && make("label", {}, words.sheet, sheetName), ...selects);
}

/** @param {string} id @param {string} caption @param {string[]} headers @param {string[][]} rows */
function table(id, caption, headers, rows) {
	if (!rows.length) return false;
	const body = make("tbody");
	for (const cells of rows) body.append(make("tr", {}, ...cells.map(cell => make("td", {}, make("bdi", {}, cell)))));
	return make("div", {}, make("h4", {}, caption), make("div", { id, className: "scroll", tabIndex: 0, role: "group", ariaLabel: caption },
		make("table", {}, make("thead", {}, make("tr", {}, ...headers.map(header => make("th", {}, header)))), body)));
}

/** @param {import("../invitations.js").Ticket} ticket */
const details = ({ line, attendee: { name = "", email = "", organisation = "", ticket = "" } }) => [String(line), name, email, organisation, ticket];

/** The counts, the first newcomers and every skipped row. @param {List} list @param {Awaited<ReturnType<import("../invitations.js").Gateway["compare"]>>} found */
export function comparison({ skipped = [], warnings = [] }, { newcomers, invited, removed, stillValid }) {
	const left = [...skipped, ...removed.map(({ line }) => ({ line, reason: words.removed }))].sort((a, b) => a.line - b.line);
	const tile = (/** @type {string} */ name, /** @type {unknown[]} */ rows) => make("div", {}, make("dt", {}, name), make("dd", {}, make("strong", {}, number(rows.length))));
	const { name, email, organisation, ticket } = words.fields, headers = [words.line, name, email, organisation, ticket];
	return make("div", {}, make("dl", { className: "tiles" }, tile(words.newcomers, newcomers), tile(words.invited, invited), tile(words.skipped, left)),
		...warnings.map(warning => make("p", { className: "notice", lang: "en" }, warning)),
		invited.length > 0 && make("p", {}, words.keepTheirLinks),
		table("newcomers", words.sample, headers, newcomers.slice(0, sampleSize).map(details)),
		table("skipped", words.skipped, [words.line, words.reason], left.map(({ line, reason }) => [String(line), reason])),
		table("still-valid", words.stillValid, headers, stillValid.map(details)));
}
