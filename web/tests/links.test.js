/** Links that a mail gateway has rewritten. */

import { parseCode } from "../lib/code.js";
import { repairLink } from "../lib/rewritten.js";
import { equal, test } from "./harness.js";

test("repairs", () => {
	const links = {
		"/#place%3Dabc?utm=1": "/#place=abc",
		"/#pin%3Dabc": "/#pin=abc", "/%2523pin%253Dabc": "/#pin=abc", "/?lang=fr%23pin=abc": "/?lang=fr#pin=abc",
		"/#pin=abc?utm_source=a&utm_medium=b": "/#pin=abc", "/?a=1#pin=abc&badge=12&mc_eid=3": "/?a=1#pin=abc&badge=12",
		"/#tap=X&n=A%26B%3F?utm_source=a": "/#tap=X&n=A%26B%3F", "/#tap%3DX%26n%3DA%2520B": "/#tap=X&n=A%20B", "/#tap=X&n=pin%3D%26": "/#tap=X&n=pin%3D%26",
		"/board#staff%3Da-b%3Futm%3D1": "/board#staff=a-b", "/board#token=a.b_c&utm=1": "/board#token=a.b_c",
		"/board#guests?list=a&q=pin%3D": "/board#guests?list=a&q=pin%3D", "/check#eJw": "/check#eJw",
	};
	for (const [link, want] of Object.entries(links)) equal(repairLink(link), want);
	equal(parseCode("Join: https://a.example/%2523pin%253Dabcdefghijklmnop%2526utm."), "abcdefghijklmnop");
});

// The result goes into the address bar.
test("no repair changes what precedes the link's fragment", () => {
	const parts = ["", "#", "%23", "%2523", "pin", "tap", "=", "%3D", "%25", "%", "&", "?", "n", "/"], start = "https://a.example/";
	const extend = links => links.flatMap(link => parts.map(part => link + part));
	equal(extend(extend(extend(extend([start])))).filter(link => !repairLink(link).startsWith(start) || repairLink(link).length > link.length), []);
});
