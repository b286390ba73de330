/** The warning about a server clock that has jumped, and its confirmation. */

import { button } from "../../../lib/ui/action.js";
import { ask } from "../../../lib/ui/dialog.js";
import consoleWords from "../../../words/board/console.js";
import overviewWords from "../../../words/board/overview.js";
import { formatTime } from "../../dates.js";

/** @import { Board } from "../../router.js" */

const words = overviewWords.clock;

/** If this device's clock differs from the server's by more, confirming needs a second press. */
const toleranceMs = 3_600_000;

/** @param {Board["store"]} store */
export const clockJumped = store => store.get("OverviewService/GetOverview")?.attention.some(({ code }) => code === "clock_jumped") ?? false;

/** @param {Board} board @param {number} aheadMs the time on screen minus this device's */
async function confirm({ api, store }, aheadMs) {
	if (Math.abs(aheadMs) > toleranceMs) {
		const times = words.times({ server: formatTime(Date.now() + aheadMs, "long"), device: formatTime(Date.now(), "long") });
		const question = { title: words.differs, lines: [times, words.risk], answers: { yes: words.anyway }, cancel: consoleWords.cancel, danger: true };
		if (!await ask(question)) return;
	}
	await api.call("OperatorService/CorrectTime", { timeMs: String(Date.now() + aheadMs) });
	await store.refresh();
}

/** @param {Board} board @returns {import("./attention.js").Problem} */
export function clockProblem(board) {
	const now = board.store.now(), aheadMs = now - Date.now();
	return {
		id: "clock_jumped",
		text: words.jumped,
		hint: words.shows({ time: formatTime(now, "long") }),
		control: board.may("direct") && button(words.confirm, { className: "act", subject: "clock", run: () => confirm(board, aheadMs) }),
	};
}
