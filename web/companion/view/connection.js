/** The notice about the connection to the gateway. */

import { streams } from "../../lib/api.js";
import words from "../../words/companion.js";
import { find, setText } from "./screen.js";

/** Shows a notice while the gateway is unreachable, or while calls succeed but the stream does not. @param {import("../../lib/app.js").App} app @param {AbortSignal} signal */
export function reportConnection(app, signal) {
	let interrupted = false;
	const update = () => setText(find("#offline"), !app.online ? app.wearer ? words.offline : words.needsConnection : interrupted ? words.interrupted : "");
	const set = (/** @type {boolean} */ now) => () => {
		interrupted = now;
		update();
	};
	for (const type of ["offline", "online"]) app.addEventListener(type, update);
	app.addEventListener("online", () => find("#problem").replaceChildren());
	streams.addEventListener("interrupted", set(true), { signal });
	streams.addEventListener("flowing", set(false), { signal });
	signal.addEventListener("abort", set(false));
}
