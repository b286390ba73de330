/**
 * Handles redirected calls. The Content Security Policy hides a redirect's target, which may be the event's new address or a captive
 * portal. So the old address only offers to follow it, and the page at the new address says that the event has moved.
 */

/** Names the host that a page was opened from. worker.js leaves such a request to the network. */
const parameter = "movedFrom";

/** Loads this page from the network, so that the browser follows the redirect. The old address keeps its storage and offline copy. */
export function followRedirect() {
	const url = new URL(location.href);
	url.searchParams.set(parameter, location.host);
	location.assign(url);
}

/** Reports whether followRedirect led here from another address. It removes the parameter, so that the page can reload offline. */
export function takeArrival() {
	const url = new URL(location.href);
	const from = url.searchParams.get(parameter);
	if (from === null) return false;
	url.searchParams.delete(parameter);
	history.replaceState(history.state, "", url);
	return from !== location.host;
}

/** Whether this address redirects to another origin over HTTPS, which a captive portal cannot do. */
export async function hasMoved() {
	const probe = (/** @type {RequestRedirect} */ redirect) =>
		fetch(location.pathname, { method: "HEAD", redirect, cache: "no-store", signal: AbortSignal.timeout(10_000) }).catch(() => undefined);
	// The policy lets the first request reach a maintenance page at this address, but no other origin.
	return location.protocol === "https:" && !await probe("follow") && (await probe("manual"))?.type === "opaqueredirect";
}
