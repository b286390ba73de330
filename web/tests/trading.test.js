/** The album, suggested swaps, packs, the news of trades and scanned signs. */

import { editSigns, holdSign } from "../companion/model/address.js";
import { albumPages, bestSwap, entriesOf } from "../companion/model/editions.js";
import { loadLook, saveLook } from "../companion/model/look.js";
import { Signs } from "../companion/model/signs.js";
import { Trading } from "../companion/model/trading.js";
import { offerCard, tradeCards } from "../companion/view/trade-offers.js";
import { naming } from "../companion/view/trade-pin.js";
import { Refused } from "../lib/api.js";
import { showBrand } from "../lib/brand.js";
import { pictureIn } from "../lib/enamel-picture.js";
import { drawNow, mount } from "../lib/ui/draw.js";
import words from "../words/trading.js";
import { equal, test } from "./harness.js";
import { a, advance, modelTest } from "./model.js";
import { until } from "./tab.js";
import { click, clickNow } from "./view.js";

const edition = (id, limit = 0) => ({ id, limit, weight: 1, firstDay: "", lastDay: "" });
const series = (number, firstDay, lastDay) => ({ number, firstDay, lastDay, editions: [edition(100 * number + 1), edition(100 * number + 2), edition(100 * number + 10, 40)] });
const editions = { on: true, series: [series(1, "", "2030-01-03"), series(2, "2030-01-04", "2030-01-06"), series(3, "2030-01-07", "")], places: [edition(9)] };
const holdings = (ids, rest) =>
	({ day: "2030-01-04", packs: 1, packsLeftToday: 3, nextPack: 1, copies: ids.map((id, i) => ({ edition: id, number: i + 1 })), offers: [], visited: [], trades: [], ...rest });
/** The id of an offer after the first restore. */
const restored = seq => String(2 ** 40 + seq);

test("the album and the best swap", () => {
	const entries = entriesOf({ editions, holdings: holdings([101, 101, 201, 201, 201, 210, 210]) }), { pages, next } = albumPages(entries);
	equal([pages.map(page => page.series?.number ?? "places"), next.number], [[2, "places", 1], 3]);
	equal([[], [101]].map(ids => entriesOf({ editions: { ...editions, on: false }, holdings: holdings(ids) }).size), [0, 10]);
	const swap = (has, lacks) => (found => found ? [found.give.id, found.get.id] : "none")(bestSwap(entries, { has, lacks }));
	equal(swap([202, 102], [101, 201]), [201, 102]); // the most spares, for a pin that has left the packs
	equal(swap([202, 110], [201, 210]), [210, 110]);
	equal(swap([202, 110], [201]), [201, 202]);
	equal(swap([202], [210]), "none");
	equal(swap([101], [201]), "none"); // the response is out of date
});

test("a keepsake has the uploaded pictures of owned pins", async () => {
	await saveLook({ name: "Event", collectibles: [], editions: { 1: "/web/icon-192.png", 2: "/web/icon-180.png" } }, [], [1]);
	showBrand((await loadLook()).look);
	const [owned, missing] = await Promise.all([1, 2].map(edition => pictureIn({ edition }, 64)));
	equal([owned.src.startsWith("blob:"), owned.width, !!missing], [true, 192, false]);
});

modelTest("lost responses, news and a restore", async () => {
	const { app, store } = a, trading = new Trading(app, store), { signal } = new AbortController(), asked = [];
	const update = (epoch, ...held) => store.update(() => store.set({ editions, holdings: holdings(...held), position: { seq: "1", epoch } }));
	const trade = (id, number) => ({ id, sender: "w", copy: { edition: 201, number } }), news = () => trading.news.map(({ id }) => id);
	async function loseResponse() {
		const closed = new AbortController();
		app.call = async (_, { pack }) => { throw (asked.push(pack), new Refused({ code: "unavailable" })); };
		await trading.openPack({ signal: closed.signal, failed: () => closed.abort() }).catch(() => {});
	}
	trading.run(signal);
	await update(1, [201], { trades: [trade("5", 1)] });
	equal(news(), []);

	await loseResponse();
	await update(1, [201, 201, 202, 202], { packs: 0, nextPack: 2, trades: [trade("5", 1), trade("6", 2)] });
	equal([trading.packs, news()], [1, ["6"]]);
	app.call = async (_, { pack }) => (asked.push(pack), { copies: [{ edition: 201 }, { edition: 202 }, { edition: 202 }] });
	equal([(await trading.openPack({ signal })).copies.map(copy => copy.isNew), asked, trading.packs], [[false, true, false], [1, 1], 0]);

	trading.dismiss(trading.news);
	await loseResponse();
	app.call = async () => ({ friends: [{ wearer: "f" }], issued: {} });
	trading.loadSpares();
	await until(() => trading.spares.length);
	await update(2, [], { packs: 0, nextPack: 3, trades: [trade(restored(5), 1)] });
	equal([trading.packs, trading.spares.length, news()], [0, 0, []]);
	await update(2, [], { trades: [trade(restored(5), 1), trade(restored(6), 2)] });
	equal(news(), [restored(6)]);

	let attempts = 0;
	app.call = async () => { if (attempts++) return { edition: 9, number: 4, again: true }; throw new Refused({ code: "unavailable" }); };
	await editSigns(() => [{ code: "first" }, { code: "second" }]);
	const signs = new Signs({ app, store, trading, signal });
	signs.run();
	await until(() => signs.outcomes.length === 2);
	equal([signs.outcomes.map(outcome => outcome.again), await editSigns(all => all)], [[false, true], []]);
});

modelTest("signs that had to wait are sent with the gateway's time of their scan", async () => {
	const dayMs = 86_400_000, { store } = a, sent = [];
	const app = Object.assign(new EventTarget(), { wearer: "w", nowMs: 100 * dayMs }); // the device's date is decades ahead
	const refusal = why => Object.assign(new Refused({ code: "failed_precondition" }), { metadata: { refusal: why } });
	const responses = [{ number: 1 }, new Refused({ code: "invalid_argument" }), { number: 2 }, refusal("WRONG_DAY"), { number: 3 }];
	app.call = async (_, { code, scannedMs }) => {
		sent.push(`${code} ${scannedMs ? Math.round(scannedMs / dayMs) : "now"}`);
		if (responses[0] instanceof Refused) throw responses.shift();
		return responses.shift();
	};
	await editSigns(() => [{ code: "released" }]);
	for (const [code, account] of [["unjoined"], ["party", app], ["party", app], ["party", app]]) {
		history.replaceState(null, "", `#place=${code}`);
		await holdSign(account);
		advance(dayMs);
		app.nowMs += dayMs;
	}
	const signs = new Signs({ app, store, trading: new Trading(app, store), signal: new AbortController().signal });
	signs.run();
	await until(() => signs.outcomes.length === 3);
	equal(sent, ["released now", "unjoined 100", "unjoined 100", "party 101", "party 102"]);
	equal([signs.outcomes.map(outcome => outcome.number), await editSigns(all => all)], [[1, 2, 3], []]);
});

modelTest("an offer that ends without a trade is reported once", async () => {
	const { app, store } = a, trading = new Trading(app, store), offer = id => ({ id, sender: "w", recipient: "f", copy: { edition: 201, number: 1 } });
	const update = (...held) => store.update(() => store.set({ editions, holdings: holdings(...held) }));
	async function ended(...held) {
		await update([201], { offers: [offer("5")] });
		await update(...held);
		return trading.takeEnded()?.id ?? "none";
	}
	trading.run(new AbortController().signal);
	equal([await ended([201]), trading.takeEnded()], [201, undefined]);
	equal(await ended([], { trades: [offer("5")] }), "none");
	equal(await ended([]), "none"); // another trade took the copy
	equal(await ended([201], { offers: [offer(restored(5))] }), "none");
	app.call = async () => ({});
	await trading.answer(offer("5"), false);
	equal(await ended([201]), "none");
});

modelTest("a second Accept waits for the cards to settle, and asks about the last copy", async () => {
	const { app, store } = a, trading = new Trading(app, store), visit = { app, store, trading }, accepted = [];
	const offers = ["5", "6", "7"].map(id => ({ id, sender: "f", recipient: "w", copy: { edition: 202, number: Number(id) }, wanted: 201 }));
	let shown = offers;
	const settled = () => until(() => !document.querySelector("[data-settling]"));
	const accept = i => document.querySelectorAll(".accept")[i];
	app.call = async (_, { offer }) => accepted.push(offer);
	await store.update(() => store.set({ editions, holdings: holdings([201, 201], { offers }) }));
	mount(document.body, () => tradeCards({ visit, cards: shown.map(offer => offerCard(visit, offer)) }));
	equal([accept(0).ariaDisabled, document.querySelector("h2").textContent], [null, "A friend offers a trade"]);
	equal(naming(words.swapped, ""), ["Traded with a friend!"]);

	await settled();
	shown = offers.slice(1);
	// The timers of this redraw start after the click, so the button is still settling on a slow machine.
	const { setTimeout } = window;
	const timers = [];
	window.setTimeout = (...timer) => void timers.push(timer);
	drawNow();
	window.setTimeout = setTimeout;
	await clickNow(() => accept(0));
	for (const timer of timers) setTimeout(...timer);
	await settled();
	equal(accepted, []);

	await click(() => accept(0));
	await until(() => accepted.length);
	await click(() => accept(1));
	await until(() => document.querySelector("dialog[open]") || accepted.length > 1);
	equal(accepted, ["6"]);
});
