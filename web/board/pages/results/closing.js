/** The card that closes the event. */

import { Refused } from "../../../lib/api.js";
import { button, confirmDanger, fill, make } from "../../../lib/dom.js";
import consoleWords from "../../../words/board/console.js";
import resultsWords from "../../../words/board/results.js";
import { formatTime } from "../../dates.js";
import { actions, announce, card, linkButton, more, pageURL } from "../../parts.js";
import { focusCard } from "./focus.js";
import { isJoinable, uploadsEnd } from "./stage.js";

const words = resultsWords.closing, { cancel } = consoleWords;
const source = "ResultService/GetLifecycle", mail = "AttendeeMailService/GetAttendeeMail";

/** @param {import("../../../lib/messages.js").AttendeeMail} [state] */
const contactsMail = state => state?.contactsChosen ? [words.mails({ n: state.contactsChosen })] : [];

/** Sets the closing time to now, unless someone changes the rules while the operator decides. @param {import("../../client.js").API} api */
async function close(api) {
	const seen = await api.call("OperatorService/GetRules"), grace = Number(seen.rules?.uploadGraceMs);
	const effect = Number(seen.rules?.opensMs) >= Number(seen.timeMs) ? words.unopened : grace ? words.uploads({ time: formatTime(Number(seen.timeMs) + grace, "long") }) : words.noUploads;
	if (!await confirmDanger(words.confirm, [...contactsMail(await api.call(mail)), words.stops, effect, words.keeps], words.yes, cancel)) return;
	const { rules, timeMs } = await api.call("OperatorService/GetRules"), now = Number(timeMs);
	if (!Number(rules?.closesMs) || Number(rules?.closesMs) > now) {
		// An event must open before it closes. Without a grace period, that moment accepts no taps.
		const unopened = Number(rules?.opensMs) >= now && { opensMs: String(now - 1), uploadGraceMs: "0" };
		await api.call("OperatorService/AdoptRules", { rules: { ...rules, ...unopened, closesMs: timeMs }, after: seen.seq }).catch(error => {
			throw error instanceof Refused && error.reason === "STALE" ? new Error(words.stale) : error;
		});
	}
	announce(words.done);
}

/** @param {import("../../../lib/messages.js").Lifecycle} life @param {string[]} mails */
function describe(life, mails) {
	const { stage, closesMs } = life;
	if (isJoinable(life)) return [Number(closesMs) ? words.scheduled({ time: formatTime(closesMs, "long") }) : words.unscheduled, ...mails];
	return [words.closedAt({ time: formatTime(closesMs, "long") }), stage === "STAGE_UPLOADING" ? words.uploads({ time: formatTime(uploadsEnd(life), "long") }) : words.final];
}

/** @param {import("../../router.js").Board} board */
export function closingCard({ api, store, may }) {
	const remind = actions(linkButton(words.remind, pageURL("announcements", { ready: "contacts" }))), about = more(words.more, make("p", {}, words.stops), make("p", {}, words.keeps));
	const text = make("div", { className: "stack" });
	const controls = actions(button(words.action, async () => {
		await close(api);
		await store.refresh([source]);
		if (controls.hidden) focusCard(element);
	}));
	const element = Object.assign(card(words.title, text, controls, remind, about), { id: "close" });
	controls.hidden = remind.hidden = true;
	return {
		element,
		render() {
			const life = store.get(source);
			if (!life) return;
			const lines = describe(life, contactsMail(store.get(mail))), finished = Number(life.finishedMs) > 0;
			fill(text, lines, () => lines.map(line => make("p", {}, line)));
			[controls.hidden, remind.hidden, about.hidden] = [!isJoinable(life), isJoinable(life) || finished || !may("organiser"), finished];
		},
	};
}
