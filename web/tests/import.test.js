/** The words for an import's notices. */

import { noticeText, skipText, wordNotice } from "../board/pages/guests/notices.js";
import { equal, ok, test } from "./harness.js";

const notice = fields => ({ text: `["a" "b"]`, count: 0, line: 0, column: 0, fixes: [], values: {}, ...fields });

test("a notice is worded from its code and values", () => {
	equal(noticeText(notice({ code: "possible_status", count: 1200, column: 3, values: { value: "No" } })), "1,200 rows have “No” under “Column 3”.");
	const parts = wordNotice(notice({ code: "unreadable_file", values: { cause: "quote", line: "7" } }));
	equal(parts.length, 1);
	ok(parts[0].textContent.includes("on line 7"));
});

test("an unknown code or cause folds the gateway's text away", () => {
	for (const fields of [{ code: "of_a_later_release" }, { code: "unreadable_file", values: { cause: "of_a_later_release" } }]) {
		const [sentence, details] = wordNotice(notice(fields));
		ok(sentence.textContent && !sentence.textContent.includes("["));
		ok(details.matches("details:not([open])") && details.textContent.includes(`["a" "b"]`));
	}
	equal(skipText({ code: "of_a_later_release", reason: "English" }), "Skipped");
});
