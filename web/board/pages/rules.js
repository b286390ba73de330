/** Dates and awards: the rules of the event as a form, beside a preview of an attendee's phone. */

import { refreshBrand } from "../../lib/brand.js";
import { make } from "../../lib/dom.js";
import consoleWords from "../../words/board/console.js";
import words from "../../words/board/rules.js";
import { editor } from "../editor.js";
import { announce, callout, pageHeader } from "../parts.js";
import { phonePreview } from "../preview.js";
import { previewDraft, rulesForm } from "./rules/form.js";
import { confirmChange, mailWarning, reviewOf, staffWarning } from "./rules/review.js";
import { setupCard } from "./rules/setup.js";

/** @param {import("../router.js").Board} board @returns {import("../router.js").Page} */
export function page(board) {
	const { api, store, may } = board, preview = phonePreview(board), { fields, layout, checkComplete, explain, adapt } = rulesForm(board);
	const rules = editor(board, {
		name: "rules", fields, layout, saveLabel: words.review,
		read() {
			const { form, version = "" } = store.get("RulesService/GetRulesForm") ?? {};
			// The editor compares JSON, so the keys must be in the order of the list's own values.
			return form && { version, values: { ...form, collectibles: form.collectibles.map(({ id, name, japanese, french }) => ({ id, name, japanese, french })) } };
		},
		changed: form => {
			adapt();
			preview.show(previewDraft(/** @type {import("./rules/form.js").RulesForm} */ (form)));
		},
		async save(form, version, askOnce) {
			checkComplete();
			if (!rules.isEdited()) {
				announce(words.nothingChanged);
				return false;
			}
			/** @param {boolean} dryRun */
			async function change(dryRun) {
				const result = await api.call("RulesService/ChangeRules", { form, version, dryRun });
				if (result.problems.length) throw explain(result.problems);
				return result;
			}
			const plan = await change(true);
			if (!plan.differences.length) return true; // only the spelling of a value differs
			// The editor's note about another organiser's changes may be out of view.
			const conflict = /** @type {HTMLElement | undefined} */ (rules.element.querySelector(".callout")?.cloneNode(true));
			const review = [...conflict ? [conflict] : [], ...reviewOf(plan), ...await mailWarning(board, plan), ...staffWarning(board, plan)];
			if (!await askOnce([plan.differences, plan.consequences.map(({ code }) => code)], () => confirmChange(board, words.review, words.apply, review))) return false;
			await change(false);
			await refreshBrand();
			return true;
		},
	});
	const start = make("p", { className: "lead", hidden: true }, words.start);
	const content = make("div", { className: "stack" }, may("direct") ? start : callout("info", make("p", {}, words.mayNotApply)), rules.element, setupCard(board, rules.isEdited));
	return {
		element: make("div", { className: "rules-page" }, pageHeader(consoleWords.pages.rules), make("div", { className: "split" }, content, preview.element)),
		needs: ["RulesService/GetRulesForm"],
		render() {
			const form = store.get("RulesService/GetRulesForm")?.form;
			start.hidden = !form || !!(form.firstDay || form.lastDay);
			rules.render();
		},
	};
}
