/** Reporting a person to the help desk: the buttons, the form, and the reports that are not sent yet. */

import { ask, showDialog } from "../../lib/ui/dialog.js";
import { h } from "../../lib/ui/draw.js";
import { Edits } from "../../lib/ui/edits.js";
import words from "../../words/complaint.js";
import { box } from "./form.js";
import { labelOf, portrait } from "./likeness.js";
import { actionButton, toast } from "./screen.js";

/**
 * @import { Complaint, Subject } from "../model/complaints.js"
 * @import { Visit } from "../model/visit.js"
 * @import { Likeness } from "./likeness.js"
 */
/**
 * @typedef {object} ReportOptions
 * @property {() => unknown} [blocked] is called if the wearer has also chosen to block the person
 * @property {Likeness} [likeness] identifies a person whose card the wearer no longer sees
 */

export const reportLabel = words.report;

const emptyForm = { kind: "", comment: "", block: false };

/** @param {Complaint | undefined} unsent */
function stateOf(unsent) {
	if (!unsent) return "sent";
	if (unsent.filed) return unsent.refused ? "blockRefused" : "blockWaiting";
	return unsent.refused ? "refused" : "waiting";
}

/** What has become of a complaint. @param {Complaint | undefined} unsent */
function outcome(unsent) {
	const [title, text] = words.outcomes[stateOf(unsent)];
	return { title, text };
}

/** The card as the help desk will get it. @param {Subject["card"]} card */
function sharedCard({ name, organisation, note, handles = [] }) {
	const lines = [organisation, note, ...handles.map(({ label, text }) => label ? `${label}: ${text}` : text)];
	return [
		h("strong", {}, h("bdi", {}, name || words.unnamed)),
		lines.map(line => line && h("small", { dir: "auto" }, line)),
	];
}

/** Shows what has become of a complaint, and follows it while the dialog is open. @param {() => Complaint | undefined} unsent */
const showOutcome = unsent => showDialog(close => {
	const { title, text } = outcome(unsent());
	return h("dialog", { "aria-labelledby": "outcome" },
		h("form", { method: "dialog" },
			h("h2", { id: "outcome" }, title),
			h("p", { role: "status" }, text),
			h("menu", {}, h("button", { type: "button", onclick: () => close() }, words.close))));
});

/** Resolves with the form's values, unless it is cancelled. @param {Visit} visit @param {Subject} subject @param {Likeness} [likeness] */
async function askForDetails({ store }, subject, likeness) {
	/** @type {Edits<typeof emptyForm>} */
	const edits = new Edits();
	const blockable = !store.state.account?.blocked.some(({ wearer }) => wearer === subject.wearer);
	const content = () => h("div", { className: "complaint" },
		h("div", { className: "preview" }, likeness ? portrait(likeness) : sharedCard(subject.card)),
		h("label", {}, words.kind,
			h("select", { required: true, ...edits.bind("kind", emptyForm) },
				h("option", { value: "" }),
				Object.entries(words.kinds).map(([value, text]) => h("option", { value }, text)))),
		h("label", {}, words.comment, h("textarea", { rows: 3, maxLength: 500, dir: "auto", ...edits.bind("comment", emptyForm) })),
		blockable && box(words.blockToo, edits.bind("block", emptyForm)),
		h("small", {}, words.urgent));
	const hasCard = Object.values(subject.card).some(part => part?.length);
	const lines = [hasCard ? words.shares : words.sharesUnseen];
	const answer = await ask({ title: words.title, lines, content, answers: { send: words.send }, cancel: words.cancel });
	return answer ? edits.over(emptyForm) : undefined;
}

/** Shows the form, and files the complaint. @param {Visit} visit @param {Subject} subject @param {ReportOptions} [options] */
export async function report(visit, subject, { blocked, likeness } = {}) {
	const details = await askForDetails(visit, subject, likeness);
	if (!details) return;
	const kind = /** @type {Complaint["kind"]} */ (details.kind);
	const filing = visit.complaints.file({ ...subject, label: likeness && labelOf(likeness), ...details, kind });
	if (details.block) await blocked?.();
	await showOutcome(await filing);
}

/** @param {Visit} visit @param {Subject} subject @param {ReportOptions} [options] */
export const reportButton = (visit, subject, options) =>
	actionButton(words.report, { className: "danger report", run: () => report(visit, subject, options) });

/** A button with only an icon, for a row of a table. @param {Visit} visit @param {Subject} subject @param {string} name */
export const flagButton = (visit, subject, name) =>
	actionButton("", { className: "flag", title: words.report, ariaLabel: `${words.report}: ${name}`, run: () => report(visit, subject) });

/** @param {Visit} visit @param {Complaint} complaint */
function unsentRow({ complaints }, complaint) {
	const name = complaint.card.name || complaint.label || words.unnamed;
	return h("li", { key: complaint.id },
		h("span", {},
			h("strong", {}, h("bdi", {}, name)),
			h("br"),
			h("small", {}, outcome(complaint).text),
			stateOf(complaint) === "refused" && h("p", { className: "note" }, complaint.comment)),
		actionButton(words.discard, {
			ariaLabel: `${words.discard}: ${name}`,
			subject: `${complaint.id} ${stateOf(complaint)}`,
			run: () => complaints.discard(complaint),
		}));
}

/** Lists the complaints that wait or were refused. It is not on the home screen, which other people see. @param {Visit} visit */
export function unsentComplaints(visit) {
	const { unsent } = visit.complaints;
	return h("section", { className: "unsent", hidden: !unsent.length },
		h("h2", {}, words.unsent),
		h("ul", { className: "rows" }, unsent.map(complaint => unsentRow(visit, complaint))));
}

/** Returns a function to call after each update, which announces a refusal once per page. @param {Visit} visit */
export function complaintNews({ complaints }) {
	const announced = new Set();
	return () => {
		for (const complaint of complaints.unsent) {
			if (!complaint.refused || announced.has(complaint.id)) continue;
			announced.add(complaint.id);
			toast("#me", outcome(complaint).title);
		}
	};
}
