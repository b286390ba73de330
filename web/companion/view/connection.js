/** The notices about the connection to the gateway. */

import { redirected, streams } from "../../lib/api.js";
import { followRedirect, takeArrival } from "../../lib/moved.js";
import { button } from "../../lib/ui/action.js";
import { h, mount, redraw } from "../../lib/ui/draw.js";
import words from "../../words/companion.js";
import movedWords from "../../words/moved.js";
import { clearProblem, find } from "./screen.js";

/** Whether the person came from the event's old address, and has yet to sign in here. */
let arrived = false;

/** Offers to follow a redirect. At the new address, it says how to get the account back. */
export function reportMove() {
	arrived = takeArrival();
	streams.addEventListener("redirect", redraw);
	mount(find("#moved"), () => {
		if (redirected) return [h("p", {}, movedWords.redirected), button(movedWords.follow, { className: "act", run: followRedirect })];
		return arrived && h("p", {}, movedWords.arrived({ host: location.host }));
	});
}

/**
 * Shows a notice while the gateway is unreachable, or while calls succeed but the stream does not.
 * @param {import("../../lib/app.js").App} app @param {AbortSignal} signal
 */
export function reportConnection(app, signal) {
	let interrupted = false;
	arrived = false;

	function drawNotice() {
		if (redirected) return undefined; // reportMove has a notice, and nothing may sync later
		if (app.online) return interrupted && !signal.aborted && words.interrupted;
		return app.wearer ? words.offline : words.needsConnection;
	}

	/** @param {Event} event */
	function followStream({ type }) {
		interrupted = type === "interrupted";
		redraw();
	}

	for (const type of ["offline", "online"]) app.addEventListener(type, redraw);
	for (const type of ["interrupted", "flowing"]) streams.addEventListener(type, followStream, { signal });
	app.addEventListener("online", clearProblem);
	signal.addEventListener("abort", redraw);
	mount(find("#offline"), drawNotice);
}

/** A status line for a screen that waits for a call. Pass `failed` to persist. */
export function retryStatus() {
	let hasFailed = false;
	return {
		draw: () => h("p", { role: "status" }, hasFailed && words.needsConnection),
		failed() {
			hasFailed = true;
			redraw();
		},
	};
}
