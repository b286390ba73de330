/** Web addresses in announcements. The mail's tests read linked.json too. */

import { drawNow, h, mount } from "../lib/ui/draw.js";
import { withLinks } from "../lib/ui/linked.js";
import { equal, test } from "./harness.js";

test("links the addresses, and keeps the text", async () => {
	const cases = await (await fetch("/web/tests/linked.json")).json();
	mount(document.body, () => Object.keys(cases).map(text => h("p", {}, withLinks(text))));
	drawNow();
	const linksIn = p => Array.from(p.children, link => link.getAttribute("href"));
	equal(Array.from(document.querySelectorAll("p"), p => [p.textContent, linksIn(p)]), Object.entries(cases));
});
