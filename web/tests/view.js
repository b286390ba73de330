/** Steps for testing a view against a scripted API. TestScripts sends real mouse and key events, and fails if a press is lost. */

import { askDriver } from "./harness.js";

/** A target is a CSS selector, or a function that returns the element once it exists. */
function aimAt(target) {
	globalThis.findTarget = typeof target === "string" ? () => document.querySelector(target) : target;
}

/** Waits until the target is ready, and clicks it. */
export function click(target) {
	aimAt(target);
	return askDriver({ action: "click" });
}

/** Clicks the target even if it is busy or settling, and checks nothing. */
export function clickNow(target) {
	aimAt(target);
	return askDriver({ action: "clickNow" });
}

/** Replaces the value of a field, which keeps the focus. */
export function fill(target, text) {
	aimAt(target);
	return askDriver({ action: "fill", text });
}

/** Presses keys. Enter is "\r", and Tab is "\t". */
export const keys = text => askDriver({ action: "keys", text });

/**
 * Answers the further calls of a unary method. The handler gets the request, and returns the response or a promise of it.
 * To refuse the call, it throws a Connect error such as { code: "not_found" }.
 */
export function respond(method, handler) {
	const { fetch } = globalThis;
	const headers = { "Cross-Origin-Resource-Policy": "same-origin" }; // api.js recognises a gateway by this header
	globalThis.fetch = async (url, options) => {
		if (!String(url).endsWith(`/${method}`)) return fetch(url, options);
		try {
			return Response.json(await handler(JSON.parse(options.body)), { headers });
		} catch (error) {
			if (error instanceof Error) throw error;
			return Response.json(error, { status: 400, headers });
		}
	};
}
