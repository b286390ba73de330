/** The card that closes the event. */

import { Refused } from "../../../lib/api.js";
import { button } from "../../../lib/ui/action.js";
import { confirmDanger } from "../../../lib/ui/dialog.js";
import { focusIfLost, h, withProps } from "../../../lib/ui/draw.js";
import consoleWords from "../../../words/board/console.js";
import resultsWords from "../../../words/board/results.js";
import { formatTime } from "../../dates.js";
import { actions, announce, card, linkButton, more, pageURL } from "../../parts.js";
import { isJoinable, uploadsEnd } from "./stage.js";

/** @import { Message } from "../../../lib/api.js" */
/** @import { Board } from "../../router.js" */

const words = resultsWords.closing;
const source = "ResultService/GetLifecycle";
const mail = "AttendeeMailService/GetAttendeeMail";

/** @param {import("../../../lib/messages.js").AttendeeMail} [state] */
const contactsMail = state => state?.contactsChosen ? [words.mails({ n: state.contactsChosen })] : [];

/** What closing now means for taps that are not uploaded yet. @param {Message} response of GetRules */
function describeUploads({ rules, timeMs }) {
	const now = Number(timeMs);
	const grace = Number(rules?.uploadGraceMs);
	if (Number(rules?.opensMs) >= now) return words.unopened;
	return grace ? words.uploads({ time: formatTime(now + grace, "long") }) : words.noUploads;
}

/** Sets the closing time to now. @param {Board["api"]} api @param {string} after the version of the rules that the operator saw */
async function closeNow(api, after) {
	const { rules, timeMs } = await api.call("OperatorService/GetRules");
	const now = Number(timeMs);
	const closes = Number(rules?.closesMs);
	if (closes && closes <= now) return;
	// An event must open before it closes. Without a grace period, that moment accepts no taps.
	const unopened = Number(rules?.opensMs) >= now && { opensMs: String(now - 1), uploadGraceMs: "0" };
	await api.call("OperatorService/AdoptRules", { rules: { ...rules, ...unopened, closesMs: timeMs }, after }).catch(error => {
		throw error instanceof Refused && error.reason === "STALE" ? new Error(words.stale) : error;
	});
}

/** Closes the event, unless someone changes the rules while the operator decides. @param {Board} board */
async function close({ api, store }) {
	const seen = await api.call("OperatorService/GetRules");
	const lines = [...contactsMail(await api.call(mail)), words.stops, describeUploads(seen), words.keeps];
	if (!await confirmDanger({ title: words.confirm, lines, confirm: words.yes, cancel: consoleWords.cancel })) return;
	await store.resource(source).save(() => closeNow(api, seen.seq));
	announce(words.done);
	focusIfLost("#close");
}

/** @param {import("../../../lib/messages.js").Lifecycle} life @param {string[]} mails */
function describe(life, mails) {
	const time = formatTime(life.closesMs, "long");
	if (isJoinable(life)) return [Number(life.closesMs) ? words.scheduled({ time }) : words.unscheduled, ...mails];
	const uploads = life.stage === "STAGE_UPLOADING" ? words.uploads({ time: formatTime(uploadsEnd(life), "long") }) : words.final;
	return [words.closedAt({ time }), uploads];
}

/** @param {Board} board */
export function closingCard(board) {
	const { store, may } = board;
	const life = store.get(source);
	const lines = life ? describe(life, contactsMail(store.get(mail))) : [];
	const finished = Number(life?.finishedMs) > 0;
	const mayRemind = life && !isJoinable(life) && !finished && may("organiser");
	const content = [
		h("div", { className: "stack" }, lines.map(line => h("p", {}, line))),
		life && isJoinable(life) && actions(button(words.action, { run: () => close(board) })),
		mayRemind && actions(linkButton(words.remind, pageURL("announcements", { ready: "contacts" }))),
		!finished && more(words.more, h("p", {}, words.stops), h("p", {}, words.keeps)),
	];
	return withProps(card(words.title, content), { id: "close" });
}
