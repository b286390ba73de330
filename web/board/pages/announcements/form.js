/** The form that posts an announcement. */

import { Refused } from "../../../lib/api.js";
import { toHex } from "../../../lib/bytes.js";
import { make } from "../../../lib/dom.js";
import words from "../../../words/board/announcements.js";
import { formatTime, instantOf, localInput } from "../../dates.js";
import { errorNodes } from "../../errors.js";
import { loadDraft, saveDraft } from "../../drafts.js";
import { field, FieldErrors, showFieldErrors } from "../../field.js";
import { actions, announce } from "../../parts.js";

/** @typedef {{ text: string, later: boolean, time: string, onWall: boolean }} Values */

export const source = "OrganiserService/ListAnnouncements";
const maxLength = 280;
/** The text may name people, so the draft lasts only as long as the tab, like a guest's details. */
const draftName = "guest announcement";
/** @type {Values} */
const empty = { text: "", later: false, time: "", onWall: false };

const newID = () => toHex(crypto.getRandomValues(new Uint8Array(16)));

/** Returns the gateway's refusal of a value in the board's language, and any other error as it is. @param {unknown} error */
function translated(error) {
	if (!(error instanceof Refused)) return error;
	if (error.reason === "CLOSED") return new Error(words.finished);
	const { field: name, problem, limit } = error.metadata, text = words.problems[/** @type {"too_long" | "empty"} */ (problem)];
	return text ? new FieldErrors({ [name === "due_ms" ? "time" : "text"]: typeof text === "string" ? text : text({ limit }) }) : error;
}

/** @param {import("../../router.js").Board} board */
export function announcementForm({ api, store, operator: { games } }) {
	const fields = {
		text: field(words.text, make("textarea", { name: "text", rows: 3, dir: "auto" }), " "),
		onWall: field(words.onWall, make("input", { name: "wall", type: "checkbox" })),
		later: field(words.later, make("input", { name: "later", type: "checkbox" })),
		time: field(words.time, make("input", { name: "time", type: "datetime-local" })),
	};
	const entries = Object.entries(fields), values = () => /** @type {Values} */ (Object.fromEntries(entries.map(([name, one]) => [name, one.get()])));
	const counter = /** @type {HTMLElement} */ (fields.text.element.querySelector("small"));
	const failure = make("p", { className: "error", role: "alert" }), submit = make("button", { className: "act" });
	const element = make("form", { className: "editor", noValidate: true }, ...entries.map(([, one]) => one.element), failure, actions(submit));
	/** It changes with each edit, so pressing the button again after a lost response posts nothing twice. */
	let id = "";

	/** @param {string} nextID */
	function update(nextID) {
		const now = values(), length = Array.from(now.text.trim()).length;
		id = nextID;
		counter.textContent = words.length({ length, max: maxLength });
		counter.className = length > maxLength ? "danger" : "";
		fields.time.element.hidden = !now.later;
		submit.textContent = now.later ? words.schedule : words.post;
		saveDraft(games, draftName, now.text ? { id, values: now } : undefined);
	}

	/** @param {Values} shown @param {string} [draftID] */
	function show(shown, draftID = newID()) {
		for (const [name, value] of Object.entries(shown)) fields[/** @type {keyof Values} */ (name)].set(value);
		showFieldErrors(fields, undefined);
		update(draftID);
	}

	async function post() {
		const { text, later, time, onWall } = values(), sent = id, dueMs = later ? await instantOf(time) : 0;
		if (Number.isNaN(dueMs)) throw new FieldErrors({ time: words.noTime });
		const { announcement } = await api.call("OrganiserService/PostAnnouncement", { id: sent, text, dueMs: String(dueMs), onWall }, AbortSignal.timeout(15_000));
		if (id === sent) show(empty); // otherwise the organiser is already writing the next one
		if (announcement) announce(announcement.pending ? words.scheduled({ time: formatTime(announcement.dueMs, "medium") }) : words.posted);
		await store.refresh([source]);
	}

	element.addEventListener("input", () => update(newID()));
	element.addEventListener("submit", async event => {
		event.preventDefault();
		if (submit.ariaDisabled === "true") return;
		[submit.ariaDisabled, failure.textContent] = ["true", ""];
		showFieldErrors(fields, undefined);
		await post().catch(caught => {
			const error = caught?.name === "TimeoutError" ? new Refused({ code: "deadline_exceeded" }) : translated(caught);
			if (!showFieldErrors(fields, error)) failure.replaceChildren(...errorNodes(error));
		});
		submit.ariaDisabled = "false";
	});
	const draft = loadDraft(games, draftName);
	show(draft?.values ?? empty, draft?.id);

	return {
		element,
		text: () => values().text,
		/** Replaces the text only. @param {string} text */
		setText: text => show({ ...values(), text }),
		focus: fields.text.focus,
		/** Fills in the form to post an announcement again. @param {import("../../../lib/messages.js").Announcement} announcement */
		edit({ text, onWall, pending, dueMs }) {
			show({ text, onWall, later: pending, time: pending ? localInput(dueMs) : "" });
			fields.text.focus();
		},
	};
}
