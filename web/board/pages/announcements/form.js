/** The form that posts an announcement. */

import { Refused } from "../../../lib/api.js";
import { toHex } from "../../../lib/bytes.js";
import { Action, form, submitButton } from "../../../lib/ui/action.js";
import { confirmDanger } from "../../../lib/ui/dialog.js";
import { focus, h } from "../../../lib/ui/draw.js";
import { bind } from "../../../lib/ui/edits.js";
import words from "../../../words/board/announcements.js";
import common from "../../../words/board/console.js";
import { formatTime, instantOf, localInput } from "../../dates.js";
import { drawError } from "../../errors.js";
import { loadDraft, saveDraft } from "../../drafts.js";
import { field, FieldErrors, fieldErrors, revealInvalid } from "../../field.js";
import { actions, announce } from "../../parts.js";

/** @typedef {{ text: string, later: boolean, time: string, onWall: boolean }} Values */
/** @typedef {{ id: string, values: Values }} Draft The id changes with each edit, so pressing again after a lost response posts nothing twice. */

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
	const { field: name, problem, limit } = error.metadata;
	const text = words.problems[/** @type {"too_long" | "empty"} */ (problem)];
	if (!text) return error;
	return new FieldErrors({ [name === "due_ms" ? "time" : "text"]: typeof text === "string" ? text : text({ limit }) });
}

/** @param {import("../../router.js").Board} board */
export function announcementForm({ api, store, operator: { games } }) {
	const posting = new Action();
	/** @type {Draft} */
	let draft = loadDraft(games, draftName) ?? { id: newID(), values: empty };
	/** @type {Record<string, string>} */
	let errors = {};

	const focusText = () => focus("#announcements textarea");

	/** @param {Partial<Values>} edits */
	function change(edits) {
		draft = { id: newID(), values: { ...draft.values, ...edits } };
		for (const name of Object.keys(edits)) delete errors[name];
		saveDraft(games, draftName, draft.values.text ? draft : undefined);
	}

	/** @param {Draft} sent */
	async function post({ id, values: { text, later, time, onWall } }) {
		const dueMs = later ? await instantOf(time) : 0;
		if (Number.isNaN(dueMs)) throw new FieldErrors({ time: words.noTime });
		const { announcement } = await api.call("OrganiserService/PostAnnouncement", { id, text, dueMs: String(dueMs), onWall });
		if (draft.id === id) change(empty); // otherwise the organiser is already writing the next one
		if (announcement) announce(announcement.pending ? words.scheduled({ time: formatTime(announcement.dueMs, "medium") }) : words.posted);
	}

	async function submit() {
		const sent = draft;
		errors = {};
		try {
			await store.resource(source).save(() => post(sent));
		} catch (error) {
			errors = fieldErrors(translated(error));
			if (!revealInvalid("announcements")) throw translated(error);
		}
	}

	/** @param {keyof Values} name @param {Partial<import("../../field.js").Options>} options */
	const drawField = (name, options) =>
		field({ label: words[name], error: errors[name], ...bind(draft.values[name], value => change({ [name]: value })), ...options });

	function draw() {
		const { text, later } = draft.values;
		const length = Array.from(text.trim()).length;
		const counter = h("span", { className: length > maxLength ? "danger" : "" }, words.length({ length, max: maxLength }));
		return form({ className: "editor", noValidate: true, action: posting, run: submit },
			drawField("text", { name: "text", rows: 3, dir: "auto", hint: counter }),
			drawField("onWall", { name: "wall" }),
			drawField("later", { name: "later" }),
			drawField("time", { name: "time", type: "datetime-local", hidden: !later }),
			h("p", { className: "error", role: "alert" }, drawError(posting.error)),
			actions(submitButton(later ? words.schedule : words.post, { action: posting })));
	}

	return {
		draw,
		focus: focusText,
		text: () => draft.values.text,
		/** Asks before a text replaces another one. @param {string} text */
		async confirmReplace(text) {
			const typed = draft.values.text;
			if (!typed.trim() || typed === text) return true;
			return confirmDanger({ title: words.replaceAsk, confirm: words.replace, cancel: common.cancel });
		},
		/** Replaces the text only. @param {string} text */
		setText: text => change({ text }),
		/** Fills in the form to post an announcement again. @param {import("../../../lib/messages.js").Announcement} announcement */
		edit({ text, onWall, pending, dueMs }) {
			change({ text, onWall, later: pending, time: pending ? localInput(dueMs) : "" });
			focusText();
		},
	};
}
