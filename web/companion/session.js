/** Decides which pin the page uses: joining, signing in, switching pins, and what follows when a session ends. */

import { Refused } from "../lib/api.js";
import { App, isLost, isRetired } from "../lib/app.js";
import { BluetoothPin } from "../lib/bluetooth.js";
import { refreshBrand } from "../lib/brand.js";
import { checkEvent, eventState } from "../lib/event.js";
import { SoftwarePin } from "../lib/pin.js";
import { h } from "../lib/ui/draw.js";
import words from "../words/companion.js";
import { loadViews } from "./loadviews.js";
import { clearHash, hasCode, holdOffer, holdSign, resumeOffer, signCode } from "./model/address.js";
import { reportConnection } from "./view/connection.js";
import { digitsScreen, openCode, pair, welcome } from "./view/join.js";
import { device, pinForm } from "./view/pins.js";
import { announce, describe, erasedFlag, problem, screen } from "./view/screen.js";
import { emailLinkButton } from "./view/signin.js";

/**
 * @import { Pin } from "../lib/pin.js"
 * @import { Visit } from "./model/visit.js"
 */

/** The reasons for which a pin cannot open an account. */
const unusable = ["CODE_SPENT", "INVITATION_CANCELLED", "TOO_MANY_PINS", "TOO_MANY_DEVICES", "RETIRED_PIN", "UNKNOWN_PIN"];

/** @type {Pin | undefined} */
export let pinInUse;

const storedPin = async () => await SoftwarePin.ofWindow() ?? await BluetoothPin.ofWindow();

/** Pairs a hardware pin with the wearer, and returns the pin to continue with. @param {Visit} visit @param {Pin} next @param {boolean} lost */
async function switchTo({ app, pin }, next, lost) {
	try {
		await pair(app, next);
		const phone = pin instanceof SoftwarePin && !lost ? pin : await pin.phonePin();
		if (phone) await next.setPhonePin(phone);
		await (await loadViews()).takeOver(next, phone === pin ? next : undefined); // it holds the scans while the phone pin has no session
		if (!lost) await app.end();
		if (phone !== pin) await pin.forget();
		return next;
	} catch (error) {
		problem(error);
		return pin;
	}
}

/** Returns the pin to continue with after the visit's pin was reported lost. @param {Visit} visit @returns {Promise<Pin>} */
async function replaceLost(visit) {
	const { pin, phone } = visit;
	if (phone && phone !== pin) {
		if (!await isRetired(phone)) {
			await phone.takeUp();
			return phone;
		}
		await phone.forget();
	}
	const { rights } = await loadViews();
	const next = await new Promise(resolve => screen(() => [
		h("h1", {}, words.lostNow),
		h("p", {}, words.lostNext),
		pinForm(resolve),
		emailLinkButton(resolve),
		rights(visit),
	]));
	return switchTo(visit, next, true);
}

/**
 * Shows a signed-in pin's account until the visit ends, and returns the pin to continue with.
 * @param {Pin} pin @param {App} app @returns {Promise<Pin>}
 */
async function showAccount(pin, app) {
	const views = await loadViews();
	await views.takeOver(pin, pin instanceof SoftwarePin ? pin : await pin.phonePin());
	const visit = await views.Visit.of(pin, app);
	const { signal } = visit;
	async function showViews() {
		await views.firstRun(visit);
		if (!signal.aborted) await resumeOffer();
		if (!signal.aborted) views.startRouter(visit);
	}
	try {
		const running = visit.run(problem);
		await Promise.race([running, showViews().then(() => running)]);
		return visit.next ? switchTo(visit, visit.next, false) : pin;
	} catch (error) {
		if (!isLost(error)) throw error;
		return replaceLost(visit);
	} finally {
		visit.end();
	}
}

/** Signs in, which does not wait for the download of the views, and then shows the account. @param {Pin} pin @returns {Promise<Pin>} */
async function openAccount(pin) {
	const app = await App.of(pin);
	const signedIn = !!app.wearer;
	const closed = new AbortController();
	try {
		reportConnection(app, closed.signal);
		if (!signedIn) screen(() => [h("h1", {}, words.signingIn), pin instanceof BluetoothPin && device(pin)]);
		await app.enter({ show: await digitsScreen(pin) });
		if (!signedIn) await pin.takeUp(); // a stored session proves nothing: an old tab's pin may have been retired
		if (hasCode()) clearHash();
		return await showAccount(pin, app);
	} finally {
		closed.abort();
	}
}

/** Stops using a pin that cannot open an account, and returns another stored pin, if there is one. @param {Pin} pin @param {Refused} error */
async function abandon(pin, error) {
	const redeeming = hasCode();
	const retired = error.reason === "RETIRED_PIN";
	const badCode = ["CODE_SPENT", "INVITATION_CANCELLED"].includes(error.reason) || !!error.metadata.poster;
	if (redeeming) clearHash();
	if (retired) await pin.show(); // a hardware pin then displays that it is retired
	if (!(pin instanceof SoftwarePin) || retired || badCode && (await pin.record()).code) await pin.forget();
	const previous = await storedPin();
	if (!previous || previous.id === pin.id) return undefined;
	if (redeeming) await announce(words.codeNotUsed, describe(error), words.openAccount);
	return previous;
}

/** Shows a keepsake or says that the event is finished, if either applies. It returns only if the page should open an account instead. */
async function showEnd() {
	const event = await eventState();
	const asked = new URLSearchParams(location.search).get("keepsake");
	const over = event.finished || event.archives.length > 0 && !pinInUse && !hasCode();
	const wearer = over && pinInUse ? (await App.of(pinInUse)).wearer : undefined;
	if (asked || over && (!wearer || event.archives.length > 0)) await (await loadViews()).afterEvent(event, asked, wearer);
	if (wearer && hasCode() && await checkEvent()) clearHash(); // an old link must not delay the keepsake
}

/** Runs one visit after another. It throws on an unexpected error, such as unavailable storage. */
async function runVisits() {
	let notice = "";
	pinInUse ??= await storedPin();
	await showEnd();
	if (signCode(location.hash)) await holdSign(pinInUse && await App.of(pinInUse));
	if (!pinInUse && navigator.serviceWorker?.controller) void refreshBrand(); // the offline copy may be of an earlier event
	if (hasCode()) {
		const current = pinInUse;
		const opened = await openCode(location.hash, current);
		pinInUse = opened.pin;
		notice = opened.notice ?? "";
		if (pinInUse === current) clearHash();
	}
	for (;;) {
		/** @type {Pin} */
		const pin = pinInUse ??= await welcome(notice, await holdOffer());
		try {
			pinInUse = await openAccount(pin);
		} catch (error) {
			if (!(error instanceof Refused)) throw error;
			if (unusable.includes(error.reason) || error.metadata.poster) {
				pinInUse = await abandon(pin, error);
				notice = describe(error);
			} else {
				if (error.reason !== "SESSION_ENDED") throw error;
				await showEnd();
				if (!await isRetired(pin)) await announce(words.ended, words.endedMeans, words.signIn);
			}
		}
	}
}

/** Runs the page until it is closed. */
export async function run() {
	if (sessionStorage.getItem(erasedFlag)) {
		sessionStorage.removeItem(erasedFlag);
		clearHash();
		await announce(words.erased, words.erasedMeans);
	}
	for (;;) await runVisits().catch(error => announce(words.problemTitle, describe(error), words.retry));
}
