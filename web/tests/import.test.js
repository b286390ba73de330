/** The words for an import's notices. */

import { choiceControls, describe, noChoices } from "../board/pages/guests/choices.js";
import { importView } from "../board/pages/guests/import.js";
import { noticeText, skipText, wordNotice } from "../board/pages/guests/notices.js";
import { sortNotices } from "../board/pages/guests/questions.js";
import { mount } from "../lib/ui/draw.js";
import { equal, ok, test } from "./harness.js";
import { click, fill, keys } from "./view.js";

const notice = fields => ({ text: `["a" "b"]`, count: 0, line: 0, column: 0, fixes: [], values: {}, ...fields });

function drawn(view) {
	const element = document.body.appendChild(document.createElement("div"));
	mount(element, view);
	return element;
}

const partsOf = one => Array.from(drawn(() => wordNotice(one)).children);

test("a notice is worded from its code and values", () => {
	equal(noticeText(notice({ code: "possible_status", count: 1200, column: 3, values: { value: "No" } })), "1,200 rows have “No” under “Column 3”.");
	const parts = partsOf(notice({ code: "unreadable_file", values: { cause: "quote", line: "7" } }));
	equal(parts.length, 1);
	ok(parts[0].textContent.includes("on line 7"));
});

test("an unknown code or cause folds the gateway's text away", () => {
	for (const fields of [{ code: "of_a_later_release" }, { code: "unreadable_file", values: { cause: "of_a_later_release" } }]) {
		const [sentence, details] = partsOf(notice(fields));
		ok(sentence.textContent && !sentence.textContent.includes("["));
		ok(details.matches("details:not([open])") && details.textContent.includes(`["a" "b"]`));
	}
	equal(skipText({ code: "of_a_later_release", reason: "English" }), "Skipped");
});

test("a question about empty cells counts those", () => {
	equal(noticeText(notice({ code: "possible_status", count: 9, column: 2, values: { column: "Coming", value: "yes", empty: "1" } })),
		"1 row has nothing under “Coming”. The others have “yes”.");
});

test("an answer is worded without the digest of its rows", () => {
	equal(describe("answer", "hidden_rows@0123abcd=skip", {}), describe("answer", "hidden_rows=skip", {}));
	ok(describe("answer", "hidden_rows@0123abcd=skip", {}) !== describe("answer", "hidden_rows@0123abcd=keep", {}));
});

test("an older gateway's text is shown, and its choices can be undone", async () => {
	const old = (code, text) => notice({ code, text, values: undefined });
	equal(partsOf(old("unreadable_file", "English")).map(part => part.textContent), ["English"]);
	equal(skipText({ line: 2, reason: "English" }), "English");
	const notices = [old("choice_not_applied", `The earlier choice "name=Wer" was not applied.`), old("similar_list", "English")];
	const response = { notices, columns: [], skippedRows: [], choices: { sheet: "", column: ["email=Mail", "name=Wer"], status: [], skip: ["Table=B"] } };
	equal(sortNotices(response).notes.length, 2);
	let sent;
	const controls = choiceControls({ get: noChoices, set: choices => { sent = choices; } });
	drawn(() => controls.inForce({ options: {}, response }));
	await click("summary");
	await click("button");
	equal(sent, { ...noChoices(), skip: ["Table=B"] });
});

test("a failed preview has details for the volunteer, and its request suits an older gateway", async () => {
	let sent;
	const upload = (_, request) => {
		sent = request;
		return Promise.reject(new TypeError("the cause"));
	};
	const element = drawn(importView({ api: { upload }, store: { get() {}, resource: () => ({}) } }, () => {}).draw);
	const form = element.querySelector("details form");
	const failure = element.querySelector(".import-decision .error"), shown = new Promise(resolve => {
		new MutationObserver(() => failure.textContent && resolve()).observe(failure, { childList: true });
	});
	await click(() => form.closest("details").querySelector("summary"));
	await fill(() => form.querySelector("input"), "3");
	await keys("\r");
	await shown;
	ok(failure.querySelector("details")?.textContent.includes("the cause"));
	ok(!("answer" in sent.options.choices));
});
