/** Delivery of the statements that a pin holds. */

import { carry } from "../lib/courier.js";
import { equal, test } from "./harness.js";
import { app, callCount, delivered, pin, signIn, tabTest, tap } from "./tab.js";

// The pin keeps what may be accepted later, until its time is over. A restored log receives its statements again, also while the pin is
// unavailable, until its answer is final.
test("refusals, outages and a restored log", async () => {
	const said = [], held = new Map([1, 2, 3, 4].map(number => [number, { number, statement: new Uint8Array([number]), signature: new Uint8Array(64) }]));
	const refused = { status: "STATUS_REFUSED", retry: true, retryForMs: "0", reason: "REASON_LOG_FULL" };
	const answers = {
		1: { status: "STATUS_ACCEPTED" },
		2: { ...refused, retry: false, reason: "REASON_BAD_SIGNATURE" },
		3: { ...refused, retryForMs: "1000", reason: "REASON_UNKNOWN_PEER" },
		4: refused,
	};
	let times = 0, away = 0;
	const app = Object.assign(new EventTarget(), { wearer: "w", epoch: 1, nowMs: 5000, async call(method, { statements }) {
		const numbers = statements.map(({ statement }) => atob(statement).charCodeAt(0));
		said.push("deliver " + numbers.toSorted());
		if (++times === 1) throw new Error("the gateway is away");
		if (times === 3) app.nowMs += 999;
		if (times === 4) app.nowMs += 1, answers[4] = { status: "STATUS_ALREADY_ACCEPTED" };
		if (times === 5) answers[1] = { ...refused, retryForMs: "1000", reason: "REASON_UNKNOWN_PEER" };
		if (times === 6) answers[1] = { status: "STATUS_ACCEPTED" }, app.wearer = undefined;
		return { epoch: app.epoch, answers: numbers.map(n => answers[n]) };
	} });
	await carry(app, Object.assign(new EventTarget(), { id: "p", async fetch(most, after) {
		if (app.epoch === 2) {
			if (++away === 5) app.wearer = undefined; // nothing more is delivered
			throw new Error("the pin is away");
		}
		return [...held.values()].filter(h => h.number > after);
	}, async acknowledge(done, later) {
		said.push("acknowledge " + done + ", later " + later);
		for (const n of done) held.delete(n);
		if (!held.size) setTimeout(() => { // the log is restored
			app.epoch = 2;
			app.dispatchEvent(new Event("online"));
		});
	} }));
	equal(said, [
		"deliver 1,2,3,4", "deliver 1,2,3,4", "acknowledge 1,2, later 3", "deliver 3,4", "acknowledge , later 3", "deliver 3,4", "acknowledge 3,4, later ",
		"deliver 1,4", "deliver 1",
	]);
});

tabTest("many taps", async () => {
	await signIn();
	let count = 0;
	const { commit } = IDBTransaction.prototype, taps = Array(301).fill(tap);
	IDBTransaction.prototype.commit = function () { count++; commit.call(this); };
	await pin.signTaps(taps, () => taps.map((_, i) => i !== 7));
	const transactions = count, counters = new Set((await pin.fetch(999)).map(({ statement }) => new DataView(statement.buffer).getUint32(52)));
	equal([transactions, counters.size, counters.has(8), await pin.counter()], [4, 300, false, 301]);
	pin.fetch = async () => { delete pin.fetch; throw new DOMException("", "UnknownError"); };
	carry(app, pin);
	equal([await delivered(), await callCount("Deliver")], [300, 3]);
});
