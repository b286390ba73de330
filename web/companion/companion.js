/**
 * The companion page. It holds a pin of its own, and speaks for its wearer as any app does. Each view is a function in view/ that
 * returns an element, and what is to be done when it is shown and each time that the face changes.
 */

import { Refused, call, streams } from "../lib/api.js";
import { App, isLost } from "../lib/app.js";
import { BluetoothPin } from "../lib/bluetooth.js";
import { applyBrand, setTitle } from "../lib/brand.js";
import { carry } from "../lib/courier.js";
import { make } from "../lib/dom.js";
import { Memory } from "../lib/memory.js";
import { settle } from "../lib/offline.js";
import { SoftwarePin } from "../lib/pin.js";
import { loadPublicURL, setPublicURL } from "../lib/site.js";
import { change } from "../lib/store.js";
import { Taps } from "../lib/taps.js";
import { inLanguage } from "../lib/words.js";
import { awards } from "./view/awards.js";
import { celebrations } from "./view/celebrate.js";
import { connect } from "./view/connect.js";
import { friends } from "./view/friends.js";
import { digitsScreen, firstRun, openCode, pair, welcome } from "./view/join.js";
import { erasedFlag, me, rights } from "./view/me.js";
import { device, pinForm } from "./view/pins.js";
import { announce, clearProblems, describe, find, problem, screen, toast } from "./view/screen.js";
import { steps } from "./view/steps.js";
import { tap } from "./view/tap.js";
import * as languages from "../words/companion.js";

/**
 * @typedef {import("../lib/scene.js").Face & import("../lib/api.js").Message} Face
 * @typedef {import("../lib/pin.js").Pin} Pin
 *
 * What the views work with. taps is absent if the wearer has no phone pin in this browser. restart rebuilds the page, after
 * pairing the given hardware pin.
 * @typedef {{ app: App, pin: Pin, memory: Memory, taps?: Taps, restart: (another?: Pin) => void }} Visit
 * @typedef {{ element: HTMLElement, refresh: Refresh, open?: (link: string) => Promise<void> }} View
 *
 * newest is the start of the friends list, which the page requests when a face has more friends than the one before.
 * @typedef {(face: Face, anew: boolean, newest?: Promise<import("../lib/api.js").Message>) => unknown} Refresh
 */

const words = inLanguage(languages);
const tabs = { tap, friends, awards, steps, me };

/** @type {Map<string, View>} */
const views = new Map();
/** @type {Face | undefined} */
let face;
/** @type {Pin | undefined} */
let pin;

const hasCode = () => /^#pin=/i.test(location.hash), hasOffer = () => location.hash.startsWith("#tap=");
const clearHash = () => history.replaceState(null, "", location.pathname + location.search);

/** Shows the view that the address names, or the first one. @param {boolean} [asked] by the person, who goes on from there */
function show(asked) {
	const name = hasOffer() ? "connect" : Object.hasOwn(tabs, location.hash.slice(1)) ? location.hash.slice(1) : "tap";
	for (const [key, { element }] of views) element.hidden = key !== name;
	for (const link of document.querySelectorAll("nav a")) link.ariaCurrent = link.getAttribute("href") === `#${name}` ? "page" : null;
	setTitle(words.views[/** @type {"tap"} */ (name)]);
	if (asked) {
		clearProblems();
		find("main").focus({ preventScroll: true });
		scrollTo(0, 0);
	}
	views.get(name)?.open?.(location.hash).catch(problem);
	refresh(true);
}

/** What a view does may fail, and is tried again with the next face. @param {boolean} anew also what no face tells is asked for */
function refresh(anew) {
	for (const { element, refresh } of views.values()) {
		if (element.isConnected && !element.hidden && face) Promise.resolve(refresh(face, anew)).catch(problem);
	}
}

/** @param {Visit} visit */
function furnish(visit) {
	views.clear();
	find("nav").replaceChildren(...Object.keys(tabs).map(name => make("a", { href: `#${name}` }, words.views[/** @type {"tap"} */ (name)])));
	for (const [name, maker] of Object.entries({ ...tabs, connect })) views.set(name, maker(visit));
	find("main").replaceChildren(...Array.from(views.values(), view => view.element));
	find("header").hidden = false;
	show();
}

/** Says for a while that there is a new friend, whatever the person looks at, and who it is. The app then gets a "greeted" event. @param {App} app @param {Promise<import("../lib/api.js").Message>} page */
async function greet(app, page) {
	const link = toast("#friends", words.newFriend);
	navigator.vibrate?.([60, 60, 120]);
	const { friends: [newest] } = await page;
	link.append(make("strong", {}, make("bdi", {}, newest?.card?.name ?? "")));
	requestAnimationFrame(() => setTimeout(() => app.dispatchEvent(new Event("greeted")))); // after it is painted
}

/** Stores the offer of someone who scans before joining, and puts it back into the address afterwards. @param {boolean} joined */
const keepOffer = joined => change(async c => {
	if (!joined && hasOffer()) c.put(["offer"], location.hash);
	const offer = await c.get(["offer"]);
	if (joined && offer) {
		c.delete(["offer"]);
		if (!hasOffer()) history.replaceState(null, "", offer);
	}
	return !!offer;
});

/** Pairs a hardware pin with the wearer of this one, and returns the pin to continue with. @param {App} app @param {Pin} pin @param {Pin} next @param {boolean} lost */
async function switchTo(app, pin, next, lost) {
	try {
		await pair(app, next);
		const phone = pin instanceof SoftwarePin && !lost ? pin : await pin.phonePin();
		if (phone) await next.setPhonePin(phone);
		if (!lost) await app.end();
		if (phone !== pin) await pin.forget();
		return next;
	} catch (error) {
		problem(error);
		return pin;
	}
}

/**
 * Runs a hardware pin's phone pin. It needs its own stream, because a gateway signals requests only to the pin that they name.
 * @param {App} app @param {SoftwarePin} phone @param {Visit} visit @param {AbortSignal} signal
 */
async function runPhonePin(app, phone, { taps, restart }, signal) {
	try {
		await app.enter({ signal });
		const follow = taps?.follow(signal, problem);
		carry(app, phone, signal).catch(problem);
		for await (const face of app.watch("WatchFace", {}, { signal })) follow?.(face);
	} catch (error) {
		if (signal.aborted) return;
		if (!(error instanceof Refused && ["RETIRED_PIN", "SESSION_ENDED"].includes(error.reason))) throw error;
		if (await isRetired(phone)) await phone.forget();
		restart();
	}
}

/** Shows a notice while the gateway is unreachable, or while calls succeed but the face's stream does not. @param {App} app @param {AbortSignal} signal */
function reportConnection(app, signal) {
	let interrupted = false;
	const update = () => {
		const notice = find("#offline"), offline = app.wearer ? words.offline : words.needsConnection;
		const text = !app.online ? offline : interrupted ? words.interrupted : "";
		if (notice.textContent !== text) notice.textContent = text; // screen readers announce every change
	};
	const set = (/** @type {boolean} */ now) => () => {
		interrupted = now;
		update();
	};
	for (const type of ["offline", "online"]) app.addEventListener(type, update);
	streams.addEventListener("interrupted", set(true), { signal });
	streams.addEventListener("flowing", set(false), { signal });
	signal.addEventListener("abort", set(false));
}

/** Lives with a pin until its session ends, or it is none any more, or returns another one. @param {Pin} pin @returns {Promise<Pin>} */
async function live(pin) {
	const app = await App.of(pin), memory = new Memory(app, pin), end = new AbortController();
	const phone = pin instanceof SoftwarePin ? pin : await pin.phonePin(), phoneApp = phone && phone !== pin ? await App.of(phone) : app;
	/** @type {Pin | undefined} */
	let another;
	/** @type {Visit} */
	const visit = { app, pin, memory, taps: phone && new Taps(phoneApp, phone), restart: next => { another = next; end.abort(); } };
	reportConnection(app, end.signal);
	app.addEventListener("online", () => find("#problem").replaceChildren());
	memory.addEventListener("refused", event => problem(/** @type {CustomEvent} */ (event).detail));
	face = await memory.seen("WatchFace");
	setPublicURL(await memory.seen("GetGames"));
	if (!phone) void loadPublicURL(); // a phone pin's QR panel calls GetGames itself
	const signedIn = !!app.wearer;
	if (!signedIn) screen(make("h1", {}, words.signingIn), pin instanceof BluetoothPin && device(pin));
	await app.enter({ show: digitsScreen(pin) });
	if (!signedIn) await pin.takeUp(); // a stored session proves nothing: an old tab's pin may have been retired
	if (hasCode()) clearHash();
	await firstRun(visit);
	await keepOffer(true);
	furnish(visit);

	const celebrate = celebrations(visit), follow = phone === pin ? visit.taps?.follow(end.signal, problem) : undefined;
	memory.sendWaiting().catch(problem);
	carry(app, pin, end.signal).catch(problem);
	if (phone && phone !== pin) runPhonePin(phoneApp, phone, visit, end.signal).catch(problem);
	try {
		for await (const next of app.watch("WatchFace", {}, end)) {
			const newest = face && next.friends > (face.friends ?? 0) ? app.call("ListFriends", { pageSize: 2, withDetails: true, minSeq: next.seq }) : undefined;
			if (newest) greet(app, newest).catch(() => {}); // the name can be missed
			face = /** @type {Face} */ (next);
			follow?.(face);
			const list = views.get("friends"); // refreshed even if hidden, for offline use
			Promise.resolve(list?.refresh(face, false, newest)).catch(error => list?.element.hidden || problem(error));
			refresh(false);
			celebrate(face).catch(problem);
			void pin.show(next);
			await memory.see("WatchFace", next);
		}
		return another ? switchTo(app, pin, another, false) : pin;
	} catch (error) {
		if (!isLost(error)) throw error;
		end.abort(); // nothing of this pin is taken any more
		if (phone && phone !== pin && !await isRetired(phone)) {
			await phone.takeUp();
			return phone;
		}
		if (phone !== pin) await phone?.forget();
		const next = await new Promise(resolve => screen(make("h1", {}, words.lostNow), make("p", {}, words.lostNext), pinForm(resolve), rights(app, pin)));
		return switchTo(app, pin, next, true);
	} finally {
		end.abort();
	}
}

addEventListener("problem", event => problem(/** @type {CustomEvent} */ (event).detail, event.target));
addEventListener("click", event => { if (event.target instanceof Element && event.target.closest("button")) clearProblems(); }, { capture: true });
addEventListener("hashchange", () => {
	if (hasCode() || hasOffer() && find("header").hidden) location.reload();
	else if (!find("header").hidden) show(true);
});

// That a friend took a card back, or that another session wants something, changes no face.
const look = () => document.hidden || refresh(true);
document.addEventListener("visibilitychange", look);
setInterval(look, 30_000);

// An update reloads the page, which must not discard typed text or a Bluetooth link.
void settle(() => find("header").hidden ? !pin && document.querySelector("input")?.value === "" : !["#me", "#friends"].includes(location.hash) && !(pin instanceof BluetoothPin));

/** The reasons for which a pin cannot open an account. */
const unusable = ["CODE_SPENT", "TOO_MANY_PINS", "TOO_MANY_DEVICES", "RETIRED_PIN", "UNKNOWN_PIN"];
const storedPin = async () => await SoftwarePin.ofWindow() ?? await BluetoothPin.ofWindow();

/** A retired pin cannot sign in again, so the page does not offer that. @param {Pin} pin */
const isRetired = async pin => call("BeginSession", { pin: pin.id, appKey: (await App.of(pin)).key }).then(() => false, error => error.reason === "RETIRED_PIN");

async function run() {
	let notice = "";
	if (sessionStorage.getItem(erasedFlag)) {
		sessionStorage.removeItem(erasedFlag);
		clearHash();
		await announce(words.erased, words.erasedMeans);
	}
	pin = await storedPin();
	if (!pin) await keepOffer(false);
	if (hasCode()) {
		const current = pin;
		({ pin, notice = "" } = await openCode(location.hash, current));
		if (pin === current) clearHash();
	}
	for (;;) {
		/** @type {Pin} */
		const current = pin ??= await welcome(notice, await keepOffer(false));
		try {
			pin = await live(current);
		} catch (error) {
			const reason = error instanceof Refused ? error.reason : "";
			if (reason === "SESSION_ENDED") {
				if (!await isRetired(current)) await announce(words.ended, words.endedMeans, words.signIn);
			} else if (unusable.includes(reason)) {
				const redeeming = hasCode();
				if (redeeming) clearHash();
				if (reason === "RETIRED_PIN") await current.show(); // it is to say so, too
				if (!(current instanceof SoftwarePin) || reason === "RETIRED_PIN" || reason === "CODE_SPENT" && (await current.record()).code) await current.forget();
				const previous = await storedPin();
				notice = describe(error);
				pin = previous?.id === current.id ? undefined : previous;
				if (pin && redeeming) await announce(words.codeNotUsed, notice, words.openAccount);
			} else {
				await announce(words.problemTitle, describe(error), words.retry);
			}
		}
	}
}

setTitle("");
void applyBrand();
run().catch(problem);
