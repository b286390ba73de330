/** The card that offers the ready message after closing: "Save your contacts by DATE". */

import { button } from "../../../lib/ui/action.js";
import { h, withProps } from "../../../lib/ui/draw.js";
import { bind } from "../../../lib/ui/edits.js";
import { lang, languageNames } from "../../../lib/words.js";
import texts from "../../../words/all/announcements.js";
import words from "../../../words/board/announcements.js";
import { formatDay, formatDayIn } from "../../dates.js";
import { field } from "../../field.js";
import { actions, card } from "../../parts.js";
import { clockJumped } from "../overview/clock.js";

const dayMs = 86_400_000;

/** @param {import("../../store.js").Store} store @param {ReturnType<typeof import("./form.js").announcementForm>} form */
export function readyMessage(store, form) {
	let language = lang;
	/** The text that was last put into the form. A change of language replaces it unless it was edited. */
	let used = "";

	/** A time on the last whole day before the advised finish, or 0 unless the event is closed. */
	function lastDay() {
		if (clockJumped(store)) return 0;
		const lifecycle = store.get("OverviewService/GetOverview")?.lifecycle;
		if (lifecycle?.stage !== "STAGE_UPLOADING" && lifecycle?.stage !== "STAGE_CLOSED") return 0;
		return Math.max(store.now(), Number(lifecycle.finishAdvisedMs) - dayMs);
	}

	const text = () => texts[language].saveContacts({ date: formatDayIn(lastDay(), language) });

	function insert() {
		used = text();
		form.setText(used);
	}

	async function use() {
		if (!lastDay() || !await form.confirmReplace(text())) return;
		insert();
		form.focus();
	}

	/** @param {string} tag */
	function setLanguage(tag) {
		language = tag;
		if (used && form.text() === used) insert();
	}

	const drawCard = () => card(words.readyTitle,
		h("p", {}, words.readyMeans({ day: formatDay(lastDay()) })),
		actions(
			field({ label: words.language, options: languageNames, ...bind(language, setLanguage) }),
			button(words.useReady, { subject: "ready message", run: use })));

	return { use, draw: () => lastDay() > 0 && withProps(drawCard(), { id: "ready-message" }) };
}
