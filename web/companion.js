/**
 * The companion page. It holds a pin of its own, and speaks for its wearer as any app does. Each view is a function in view/ that
 * returns an element, and what is to be done when it is shown and each time that the face changes.
 */

import { Refused } from "./lib/api.js";
import { App, isLost } from "./lib/app.js";
import { BluetoothPin } from "./lib/bluetooth.js";
import { carry } from "./lib/courier.js";
import { button, make } from "./lib/dom.js";
import { Memory } from "./lib/memory.js";
import { settle } from "./lib/offline.js";
import { SoftwarePin } from "./lib/pin.js";
import { inLanguage, lang } from "./lib/words.js";
import { awards } from "./view/awards.js";
import { celebrations } from "./view/celebrate.js";
import { friends } from "./view/friends.js";
import { me, rights } from "./view/me.js";
import { pinForm } from "./view/pins.js";
import { steps } from "./view/steps.js";
import { tap } from "./view/tap.js";
import * as languages from "./words/companion.js";

/**
 * @typedef {import("./lib/scene.js").Face & import("./lib/api.js").Message} Face
 * @typedef {import("./lib/pin.js").Pin} Pin
 * @typedef {{ app: App, pin: Pin, memory: Memory }} Visit
 * @typedef {{ element: HTMLElement, refresh: (face: Face, anew: boolean) => unknown }} View
 */

const words = inLanguage(languages);
const find = (/** @type {string} */ selector) => /** @type {HTMLElement} */ (document.querySelector(selector));
const makers = { tap, friends, awards, steps, me };

/** @type {Map<string, View>} */
const views = new Map();
/** @type {Face | undefined} */
let face;

/** @param {unknown} error */
function problem(error) {
	const refused = error instanceof Refused ? error : undefined;
	if (refused?.reason === "SESSION_ENDED" || /** @type {any} */ (error)?.name === "NotFoundError") return; // the page says so, and no device was chosen
	const due = new Date(Number(refused?.metadata.due_ms));
	const from = /** @type {HTMLElement | null} */ (document.activeElement);
	const text = refused?.reason === "YOUNG_SESSION" ? words.waits(due.toLocaleString(lang, { dateStyle: "medium", timeStyle: "short" }))
		: words.problems[/** @type {"STALE"} */ (refused?.reason)]
		?? (refused?.passes ? words.away : `${words.problem} ${/** @type {any} */ (error)?.message ?? error}`);
	find("#problem").replaceChildren(text, " ", button(words.close, () => {
		find("#problem").replaceChildren();
		from?.focus();
	}));
}

/** Shows the view that the address names, or the first one. @param {boolean} [asked] by the person, who goes on from there */
function show(asked) {
	const name = views.has(location.hash.slice(1)) ? location.hash.slice(1) : "tap";
	for (const [key, { element }] of views) element.hidden = key !== name;
	for (const link of document.querySelectorAll("nav a")) link.ariaCurrent = link.getAttribute("href") === `#${name}` ? "page" : null;
	document.title = `${words.views[/** @type {"tap"} */ (name)]} – Pinfold`;
	if (asked) {
		find("main").focus({ preventScroll: true });
		scrollTo(0, 0);
	}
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
	for (const [name, maker] of Object.entries(makers)) views.set(name, maker(visit));
	find("main").replaceChildren(...Array.from(views.values(), view => view.element));
	find("nav").replaceChildren(...Object.keys(makers).map(name => make("a", { href: `#${name}` }, words.views[/** @type {"tap"} */ (name)])));
	find("header").hidden = false;
	show();
}

/** Shows nothing else. @param {...(Node | string)} within */
function alone(...within) {
	find("header").hidden = true;
	find("main").replaceChildren(make("section", { className: "welcome" }, make("img", { src: "/web/icon-192.png", alt: "" }), ...within));
}

/** Asks for a pin. @param {string} title @param {string[]} lines @param {...Node} also @returns {Promise<Pin>} */
const askPin = (title, lines, ...also) => new Promise(resolve => alone(make("h1", {}, title), ...lines.map(line => make("p", {}, line)), pinForm(resolve), ...also));

/** Says why it does not go on, until the person wants that. @param {string} title @param {string} means */
const over = (title, means) => new Promise(resolve =>
	alone(make("h1", {}, title), make("p", {}, means), button(words.again, () => resolve(undefined), { className: "act" })));

/** Has the person compare the digits of a device with those that the app asked for. @param {string} digits */
function compare(digits) {
	const display = /** @type {import("./view/tap.js").Display} */ (document.createElement("pinfold-face"));
	display.show("prove", digits);
	alone(make("h1", {}, words.press), display);
}

/** Says for a while that there is a new friend, whatever the person looks at, and who it is. @param {App} app @param {Face} face */
async function greet(app, { friends = 0, seq }) {
	const link = make("a", { href: "#friends" }, words.newFriend(friends.toLocaleString(lang)));
	find("#met").replaceChildren(link);
	setTimeout(() => link.remove(), 10_000);
	navigator.vibrate?.([60, 60, 120]);
	const { friends: [newest] } = await app.call("ListFriends", { pageSize: 1, minSeq: seq });
	link.append(make("strong", {}, newest?.card?.name ?? ""));
}

/** What enter is to show of a pin. @param {Pin} pin */
const showOf = pin => pin instanceof BluetoothPin ? compare : undefined;

/** Pairs another pin with the wearer of this one, and returns with which one to go on. @param {App} app @param {Pin} pin @param {Pin} next @param {boolean} lost */
async function pair(app, pin, next, lost) {
	try {
		await next.register();
		const other = await App.of(next);
		await other.enter({ show: showOf(next), begin: request => app.consent("pair", next.id, "BeginPairing", request) });
		await next.takeUp();
		if (!lost) await app.end();
		if (lost || pin instanceof BluetoothPin) await pin.forget();
		return next;
	} catch (error) {
		problem(error);
		return pin;
	}
}

/** Lives with a pin until its session ends, or it is none any more, or returns another one. @param {Pin} pin @returns {Promise<Pin>} */
async function live(pin) {
	const away = () => { find("#offline").textContent = words.offline; };
	const app = await App.of(pin), memory = new Memory(app, pin);
	app.addEventListener("offline", away);
	app.addEventListener("online", () => { find("#offline").textContent = ""; });
	memory.addEventListener("refused", event => problem(/** @type {CustomEvent} */ (event).detail));
	face = await memory.seen("WatchFace");
	if (app.wearer) furnish({ app, pin, memory });
	await pin.register({ failed: away });
	await app.enter({ show: showOf(pin) });
	await pin.takeUp();
	if (!views.size || find("header").hidden) furnish({ app, pin, memory });
	const end = new AbortController(), celebrate = celebrations({ app, pin, memory });
	memory.sendWaiting().catch(problem);
	void carry(app, pin, end.signal).catch(problem);
	/** @type {Pin | undefined} */
	let another;
	addEventListener("pin", event => {
		another = /** @type {CustomEvent} */ (event).detail;
		end.abort();
	}, { signal: end.signal });
	try {
		for await (const next of app.watch("WatchFace", {}, end)) {
			if (face && next.friends > (face.friends ?? 0)) greet(app, next).catch(() => {}); // the name can be missed
			face = next;
			refresh(false);
			celebrate(next).catch(problem);
			void pin.show(next);
			await memory.see("WatchFace", next);
		}
		return another ? pair(app, pin, another, false) : pin;
	} catch (error) {
		if (!isLost(error)) throw error;
		end.abort(); // nothing of this pin is taken any more
		return pair(app, pin, await askPin(words.lostNow, [words.lostMeans], ...rights(app, pin)), true);
	} finally {
		end.abort();
	}
}

addEventListener("problem", event => problem(/** @type {CustomEvent} */ (event).detail));
addEventListener("hashchange", () => {
	if (location.hash.startsWith("#pin=")) location.reload(); // the link of another pin
	else if (views.size) show(true);
});

// That a friend took a card back, or that another session wants something, changes no face.
const look = () => document.hidden || refresh(true);
document.addEventListener("visibilitychange", look);
setInterval(look, 30_000);

void settle(() => location.hash !== "#me" && !(next instanceof BluetoothPin)); // what is written stays, and so does a link

/** What makes a pin one that is of no more use. */
const useless = ["CODE_SPENT", "TOO_MANY_PINS", "RETIRED_PIN", "UNKNOWN_PIN"];

/** @type {Pin | undefined} */
let next;
for (let why = [words.needsPin];;) {
	const pin = next ?? await SoftwarePin.ofWindow() ?? await BluetoothPin.ofWindow() ?? await askPin(words.welcome, why);
	next = pin;
	try {
		next = await live(pin);
	} catch (error) {
		const reason = error instanceof Refused ? error.reason : "", text = words.problems[/** @type {"CODE_SPENT"} */ (reason)];
		views.clear();
		if (reason === "SESSION_ENDED") {
			await over(words.ended, words.endedMeans);
		} else if (useless.includes(reason)) {
			if (reason === "RETIRED_PIN") await pin.show(); // it is to say so, too
			await pin.forget();
			next = undefined;
			why = [text, words.needsPin];
		} else {
			await over(words.problem, text ?? String(error));
		}
	}
}
