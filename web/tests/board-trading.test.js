/** The names of pins from pictures, and the board's saves of trading pins. */

import { change, eventSize, isOutgrown, source } from "../board/pages/trading/editions.js";
import { nameFromFile, pinsFromFiles } from "../board/pages/trading/filenames.js";
import { confirmLimits } from "../board/pages/trading/limits.js";
import { Store } from "../board/store.js";
import { Refused } from "../lib/api.js";
import words from "../words/board/trading.js";
import { equal, test } from "./harness.js";

test("file names are tidied", () => {
	const names = {
		"Tram.png": "Tram", "03_old-town copy 2.PNG": "Old town", "1. St. Paul.jpeg": "St. Paul", "Notre-Dame - Copy (2).png.png": "Notre-Dame",
		"night%20bus@2x.webp": "Night bus", "ferry_final_v2-512x512.svg": "Ferry", "cafe\u0301.jpg": "Café", "東京タワーのコピー.png": "東京タワー",
		"7 Wonders.png": "7 Wonders", "Pier 9.png": "Pier 9", "Cup Final.png": "Cup Final", "iPhone.png": "iPhone", "Owl (rare).png": "Owl",
		"01.png": "01", "(1).png": "(1)", ".png": ".png", [`${"🚋".repeat(70)}.png`]: "🚋".repeat(55),
	};
	equal(Object.keys(names).map(nameFromFile), Object.values(names));
});

test("the last quarter of a new series is rare, unless the files say which are", () => {
	const pins = (names, wholeSeries = true) => pinsFromFiles(names.map(name => ({ name })), { wholeSeries }).map(pin => pin.name + (pin.rare ? "*" : ""));
	equal(pins(["10.png", "9.png", "2.png", "1.png"]), ["1", "2", "9", "10*"]);
	equal(pins(["a_rare.png", "b.png", "c.png", "Harare.png"]), ["A*", "B", "C", "Harare"]);
	equal(pins(["a.png", "b.png", "c.png", "d.png"], false), ["A", "B", "C", "D"]);
	equal(pins(["tram.jpg", "Tram.png"]), ["Tram", "Tram 2"]);
});

test("only a new or lower limit of a pin with copies needs confirmation", async () => {
	for (const [issued, from, to, asks] of [[1, 150, 15, true], [1, 0, 15, true], [0, 150, 15, false], [1, 150, 150, false], [1, 0, 0, false]]) {
		const editions = limit => ({ places: [], series: [{ editions: [{ id: 101, name: "Tram", issued, limit }] }] });
		equal(await confirmLimits(editions(from), editions(to), async () => false), !asks);
	}
});

test("an older gateway saves a weighted event, but cannot start pacing", async () => {
	let setup = { version: "1", editions: { on: true, series: [], places: [{ id: 1, name: "Stage" }] } };
	async function call(method, request) {
		const [unknown] = JSON.stringify(request).match(/"(draw|paced|certified)"/) ?? [];
		if (unknown) throw new Refused({ code: "invalid_argument", message: `unmarshal message: unknown field ${unknown}` });
		if (method !== source) setup = request;
		return setup;
	}
	const board = { api: { call }, store: new Store({ call }, new AbortController().signal) };
	await board.store.refresh([source]);
	await change(board, editions => void (editions.on = false));
	equal(setup.editions.on, false);
	equal(await change(board, () => {}, { draw: "DRAW_PACED" }).catch(error => error.message), words.notUpgraded);
});

test("fixed limits keep their size when the guest list grows", () => {
	for (const [limitsFixed, guests, size, warns] of [[false, 300, 300, false], [true, 300, 30, true], [true, 35, 30, false]]) {
		const setup = { editions: { paced: true }, attendees: 30, pacedAttendees: 30, limitsFixed, guests };
		equal([eventSize(setup), isOutgrown(setup)], [size, warns]);
	}
});
