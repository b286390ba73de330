/** Makes Back close a dialog. Each open dialog has one history entry, which is left again when the dialog closes in another way. */

import { watchDialogs } from "../lib/ui/dialog.js";

/** How long to wait for history.go, which does nothing if the browser has dropped the earlier entry. */
const returnTimeoutMs = 3_000;

/** The return to an earlier entry that the page has started. @type {{ done: PromiseWithResolvers<void>, timer: number } | undefined} */
let returning;

const openDialogs = () => /** @type {HTMLDialogElement[]} */ (Array.from(document.querySelectorAll("dialog[open]")));
/** The number of dialogs that the current entry stands for. @returns {number} */
const depth = () => history.state?.dialogs ?? 0;

/** Closes the dialogs above the given number, starting at the top. @param {number} count */
function closeAbove(count) {
	for (const dialog of openDialogs().slice(count).reverse()) dialog.close();
}

/** Adds or leaves entries until there is one for each open dialog. A navigation before it resolves could be undone. */
async function matchHistory() {
	while (returning) await returning.done.promise;
	const { length } = openDialogs();
	for (let dialogs = depth() + 1; dialogs <= length; dialogs++) history.pushState({ ...history.state, dialogs }, "");
	if (depth() <= length) return;
	returning = { done: Promise.withResolvers(), timer: setTimeout(() => {
		history.replaceState({ ...history.state, dialogs: length }, "");
		endReturn();
	}, returnTimeoutMs) };
	history.go(length - depth());
	await matchHistory();
}

function endReturn() {
	clearTimeout(returning?.timer);
	returning?.done.resolve();
	returning = undefined;
}

/** Closes every dialog and opens another screen, so that Back leads to the screen below the dialogs. @param {string} hash */
export async function goTo(hash) {
	closeAbove(0);
	await matchHistory();
	location.hash = hash;
}

export function closeDialogsOnBack() {
	watchDialogs(matchHistory);
	addEventListener("popstate", () => {
		if (returning) return endReturn();
		closeAbove(depth());
		void matchHistory(); // Forward may lead to the entry of a closed dialog
	});
	addEventListener("click", event => {
		const link = event.target instanceof Element && event.target.closest("a[href^='#']:not([download])");
		if (!(link instanceof HTMLAnchorElement) || !depth() || event.defaultPrevented) return;
		event.preventDefault();
		void goTo(link.hash);
	});
	void matchHistory(); // a reload keeps the entries, but not the dialogs
}
