/** Dates and awards: the rules of the event as a form, beside a preview of an attendee's phone. */

import { refreshBrand } from "../../lib/brand.js";
import { h } from "../../lib/ui/draw.js";
import { bind } from "../../lib/ui/edits.js";
import consoleWords from "../../words/board/console.js";
import words from "../../words/board/rules.js";
import { Editor } from "../editor.js";
import { announce, callout, pageHeader } from "../parts.js";
import { phonePreview } from "../preview.js";
import { checkComplete, labels, previewDraft, rulesForm, source } from "./rules/form.js";
import { confirmChange, mailWarning, reviewOf, staffWarning } from "./rules/review.js";
import { scheduleReview } from "./rules/schedule.js";
import { setupCard } from "./rules/setup.js";

/** @import { RulesForm } from "./rules/form.js" */

/** @param {import("../router.js").Board} board @returns {import("../router.js").Page} */
export function page(board) {
	const { api, store, may } = board;
	const rules = store.resource(source);
	const preview = phonePreview(board);
	/** @type {Editor} */
	const editor = new Editor(board, {
		name: "rules",
		labels,
		source: rules,
		read,
		save: (values, version, askOnce) => save(/** @type {RulesForm} */ (values), version, askOnce),
		changed: values => preview.follow(previewDraft(/** @type {RulesForm} */ (values))),
	});
	const fields = rulesForm(board, editor);
	const setup = setupCard(board, () => editor.isEdited);
	/** The choice in the last review. A save that is repeated after STALE may not ask again. */
	let moveSchedule = true;

	function read() {
		const { form, version = "" } = rules.value ?? {};
		// The editor compares JSON, so the keys must be in the order of the list's own values.
		const collectibles = form?.collectibles.map(({ id, name, japanese, french }) => ({ id, name, japanese, french }));
		return form && { version, values: { ...form, collectibles } };
	}

	/** @param {{ form: RulesForm, version: string, dryRun?: boolean, keepSchedule?: boolean }} request */
	async function change(request) {
		const result = await api.call("RulesService/ChangeRules", request);
		const error = fields.explain(request.form, result.problems);
		if (result.problems.length) throw error;
		return result;
	}

	/** @param {RulesForm} form @param {string} version @param {import("../editor.js").AskOnce} askOnce */
	async function save(form, version, askOnce) {
		checkComplete();
		if (!editor.isEdited) {
			announce(words.nothingChanged);
			return false;
		}
		const plan = await change({ form, version, dryRun: true });
		if (!plan.differences.length) return true; // only the spelling of a value differs
		const kept = plan.schedule?.some(({ moves }) => moves) && await change({ form, version, dryRun: true, keepSchedule: true });
		// The editor's own note about another organiser's changes may be out of view.
		const effects = [editor.drawConflict(), reviewOf(plan), await mailWarning(board, plan), await staffWarning(board, plan)];
		function review() {
			if (!kept) return [effects, scheduleReview(plan.schedule ?? [])];
			return [effects, scheduleReview((moveSchedule ? plan : kept).schedule, bind(moveSchedule, checked => moveSchedule = checked))];
		}
		function confirm() {
			moveSchedule = true;
			return confirmChange(board, { title: words.review, apply: words.apply, review });
		}
		if (!await askOnce([plan.differences, plan.consequences.map(({ code }) => code), plan.schedule], confirm)) return false;
		// An older gateway refuses the field.
		await rules.save(() => change(moveSchedule ? { form, version } : { form, version, keepSchedule: true }));
		await refreshBrand();
		return true;
	}

	function drawLead() {
		if (!may("direct")) return callout("info", h("p", {}, words.mayNotApply));
		const form = rules.value?.form;
		return form && !form.firstDay && !form.lastDay && h("p", { className: "lead" }, words.start);
	}

	return {
		needs: [source],
		draw: () => h("div", { className: "rules-page" },
			pageHeader(consoleWords.pages.rules),
			h("div", { className: "split" },
				h("div", { className: "stack" }, drawLead(), editor.draw(fields.draw, { saveLabel: words.review }), setup.draw()),
				preview.draw(editor.loaded ? previewDraft(/** @type {RulesForm} */ (editor.values)) : {}))),
	};
}
