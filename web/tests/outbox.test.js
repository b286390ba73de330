/** Edits that two tabs store and send over an unreliable network. */

import { Outbox, setNote } from "../companion/model/outbox.js";
import { Store } from "../companion/model/store.js";
import { cardEditor } from "../companion/view/card.js";
import { change } from "../lib/store.js";
import { mount } from "../lib/ui/draw.js";
import { equal, test } from "./harness.js";
import { a, advance, b, failWrites, gateway, hide, modelTest, newTab, waiting } from "./model.js";
import { app, pin, until } from "./tab.js";

modelTest("a response leaves another tab's newer edit waiting", async () => {
	a.card("older"); const older = await a.nextCall();
	await b.outbox.load();
	b.card("newer"); const newer = await b.nextCall();
	older.respond();
	await until(() => a.outbox.get("SetCard")?.request.card !== "older");
	const left = (await waiting()).map(edit => edit.request.card);
	newer.respond(); await b.drain();
	equal([left, await waiting(), gateway.card.card], [["newer"], [], "newer"]);
});

modelTest("resuming keeps a newer edit", async () => {
	a.close(); a.outbox.put({ method: "ChooseBackground", request: { background: "judo" } }); a.card("older");
	b.outbox.flush(); const background = await b.nextCall();
	b.card("newer"); background.respond(); await b.drain();
	equal(gateway.card, { version: "1", card: "newer" });
});

modelTest("a retry yields to a newer edit", async () => {
	a.note("older"); const older = await a.nextCall();
	b.close(); b.note("newer");
	older.fail(); await a.drain();
	equal(gateway.notes, ["newer"]);
});

modelTest("a card is edited after a lost response", async () => {
	a.card("first"); const lost = await a.nextCall();
	lost.arrive(); a.card("second"); a.card("third"); a.close();
	b.outbox.flush(); await b.drain();
	equal([gateway.card, b.store.state.card.card, await waiting()], [{ version: "2", card: "third" }, "third", []]);
});

modelTest("another device's card is a conflict", async () => {
	a.card("first"); const failed = await a.nextCall();
	gateway.SetCard({ replaces: "0", card: "theirs" });
	a.card("second"); failed.fail(); await a.drain();
	const { request, refused } = (await newTab()).outbox.get("SetCard");
	equal([gateway.card.card, request.card, refused.reason], ["theirs", "second", "STALE"]);
});

modelTest("a suspended tab sends an older note", async () => {
	a.note("older"); const older = await a.nextCall();
	b.note("newer"); await b.drain();
	older.respond(); (await a.nextCall()).respond(); await a.drain();
	equal([gateway.notes, a.store.friends[0].privateNote], [["newer", "older", "newer"], "newer"]);
});

modelTest("an older note arrives before the newer one's response", async () => {
	a.note("older"); const older = await a.nextCall();
	b.note("newer"); const newer = await b.nextCall();
	newer.arrive(); a.close(); older.respond();
	await until(() => a.outbox.get(setNote, "f").request.text === "newer");
	newer.respond(); await b.drain();
	equal(gateway.notes, ["newer", "older", "newer"]);
});

modelTest("a late response does not confirm a later edit with the same text", async () => {
	a.note("yes"); const late = await a.nextCall();
	late.arrive(); b.note("no"); await b.drain();
	b.close(); b.note("yes"); late.respond(); await a.drain();
	equal(gateway.notes, ["yes", "no", "yes"]);
});

modelTest("a note that is stored late yields to a newer one", async () => {
	const fault = failWrites("older");
	a.note("older"); await until(() => fault.count);
	const status = a.outbox.status(setNote, "f");
	advance(5000); b.note("newer"); await b.drain();
	fault.end(); await a.drain();
	equal([status, [...new Set(gateway.notes)], a.store.friends[0].privateNote], ["unsaved", ["newer"], "newer"]);
});

modelTest("the clock is set back", async () => {
	a.note("first"); await a.drain();
	advance(-3_600_000); b.note("second"); advance(5000); await b.drain();
	equal([gateway.notes, (await newTab()).store.friends[0].privateNote], [["first", "second"], "second"]);
});

modelTest("a note waits until its result is stored", async () => {
	const fault = failWrites("ListFriends");
	a.note("text"); (await a.nextCall()).respond(); await until(() => fault.count > 2);
	equal((await waiting()).length, 1);
});

modelTest("a hidden tab's note keeps newer friends, and shows in the other tab", async () => {
	a.note("text"); const sent = await a.nextCall();
	await b.outbox.load();
	b.store.setFriends([...b.store.friends, { wearer: "g" }]);
	hide(true); sent.respond(); await a.drain(); hide(false);
	await b.outbox.load();
	equal(b.store.friends.map(friend => friend.privateNote ?? friend.wearer), ["text", "g"]);
});

modelTest("a response after signing out stores nothing", async () => {
	a.card("private"); const late = await a.nextCall();
	await app.forget();
	late.respond(); await until(() => !a.outbox.get("SetCard"));
	equal(await change(c => c.list(["memory"])), []);
});

modelTest("a list that is stored late yields to a newer one", async () => {
	const fault = failWrites("older");
	a.store.setFriends(["older"]); advance(5000);
	await b.store.update(() => b.store.setFriends(["newer"]));
	fault.end(); await a.store.update(() => {});
	equal([a.store.friends, (await newTab()).store.friends], [["newer"], ["newer"]]);
});

test("an edit starts after a card is confirmed, but before that card has left the outbox", async () => {
	const call = async (_, { card, replaces }) => ({ card, version: String(Number(replaces) + 1) });
	const app = Object.assign(new EventTarget(), { wearer: "wearer", online: true, call }), pin = { id: "pin" };
	const store = new Store(app, pin), outbox = new Outbox(app, pin, store, new AbortController().signal);
	const { draw, update } = cardEditor({ store, outbox });
	store.set({ card: { card: {}, version: "1" } });
	update();
	mount(document.body, draw);
	const element = document.querySelector("form");
	await new Promise(resolve => {
		store.addEventListener("change", () => {
			update();
			if (store.state.card.version !== "2") return;
			if (outbox.get("SetCard")) element.dispatchEvent(new Event("input"));
			else resolve();
		});
		element.dispatchEvent(new Event("submit"));
	});
	element.dispatchEvent(new Event("submit"));
	equal(outbox.get("SetCard").request.replaces, "2");
}, "/check");
