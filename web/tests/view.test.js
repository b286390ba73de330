import { call } from "../lib/api.js";
import { Action } from "../lib/ui/action.js";
import { h, mount } from "../lib/ui/draw.js";
import { equal, test } from "./harness.js";
import { until } from "./tab.js";
import { click, clickNow, fill, keys, respond } from "./view.js";

test("a form is busy, fails and then saves", async () => {
	const saving = new Action();
	const find = selector => document.querySelector(selector);
	function onsubmit(event) {
		event.preventDefault();
		void saving.run(() => call("SetCard", { name: find("input").value }));
	}
	mount(document.body, () => h("form", { onsubmit },
		h("input"),
		h("button", { "data-subject": "card", ariaDisabled: String(saving.busy) }, "Save"),
		h("p", {}, saving.error?.code)));

	const names = [];
	const firstResponse = Promise.withResolvers();
	respond("SetCard", ({ name }) => {
		names.push(name);
		return names.length === 1 ? firstResponse.promise : {};
	});
	await fill("input", "Ana");
	await click("button");
	await until(() => find("button").ariaDisabled === "true");
	await clickNow("button");
	firstResponse.reject({ code: "not_found" });
	await until(() => find("p").textContent === "not_found");

	await fill("input", "Ben");
	await keys("\r");
	await until(() => !find("p").textContent);
	equal(names, ["Ana", "Ben"]);
});
