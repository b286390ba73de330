/** How the board names the operator who did something. */

import { branding } from "../board/pages/look/items.js";
import { sourceLine } from "../board/pages/look/source.js";
import { finishCard } from "../board/pages/results/finish.js";
import { drawNow, mount } from "../lib/ui/draw.js";
import { ok, test } from "./harness.js";

test("a generated name is never shown", () => {
	const operator = { name: "organiser-0001", label: "Organiser" };
	const members = [{ name: "organiser-3f78", label: "" }, { name: "organiser-0002", label: "Pia" }];
	const labels = { "organiser-0001": "Organiser", "organiser-0002": "Pia", "organiser-3f78": "an organiser", up: "the volunteer", mei: "mei" };
	for (const [name, label] of Object.entries(labels)) {
		const responses = {
			[branding]: { items: [{ name: "logo", saved: true, operator: name, savedMs: "1" }] },
			"ResultService/GetLifecycle": { stage: "STAGE_FINISHED", finishedBy: name, finishedMs: "1" },
			"StaffService/ListStaff": { members },
		};
		const board = { operator, store: { get: method => responses[method], now: () => 1 } };
		mount(document.body, () => [sourceLine(board, { name: "logo", label: "the logo" }), finishCard(board)]);
		drawNow();
		const text = document.body.innerText;
		ok(text.includes(`Saved by ${label},`) && text.includes(` by ${label}.`), text);
	}
});
