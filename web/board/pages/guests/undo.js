/** The latest import: its outcome, and the offer to undo it. */

import { Refused } from "../../../lib/api.js";
import { Action, button } from "../../../lib/ui/action.js";
import { confirmDanger } from "../../../lib/ui/dialog.js";
import { focusIfLost, h } from "../../../lib/ui/draw.js";
import guestWords from "../../../words/board/guests.js";
import { fromNow } from "../../dates.js";
import { actions, announce, callout, linkButton, pageURL, progress } from "../../parts.js";
import { ifAny, linkWarning } from "./actions.js";
import { explain, isClosed } from "./status.js";

/**
 * @import { ImportGuestsResponse, ListGuestListsResponse, UndoImportResponse } from "../../../lib/messages.js"
 * @typedef {NonNullable<ListGuestListsResponse["latestImport"]>} Import
 * @typedef {{ text: string, offerMail: boolean, listToPrint?: string }} Outcome of an import or an undo
 */

const { undo: words, delete: deleteWords } = guestWords;

/** What an undo does, starting with the links that stop working. @param {UndoImportResponse} plan */
const describePlan = ({ deleted, mailed, restored, newLinks, joined, kept }) => [
	...deleted ? [linkWarning(mailed)] : [],
	...ifAny(words.newLinks, newLinks),
	...deleted ? [`${words.deleted({ n: deleted })} ${deleteWords.erases}`] : [],
	...ifAny(words.restored, restored),
	...deleted || restored ? [] : [words.onlyList],
	...ifAny(deleteWords.joined, joined),
	...ifAny(words.kept, kept),
];

/** @param {UndoImportResponse} counts */
const describeUndone = ({ deleted, newLinks, joined, kept }) => [
	words.done,
	...ifAny(deleteWords.done, deleted),
	...ifAny(deleteWords.joined, joined),
	...ifAny(words.kept, kept),
	...ifAny(words.toSend, newLinks),
].join(" ");

/** @param {unknown} error @returns {never} */
function throwUndoError(error) {
	throw new Error(error instanceof Refused && error.reason === "STALE" ? words.stale : explain(error));
}

/** @param {import("../../router.js").Board} board @param {import("./list.js").Guests} guests */
export function undoBar({ api, store, operator }, guests) {
	const lists = store.resource("GuestService/ListGuestLists");
	const undoing = new Action();
	/** @type {Outcome | undefined} */
	let outcome;
	let sawImportRun = false;

	function dismiss() {
		outcome = undefined;
	}

	/** @param {Import} shown */
	async function confirmUndo({ startedMs, list }) {
		const plan = await api.call("OrganiserService/UndoImport", { startedMs, dryRun: true }).catch(throwUndoError);
		const question = { title: words.title({ list }), lines: describePlan(plan), confirm: words.yes, cancel: guestWords.goBack };
		if (await confirmDanger(question)) await undoing.run(() => undo(startedMs));
	}

	/** @param {string} startedMs */
	async function undo(startedMs) {
		const write = () => api.call("OrganiserService/UndoImport", { startedMs }).catch(throwUndoError);
		const counts = await guests.save(() => lists.save(write));
		outcome = { text: describeUndone(counts), offerMail: counts.newLinks > 0 };
		focusIfLost("#guests [role=status] .plain");
	}

	/** @param {Outcome} shown */
	const drawOutcome = ({ text, offerMail, listToPrint: list }) => callout("info", h("p", {}, text), actions(
		offerMail && linkButton(guestWords.nextMail, pageURL("mail"), true),
		list && linkButton(guestWords.nextPrint, pageURL("print", { selection: JSON.stringify({ list }) })),
		button(guestWords.dismiss, { className: "plain", run: dismiss })));

	/** @param {Import} shown */
	function drawOffer(shown) {
		const { list, partlyUndone, startedMs } = shown;
		const run = () => confirmUndo(shown);
		if (partlyUndone) return actions(h("span", { className: "error" }, words.interrupted({ list })), button(words.finish, { className: "act", run }));
		const now = store.now();
		const when = fromNow(Math.min(Number(startedMs), now), now);
		return actions(h("span", { className: "quiet" }, words.latest({ list, when })), button(words.button, { className: "plain", run }));
	}

	// The next steps after an import are outdated once the organiser has gone on to another page.
	addEventListener("hashchange", () => location.hash.startsWith(pageURL("guests")) || dismiss(), { signal: operator.ended });

	return {
		hasOutcome: () => !!outcome,

		/** @param {string} list @param {ImportGuestsResponse} response */
		showImported(list, { created }) {
			outcome = { text: guestWords.imported({ list, n: created }), offerMail: true, listToPrint: list };
		},

		update() {
			const { importing = false, latestImport } = lists.value ?? {};
			if (sawImportRun && !importing && !outcome) announce(guestWords.importEnded);
			sawImportRun = importing;
			if (latestImport?.undoing && !undoing.busy && !lists.outdated) dismiss(); // another organiser is undoing the import
		},

		draw() {
			const { importing, latestImport } = lists.value ?? {};
			const running = undoing.busy || latestImport?.undoing;
			const offer = latestImport && !running && !importing && !isClosed(store) && drawOffer(latestImport);
			return [
				h("div", { role: "status" }, outcome && drawOutcome(outcome)),
				h("div", { hidden: !offer && !running }, offer, progress(running ? words.running : "")),
			];
		},
	};
}
