/** Private notes from several tabs and devices. */

import { mergeNotes } from "../companion/model/notes.js";
import { setNote } from "../companion/model/outbox.js";
import { Visit } from "../companion/model/visit.js";
import { findPerson, waitingPeople } from "../companion/model/waiting.js";
import { noteField } from "../companion/view/note.js";
import { Refused } from "../lib/api.js";
import { change } from "../lib/store.js";
import { drawNow, mount } from "../lib/ui/draw.js";
import { equal, test } from "./harness.js";
import { a, b, gateway, modelTest, newTab } from "./model.js";
import { pin, until } from "./tab.js";

/** Registers a test whose gateway compares and sets one note. */
const noteTest = (name, body) => modelTest(name, () => {
	gateway.note = "";
	gateway[setNote] = function ({ text, replaces }) {
		if (this.refusal) throw new Refused(this.refusal);
		this.notes.push(text);
		if (replaces === this.note) this.note = text.trim();
		return { text: this.note, conflict: this.note !== text.trim() };
	};
	gateway["QRService/PreviewTap"] = () => ({ wearer: "f", relation: "RELATION_FRIEND" });
	b.close();
	return body();
});

/** Draws a note field that follows a tab's store. */
function mountField(tab, id) {
	const visit = { ...tab, finished: false, note: Visit.prototype.note };
	const container = document.body.appendChild(document.createElement("div"));
	mount(container, () => {
		const person = findPerson(visit, id);
		return person && noteField({ visit, person, layout: ({ input }) => input });
	});
	tab.store.addEventListener("change", drawNow);
	return { input: container.querySelector("textarea") };
}

/** Enters text in a tab's note field. */
const type = (tab, text, id = "f") => {
	const field = tab.field ??= mountField(tab, id);
	field.input.focus();
	field.input.value = text;
	for (const name of ["input", "change"]) field.input.dispatchEvent(new Event(name));
};
const start = async text => { type(a, text); await a.drain(); };
const befriend = (tab, friendship) => tab.store.setFriends(friendship ? [{ wearer: "f", friendship, privateNote: gateway.note }] : []);

noteTest("another device's note stays, also when typing goes on", async () => {
	gateway.note = "phone"; await start("tablet");
	const merged = a.field.input.value;
	await start(merged + " too");
	equal([merged, gateway.note], ["phone\ntablet", "phone\ntablet too"]);
});

noteTest("lost responses, then another tab", async () => {
	type(a, "one"); const first = await a.nextCall();
	first.arrive(); type(a, "two"); gateway.note += "\nphone"; first.fail();
	(await a.nextCall()).respond();
	const merged = await a.nextCall();
	merged.arrive(); a.close();
	const c = await newTab();
	c.outbox.flush(); await c.drain();
	equal(gateway.note, "phone\ntwo");
});

noteTest("a late call from a suspended tab changes nothing", async () => {
	type(a, "older"); const older = await a.nextCall();
	a.close();
	const c = await newTab();
	type(c, "newer"); await c.drain(); older.arrive();
	equal(gateway.note, "newer");
});

noteTest("a tab that wakes after an unfriending lists no saved note as unsent", async () => {
	type(a, "older"); const older = await a.nextCall();
	const c = await newTab();
	type(c, "newer"); await c.drain();
	for (const tab of [a, c]) befriend(tab, undefined);
	older.fail();
	await until(() => a.outbox.get(setNote, "f").request.text === "newer");
	equal([gateway.note, waitingPeople(a), waitingPeople(await newTab())], ["newer", [], []]);
});

noteTest("a merged note may exceed the limit for typing", async () => {
	gateway.note = "p".repeat(500); await start("t".repeat(500));
	equal([gateway.note.length, a.field.input.maxLength], [1001, 2000]);
});

noteTest("a note outlasts its friendship", async () => {
	gateway.refusal = { code: "not_found", reason: "NOT_FRIENDS" };
	type(a, "kept"); const refused = await a.nextCall();
	befriend(a); refused.respond();
	await a.outbox.load();
	const listed = waitingPeople(a).map(person => person.state);
	gateway.refusal = undefined; befriend(a, "2"); await a.drain();
	equal([listed, gateway.note, waitingPeople(a)], [["note"], "kept", []]);
});

noteTest("an older gateway delays a note", async () => {
	gateway.refusal = { code: "invalid_argument", reason: "MALFORMED", message: 'request: unknown field "replaces"' };
	type(a, "text"); (await a.nextCall()).respond();
	gateway.refusal = undefined; await a.drain();
	equal(gateway.note, "text");
});

noteTest("a note from an earlier release replaces only the text that the device knew", async () => {
	await start("old"); a.close(); gateway.note = "old\nphone";
	await change(c => c.put(["memory", pin.id, "waits", setNote + "f"], { method: setNote, key: "f", request: { wearer: "f", text: "new" } }));
	const c = await newTab();
	c.outbox.flush(); await c.drain();
	equal(gateway.note, "phone\nnew");
});

noteTest("a note about an offline scan joins the friend's", async () => {
	await start("earlier"); a.field = undefined; a.app.online = false;
	await a.taps.connect({ pin: "11".repeat(8), nonce: "22".repeat(16) }, "Ana");
	type(a, "at the stand", waitingPeople(a)[0].id);
	a.app.online = true; a.taps.review(); (await a.nextCall()).respond();
	await until(() => a.outbox.get(setNote, "f"));
	for (let i = 0; i < 2; i++) (await a.nextCall()).respond();
	await until(() => !a.outbox.get(setNote, "f"));
	equal([gateway.note, waitingPeople(a)], ["earlier\nat the stand", []]);
});

test("merging", () => {
	equal([
		["Judo and tea", "Judo\nFriday", ["Judo"]], ["room 12", "room 1", [""]], ["a\nb", "", ["a"]], ["", "a\nb", ["a"]],
		["Café\nx", "Cafe\u0301\u200b \ny", [""]], ["b\n\na", "a\n\nb", [""], ["b\n\na "]],
	].map(args => mergeNotes(...args)), ["Judo and tea\nFriday", "room 12\nroom 1", "b", "a\nb", "Café\nx\ny", "a\n\nb"]);
});

test("random merges keep every new line, and are idempotent", () => {
	const lines = ["a", "ab", "b", "c d", "語", ""];
	let seed = 1;
	const random = n => (seed = seed * 48271 % 2147483647) % n, note = () => Array.from({ length: random(4) }, () => lines[random(6)]).join("\n").trim();
	equal(Array.from({ length: 3000 }, () => [note(), note(), note()]).filter(([theirs, mine, base]) => {
		const merged = mergeNotes(theirs, mine, [base]), fresh = (theirs + "\n" + mine).split("\n").filter(line => line && !base.split("\n").includes(line));
		return fresh.some(line => !merged.split("\n").includes(line)) || mergeNotes(merged, mine, [base]) !== merged && merged !== base;
	}).slice(0, 3), []);
});

/** Stores a note about a code whose owner is not known yet. */
const noteOnScan = text => a.outbox.put({ method: setNote, key: "pin 1", request: { wearer: "", text }, bases: [""], series: "scan" }, true);

noteTest("moving a note to its owner keeps a space that was just typed", async () => {
	noteOnScan("call on");
	type(a, "call on ");
	await a.outbox.moveNotes({ "pin 1": "f" });
	drawNow();
	equal(a.field.input.value, "call on ");
});

noteTest("a moved note continues the one that the gateway got under its scan", async () => {
	noteOnScan("call on");
	type(a, "call on Monday");
	await a.outbox.moveNotes({ "pin 1": "f" });
	const { request, bases } = a.outbox.get(setNote, "f");
	equal(mergeNotes("call on", request.text, bases), "call on Monday");
});
