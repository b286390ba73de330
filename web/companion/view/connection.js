/** The notices about the connection to the gateway. */

import { streams } from "../../lib/api.js";
import { h, mount, redraw } from "../../lib/ui/draw.js";
import words from "../../words/companion.js";
import { clearProblem, find } from "./screen.js";

/**
 * Shows a notice while the gateway is unreachable, or while calls succeed but the stream does not.
 * @param {import("../../lib/app.js").App} app @param {AbortSignal} signal
 */
export function reportConnection(app, signal) {
	let interrupted = false;

	function drawNotice() {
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
