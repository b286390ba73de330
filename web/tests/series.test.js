/** Completed series, the days that remain for packs, and crossed offers. */

import { closingDay, nextPackDay } from "../companion/model/calendar.js";
import { settleCrossed } from "../companion/model/crossed.js";
import { albumPages, completePages, entriesOf } from "../companion/model/editions.js";
import { Trading } from "../companion/model/trading.js";
import { takeCompleted } from "../companion/view/trade-complete.js";
import { equal, test } from "./harness.js";
import { a, modelTest } from "./model.js";

/** Two common pins, a rare one and a withdrawn one. */
const pinsOf = base => [{ id: base + 1, weight: 1 }, { id: base + 2, weight: 1 }, { id: base + 3, weight: 1, limit: 4 }, { id: base + 4, weight: 0 }];
const series = [
	{ number: 1, firstDay: "", lastDay: "2030-01-03", editions: pinsOf(100) },
	{ number: 2, firstDay: "2030-01-06", lastDay: "", editions: pinsOf(200) },
];
const editions = { on: true, series, places: [] };
const owning = (...ids) => ({ editions, holdings: { day: "2030-01-02", copies: ids.map(edition => ({ edition, number: 1 })) } });
const closingAt = (time, zone = { offsetQuarters: 36 }) => ({ closesMs: String(Date.parse(`${time}+09:00`)), zone });

test("rare and withdrawn pins do not count, and only an owner sees a withdrawn pin", () => {
	equal([owning(101, 103, 104), owning(101, 102)].map(state => completePages(entriesOf(state)).length), [0, 1]);
	equal([owning(), owning(104)].map(state => albumPages(entriesOf(state)).pages[0].entries.length), [3, 4]);
});

test("no pack or series is promised after the closing", () => {
	const next = (day, packsLeftToday, games, options) => nextPackDay({ editions, games, holdings: { day, packsLeftToday } }, options);
	const midnight = closingAt("2030-01-03T00:00");
	equal([next("2030-01-01", 0, midnight), next("2030-01-02", 1, midnight), next("2030-01-02", 0, midnight)], ["2030-01-02", "2030-01-02", ""]);
	equal(next("2030-01-02", 1, midnight, { after: 1 }), "");
	equal([next("2030-01-03", 0), next("2030-01-03", 0, closingAt("2030-01-05T18:00"))], ["2030-01-06", ""]);
	equal(closingDay({ games: closingAt("2030-01-03T00:00", { offsetQuarters: 40, nextSlot: 1, nextOffsetQuarters: 36 }) }), "2030-01-02");
	equal([undefined, midnight].map(games => !!albumPages(entriesOf({ ...owning(), games })).next), [true, false]);
});

modelTest("a series is celebrated once, after dialogs, and not on a new device", () => {
	const { app, store } = a;
	function celebrated(...ids) {
		store.set(owning(...ids));
		return takeCompleted({ store, trading: new Trading(app, store) }).map(page => page.series.number);
	}
	equal([celebrated(101, 102), celebrated(101, 102)], [[], []]);
	const dialog = document.body.appendChild(document.createElement("dialog"));
	dialog.show();
	equal(celebrated(201, 202), []);
	dialog.remove();
	equal([celebrated(201, 202), celebrated(201), celebrated(201, 202)], [[2], [], []]);
});

test("the later of two crossed offers accepts the same terms, or else gives way", async () => {
	const mine = { id: "10", recipient: "f", copy: { edition: 101 }, wanted: 102 };
	async function answers(id, wanted) {
		const given = [];
		const offers = [mine, { id, sender: "f", copy: { edition: 102 }, wanted }];
		await settleCrossed({ offers, answer: (offer, accept) => given.push(offer.id, accept), reportEnded: () => given.push("reported") }, "f");
		return given;
	}
	equal([await answers("9", 101), await answers("9", 103), await answers("9", 0), await answers("11", 101)], [["9", true], ["10", false, "reported"], [], []]);
});
