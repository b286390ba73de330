/** The longer steps of the tests that Go directs, because they script the gateway or pause, freeze or reload a tab. */

import { allKeepsakes } from "../companion/model/keepsakes.js";
import { Visit } from "../companion/model/visit.js";
import { App } from "../lib/app.js";
import { carry } from "../lib/courier.js";
import { KnownPin, SoftwarePin } from "../lib/pin.js";
import { pinOf } from "../lib/statement.js";
import { change, openArea } from "../lib/store.js";
import { app, called, pin, shortenTimeouts, signIn, tap } from "./tab.js";

/** Shortens the timeouts, and makes the exports of these modules global for the one-line steps in Go. */
export async function setUp() {
	const libraries = ["api", "app", "courier", "event", "pin", "store"].map(name => `../lib/${name}.js`);
	for (const module of await Promise.all([...libraries, "../companion/model/keepsakes.js", "./tab.js", "./steps.js"].map(path => import(path)))) {
		for (const name in module) Object.defineProperty(window, name, { get: () => module[name], configurable: true });
	}
	shortenTimeouts();
}

export const increment = () => change(async c => c.put(["n"], { n: ((await c.get(["n"]))?.n ?? 0) + 1, large: Array.from({ length: 50_000 }, Math.random) }));

/** Stops the tab in the debugger after its next transaction of that mode. */
export function pauseAfterCommit(mode) {
	const { commit } = IDBTransaction.prototype;
	IDBTransaction.prototype.commit = function () {
		commit.call(this);
		if (this.mode !== mode) return;
		IDBTransaction.prototype.commit = commit;
		debugger;
	};
}

/** Starts a delivery while it holds the locks of the released page. */
export async function deliverAsReleased() {
	await signIn();
	for (const name of ["open", "app " + pin.id, "courier " + pin.id]) { // the released page's locks
		await new Promise(held => navigator.locks.request("pinfold " + name, () => new Promise(() => held())));
	}
	await pin.signTap(tap, () => true);
	carry(app, pin);
	await called("Deliver");
}

/** Opens the global stream, whose requests are numbered, and reads its first message. */
export async function openStream() {
	await signIn();
	let n = 0;
	window.silence = 45_000;
	window.stream = app.watch("WatchFace", () => ({ n: n++ }), { stallMs: () => silence });
	window.first = (await stream.next()).value;
}

/** Stores a tap, a friend and an unsent note. */
export async function storeUnnamedEvent() {
	await signIn(); await pin.signTap(tap, () => true); await change(c => {
		c.put(["memory", pin.id, "seen", "GetGames", ""], { name: "Event A" });
		c.put(["memory", pin.id, "seen", "ListFriends", ""], { friends: [{ wearer: "f", privateNote: "old" }] });
		c.put(["memory", pin.id, "waits", "NoteService/SetNotef"], { request: { wearer: "f", text: "new" } });
	});
}

/** Returns the address's fragment, the current wearer and queue, and the other events' keepsakes. */
export async function describeEvents() {
	const pin = await SoftwarePin.ofWindow();
	const earlier = await Promise.all((await allKeepsakes()).map(async ({ area, pin, event, friends }) =>
		[event, friends, (await change(c => c.list(["memory", pin.id, "waits"]), area))[0].request.text]));
	return [location.hash, pin && [(await App.of(pin)).wearer, (await pin.fetch(9)).length], earlier];
}

/** Adds a hardware pin whose list of friends is newer than that of the phone pin. */
export async function storeHardwarePin() {
	await signIn();
	const publicKey = new Uint8Array(32), id = await pinOf(publicKey);
	await change(async c => {
		c.put(["pin", "hardware"], { publicKey, device: "d" });
		c.put(["app", id], await c.get(["app", pin.id]));
		c.put(["phone pin", id], pin.name);
		for (const [owner, seq, name] of [[id, "9", "Ben"], [pin.id, "5", "outdated"]]) {
			c.put(["memory", owner, "seen", "ListFriends", ""], { friends: [{ wearer: "f", card: { name } }] });
			c.put(["memory", owner, "seen", "position", ""], { seq });
		}
	});
}

/** Opens a keepsake. Returns a friend's name, whether it has taps, and the result of a call. */
export async function visitKeepsake(keepsake) {
	openArea(0);
	const visit = await Visit.keepsake(new KnownPin(keepsake.pin));
	return [visit.store.friends[0].card.name, !!visit.taps, await visit.app.call("GetFace").catch(error => error.code)];
}
