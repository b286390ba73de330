/** The browser's side of TestBoardDays. */

import { endOfDay } from "../board/dates.js";

/** Returns the last millisecond of each day of 2027, given the response to GetGames. */
export async function endsOfDays(games) {
	const ends = {};
	window.fetch = async () => Response.json(games, { headers: { "Cross-Origin-Resource-Policy": "same-origin" } });
	for (let n = 1; n <= 365; n++) {
		const day = new Date(Date.UTC(2027, 0, n)).toISOString().slice(0, 10);
		ends[day] = await endOfDay(day);
	}
	return ends;
}
