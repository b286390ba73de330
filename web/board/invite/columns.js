/** Shows which columns of an attendee list are read, and lets the operator choose others. */

import { make } from "../../lib/dom.js";
import { inLanguage, lang } from "../../lib/words.js";
import * as languages from "../../words/invite.js";

/**
 * @typedef {import("../invitations.js").List} List
 * @typedef {import("../invitations.js").Overrides} Overrides
 */

const words = inLanguage(languages);
const number = (/** @type {number} */ n) => n.toLocaleString(lang);
const automatic = "auto";
/** Fields that are only detected, and the field whose override replaces each. @type {Record<string, string>} */
const shownAs = { position: "id", booking: "ticket", approval: "status", cancelled: "status", validity: "status", refund: "status" };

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
	const skip = make("input", { id: "skip-statuses", value: overrides.skip ?? "", onchange: () => changed({ ...overrides, skip: skip.value }) });
	return make("div", { className: "choices" }, sheetName.value !== "" && make("label", {}, words.sheet, sheetName), ...selects,
		selects.length > 0 && make("label", {}, words.skipStatuses, skip));
}
