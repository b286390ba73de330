/** The offer to undo the latest import. */

import { Refused } from "../../../lib/api.js";
import { button, confirmDanger, make } from "../../../lib/dom.js";
import guestWords from "../../../words/board/guests.js";
import { fromNow } from "../../dates.js";
import { actions, callout, linkButton, pageURL, progress } from "../../parts.js";
import { deletionWarnings, ifAny } from "./actions.js";
import { explain, isClosed } from "./status.js";

/** @import { UndoImportResponse } from "../../../lib/messages.js" */

const { undo: words, delete: deleteWords } = guestWords;

/** What an undo does, starting with the links that stop working. @param {UndoImportResponse} plan */
function describe({ deleted, mailed, restored, newLinks, joined, kept }) {
	const [links, erases] = deletionWarnings(mailed);
	return [
		...deleted ? [links] : [], ...ifAny(words.newLinks, newLinks), ...deleted ? [`${words.deleted({ n: deleted })} ${erases}`] : [],
		...ifAny(words.restored, restored), ...deleted || restored ? [] : [words.onlyList], ...ifAny(deleteWords.joined, joined), ...ifAny(words.kept, kept),
	];
}

/**
 * @param {import("../../router.js").Board} board
 * @param {HTMLElement} result shows the outcome, in place of the import's
 * @param {() => Promise<unknown>} reload reloads the guests
 */
export function undoBar({ api, store }, result, reload) {
	let undoing = false;
	const latest = () => store.get("GuestService/ListGuestLists")?.latestImport;
	const text = make("span"), start = button("", undo), offer = actions(text, start), working = progress();

	async function undo() {
		const { startedMs, list = "" } = latest() ?? {};
		try {
			const plan = await api.call("OrganiserService/UndoImport", { startedMs, dryRun: true });
			if (!await confirmDanger(words.title({ list }), describe(plan), words.yes, guestWords.goBack)) return;
			undoing = true;
			render();
			report(await api.call("OrganiserService/UndoImport", { startedMs }));
		} catch (error) {
			throw new Error(error instanceof Refused && error.reason === "STALE" ? words.stale : explain(error));
		} finally {
			await store.refresh(["GuestService/ListGuestLists"]);
			undoing = false;
			await reload();
		}
	}

	/** @param {UndoImportResponse} counts */
	function report({ deleted, newLinks, joined, kept }) {
		const lines = [words.done, ...ifAny(deleteWords.done, deleted), ...ifAny(deleteWords.joined, joined), ...ifAny(words.kept, kept), ...ifAny(words.toSend, newLinks)];
		const dismiss = button(guestWords.dismiss, () => result.replaceChildren(), { className: "plain" });
		result.replaceChildren(callout("info", make("p", {}, lines.join(" ")), actions(newLinks > 0 && linkButton(guestWords.nextMail, pageURL("mail"), true), dismiss)));
		dismiss.focus();
	}

	function render() {
		const one = latest(), running = undoing || !!one?.undoing;
		working.show(running ? words.running : "");
		if (one?.undoing && !undoing) result.replaceChildren(); // another organiser is undoing the import that it reports
		offer.hidden = !one || running || isClosed(store) || !!store.get("GuestService/ListGuestLists")?.importing;
		element.hidden = offer.hidden && !running;
		if (!one) return;
		const { list, partlyUndone } = one, now = store.now();
		text.textContent = partlyUndone ? words.interrupted({ list }) : words.latest({ list, when: fromNow(Math.min(Number(one.startedMs), now), now) });
		[text.className, start.className, start.textContent] = partlyUndone ? ["error", "act", words.finish] : ["quiet", "plain", words.button];
	}

	const element = make("div", { hidden: true }, offer, working.element);
	return { element, render };
}
