/** The functions that Safari 17.0 lacks. */

import { equal, test } from "./harness.js";

test("checkVisibility is supplied", async () => {
	delete Element.prototype.checkVisibility;
	await import("../lib/polyfill.js?again");
	const outer = document.body.appendChild(document.createElement("div")), inner = outer.appendChild(document.createElement("button"));
	equal(inner.checkVisibility(), true);
	outer.hidden = true;
	equal(inner.checkVisibility(), false);
});
