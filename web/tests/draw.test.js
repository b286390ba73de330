import { Action } from "../lib/ui/action.js";
import { component, drawNow, h, mount } from "../lib/ui/draw.js";
import { Edits } from "../lib/ui/edits.js";
import { Resource } from "../lib/ui/resource.js";
import { equal, ok, test } from "./harness.js";

const find = selector => document.querySelector(selector);

test("keyed elements and their focus survive any reordering", () => {
	let seed = 1;
	const random = n => (seed = seed * 48271 % 2147483647) % n;
	let ids = [];
	mount(document.body, () => h("main", {}, ids.map(id => h("input", { key: id, id })), h("hr")));
	for (let round = 0; round < 500; round++) {
		const before = ids.map(id => find(`#${id}`));
		const focused = before[random(before.length)];
		focused?.focus();
		let blurred = false;
		focused?.addEventListener("blur", () => blurred = true);
		ids = [];
		for (const id of "abcdefg") if (random(4)) ids.splice(random(ids.length + 1), 0, id);
		drawNow();
		equal(Array.from(find("main").children, child => child.id), [...ids, ""]);
		ok(before.every(element => element.isConnected === ids.includes(element.id)), "an element was replaced");
		if (focused?.isConnected) ok(document.activeElement === focused && !blurred, "the focus was lost");
		else if (focused) equal(document.activeElement.tagName, "MAIN");
	}
});

test("typed text, its selection and an open section survive a change around them", () => {
	let notice = "";
	mount(document.body, () => [notice && h("p", { key: "notice" }, notice), h("details", { title: notice }, h("input", { value: "call" }))]);
	find("details").open = true;
	find("input").focus();
	find("input").setRangeText(" on Monday", 4, 4, "select");
	notice = "New friend";
	drawNow();
	const { value, selectionStart, selectionEnd } = document.activeElement;
	equal([find("p").textContent, find("details").open, value, selectionStart, selectionEnd], [notice, true, "call on Monday", 4, 14]);
});

test("a property that is left out is removed", () => {
	let props = { href: "#me", hidden: true, className: "act", ariaCurrent: "page", tabIndex: -1, "data-badge": "" };
	mount(document.body, () => h("a", props, 0));
	equal(find("a").attributes.length, 6);
	props = {};
	drawNow();
	equal(document.body.innerHTML, "<a>0</a>");
});

test("a component's state and its mount signal end with its key", () => {
	const log = [];
	const person = component(first => () => h("p", {
		onmount(_, signal) {
			log.push(`open ${first.key}`);
			signal.onabort = () => log.push(`close ${first.key}`);
		},
	}));
	let key = "ana";
	mount(document.body, () => person({ key }));
	drawNow();
	key = "ben";
	drawNow();
	equal(log, ["open ana", "close ana", "open ben"]);
});

test("a view cannot start a request", async () => {
	let requests = 0;
	let result;
	const resource = new Resource(async () => requests++);
	mount(document.body, () => void (result ??= resource.refresh()));
	ok(await result.then(() => false, () => true), "the request was accepted");
	equal(requests, 0);
});

test("an action runs once at a time, and its error is always shown", async () => {
	const action = new Action();
	const problems = [];
	let shown = true;
	addEventListener("problem", event => problems.push(event.detail));
	mount(document.body, () => shown && action.error);
	equal(await Promise.all([action.run(async () => {}), action.run(async () => {})]), [true, false]);
	await action.run(() => Promise.reject("first"));
	equal([document.body.textContent, problems], ["first", []]);
	shown = false;
	await action.run(() => Promise.reject("second"));
	equal(problems, ["second"]);
});

test("a save keeps what was typed meanwhile", () => {
	const edits = new Edits({ name: "ana ", team: "Red" });
	const sent = edits.typed;
	edits.set({ team: "Blue" });
	edits.saved(sent);
	equal(edits.over({ name: "Ana", team: "Red" }), { name: "Ana", team: "Blue" });
});
