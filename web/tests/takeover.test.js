/** What the account's next pin in a browser takes over. */

import { setNote } from "../companion/model/outbox.js";
import { takeOver } from "../companion/model/takeover.js";
import { Visit } from "../companion/model/visit.js";
import { noteAbout, waitingPeople } from "../companion/model/waiting.js";
import { App } from "../lib/app.js";
import { SoftwarePin } from "../lib/pin.js";
import { change } from "../lib/store.js";
import { equal } from "./harness.js";
import { a, b, modelTest, waiting } from "./model.js";
import { app, pin, until } from "./tab.js";

/** Registers a test that starts with a scanned code, a scanned badge and a note on the phone pin. */
const takeoverTest = (name, body) => modelTest(name, async () => {
	a.close(); b.close();
	await a.taps.connect({ pin: "00000000000000aa", nonce: "0".repeat(32) }, "Ben", { wearer: "ben", name: "Ben" });
	await a.taps.scans.connect("b".repeat(24), { wearer: "cleo", name: "Cleo" });
	a.outbox.put({ method: setNote, key: "ben", request: { wearer: "ben", text: "call" }, bases: [""] });
	await until(async () => (await waiting()).length);
	await body();
});

/** Stores another pin with a session. */
const addPin = async (code, wearer) => {
	const next = await SoftwarePin.of(code);
	await change(async c => {
		const kept = await c.get(["app", pin.id]);
		c.put(["app", next.id], { ...kept, session: { ...kept.session, id: code, wearer } });
	});
	await next.takeUp();
	return next;
};
const board = async (main, phone = main) => {
	const visit = new Visit(main, await App.of(main), phone, await App.of(phone));
	await Promise.all([visit.outbox.load(), visit.taps.load()]);
	return waitingPeople(visit).map(person => person.card.name + ":" + noteAbout(visit, person)).sort();
};

takeoverTest("the phone pin signs out for a hardware pin", async () => {
	const next = await addPin("B", "w");
	await takeOver(next, next);
	await app.forget();
	await takeOver(next, pin);
	equal(await board(next, pin), ["Ben:call", "Cleo:"]);
});

takeoverTest("an old tab takes nothing back", async () => {
	const next = await addPin("B", "w");
	await takeOver(next, next);
	await takeOver(pin, pin);
	equal([await board(next), await board(pin)], [["Ben:call", "Cleo:"], []]);
});

takeoverTest("another account gets nothing", async () => {
	const next = await addPin("B", "other");
	await takeOver(next, next);
	equal([await board(next), await board(pin)], [[], ["Ben:call", "Cleo:"]]);
});

takeoverTest("an earlier session's end leaves the requests", async () => {
	b.app.dispatchEvent(new Event("ended"));
	equal(await board(pin), ["Ben:call", "Cleo:"]);
});
