/** The card that offers the ready message after closing: "Save your contacts by DATE". */

import { button, make } from "../../../lib/dom.js";
import { lang, languageNames } from "../../../lib/words.js";
import texts from "../../../words/all/announcements.js";
import words from "../../../words/board/announcements.js";
import { formatDay, formatDayIn } from "../../dates.js";
import { field, select } from "../../field.js";
import { actions, card } from "../../parts.js";

/** @param {ReturnType<typeof import("./form.js").announcementForm>} form */
export function readyMessage(form) {
	/** The last whole day before the advised finish, or 0 while the card is hidden. */
	let dayMs = 0;
	/** The text that was last put into the form. A change of language replaces it unless it was edited. */
	let used = "";
	const language = select(languageNames, { onchange: () => used && form.text() === used && insert() }), means = make("p");
	const element = card(words.readyTitle, means, actions(field(words.language, language).element, button(words.useReady, use)));
	[language.value, element.id, element.hidden] = [lang, "ready-message", true];

	function insert() {
		used = texts[language.value].saveContacts({ date: formatDayIn(dayMs, language.value) });
		form.setText(used);
	}

	function use() {
		if (!dayMs) return;
		insert();
		form.focus();
	}

	return {
		element, use,
		/** @param {import("../../../lib/messages.js").Lifecycle | undefined} lifecycle @param {number} now */
		render(lifecycle, now) {
			dayMs = lifecycle?.stage === "STAGE_UPLOADING" || lifecycle?.stage === "STAGE_CLOSED" ? Math.max(now, Number(lifecycle.finishAdvisedMs) - 86_400_000) : 0;
			element.hidden = !dayMs;
			means.textContent = words.readyMeans({ day: formatDay(dayMs) });
		},
	};
}
