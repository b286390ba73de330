/** The gateway's time on a phone whose date is wrong. */

import { gatewayNow, readClock } from "../lib/clock.js";
import { equal, test } from "./harness.js";

test("wrong dates", () => {
	const hour = 3_600_000, start = Date.now();
	const hoursLater = (hours, errorBefore, errorAfter) => {
		Date.now = () => start + errorBefore * hour;
		const reading = readClock(start);
		Date.now = () => start + (hours + errorAfter) * hour;
		return (gatewayNow(reading) - start) / hour;
	};
	equal([[0, 0], [120, 120], [120, 0], [-120, -120], [-120, 0], [-1, -1], [1, 1]].map(errors => hoursLater(3, ...errors)), [3, 3, 3, 3, 3, 3, 3]);
	equal(hoursLater(3, 0, -120), 0); // the time never precedes the last reading
});
