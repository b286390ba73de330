/** The states of the board's pages and of its editor, against a scripted API. */

import { Editor } from "../board/editor.js";
import { Store } from "../board/store.js";
import { Refused } from "../lib/api.js";
import { drawNow, mount } from "../lib/ui/draw.js";
import { Resource } from "../lib/ui/resource.js";
import words from "../words/board/console.js";
import { equal, ok, test } from "./harness.js";
import { until } from "./tab.js";
import { click, fill } from "./view.js";

const find = selector => document.querySelector(selector);
const unavailable = () => Promise.reject(new Refused({ code: "unavailable" }));
const operator = { games: "test", label: "Olga", roles: ["register", "support", "audit", "direct", "organiser"], ended: new AbortController().signal };

for (const [state, call] of Object.entries({ "has not answered": () => new Promise(() => {}), "is unavailable": unavailable })) {
	test(`every page draws while the gateway ${state}`, async () => {
		addEventListener("error", event => ok(false, event.error.stack));
		const api = { call, desk: call };
		const store = new Store(api, operator.ended);
		for (const name of Object.keys(words.pages)) {
			const { page: create } = await import(`../board/pages/${name}.js`);
			const page = create({ operator, api, store, may: () => true });
			mount(document.body, page.draw);
			const opened = Promise.all([store.follow(page.needs ?? []), page.open?.(new URLSearchParams(), operator.ended)]);
			if (call === unavailable) await opened;
			drawNow();
			ok(find("h1")?.textContent, `${name} has no heading`);
			ok(!/undefined|NaN|\[object/.test(document.body.innerText), `${name} shows: ${document.body.innerText}`);
		}
	});
}

/** Shows an editor for one number, which is 300 at first. */
function showEditor({ load, write }) {
	const source = new Resource(load);
	source.set({ version: "1", values: { cap: "300" } });
	const save = (values, version) => source.save(() => write(values, version));
	const editor = new Editor({ operator }, { name: "limit", labels: { cap: "Cap" }, source, read: () => source.value, save });
	mount(document.body, () => editor.draw(() => editor.field("cap")));
	return editor;
}

test("an editor keeps a saved value if the reload fails", async () => {
	const editor = showEditor({ load: unavailable, write: async () => {} });
	await fill("input", "900");
	await click("#limit-save");
	await editor.saving.finished;
	equal([find("input").value, editor.isEdited], ["900", false]);
});

test("an editor keeps what is typed during a save", async () => {
	const response = Promise.withResolvers();
	const editor = showEditor({ load: async () => ({ version: "2", values: { cap: "900" } }), write: () => response.promise });
	await fill("input", "900");
	await click("#limit-save");
	equal(find("#limit-save").ariaDisabled, "true");
	await fill("input", "300");
	response.resolve();
	await until(() => !find("#limit-save").ariaDisabled);
	equal([find("input").value, editor.isEdited, !!find(".callout")], ["300", true, false]);
});

test("an editor replaces another organiser's value only at a second press", async () => {
	const sent = [];
	async function write({ cap }, version) {
		sent.push(`${cap} over ${version}`);
		if (version === "1") throw new Refused({ code: "aborted", reason: "STALE" });
	}
	showEditor({ load: async () => ({ version: "2", values: { cap: "500" } }), write });
	await fill("input", "900");
	await click("#limit-save");
	await until(() => find(".callout")?.textContent.includes("500"));
	equal(sent, ["900 over 1"]);
	await click("#limit-save");
	equal(sent, ["900 over 1", "900 over 2"]);
});
