/** The backoff between calls. */

import { Pauses, Refused } from "../lib/api.js";
import { equal, test } from "./harness.js";

test("the shortest and longest delays", () => {
	equal([0, 1].flatMap(random => {
		Math.random = () => random;
		return [new Pauses().next(), new Pauses().next(Object.assign(new Refused({}), { retryAfterMs: 10_000 }))];
	}), [160, 10_000, 240, 15_000]);
});
