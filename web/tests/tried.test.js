/** Declined trades, request ids, worn copies, stored certificates, and refusals that end with time. */

import { Certificates } from "../companion/model/certificates.js";
import { bestSwap, copyToGive } from "../companion/model/editions.js";
import { Trading } from "../companion/model/trading.js";
import { describe } from "../companion/view/screen.js";
import { Refused } from "../lib/api.js";
import words from "../words/trading.js";
import { equal, test } from "./harness.js";
import { a, modelTest } from "./model.js";
import { until } from "./tab.js";

const editions = { on: true, series: [], places: [1, 2, 3].map(id => ({ id, limit: 0, weight: 0, firstDay: "", lastDay: "" })) };
const copies = [1, 2].map(number => ({ edition: 1, number }));
const sent = id => ({ id, sender: "w", recipient: "f", copy: copies[1], wanted: 2 });
const update = (offers, epoch = 1) => a.store.update(() =>
	a.store.set({ editions, holdings: { day: "2030-01-04", copies, offers, visited: [], trades: [] }, position: { seq: "1", epoch } }));

modelTest("a declined trade is not suggested again, to either side", async () => {
	const trading = new Trading(a.app, a.store);
	const suggested = () => trading.spares.map(spares => bestSwap(trading.entries, spares)?.get.id ?? "none");
	a.app.call = async () => ({ friends: ["f", "g"].map(wearer => ({ wearer, has: [2, 3], lacks: [1] })) });
	trading.run(new AbortController().signal);
	await update([sent("5")]);
	await update([], 2);
	trading.loadSpares();
	await until(() => trading.spares.length);
	equal(suggested(), [2, 2]); // a restore ended it

	await update([sent("6")], 2);
	await Promise.all([trading.answer(sent("6"), false), update([], 2)]);
	equal(suggested(), [2, 2]); // the wearer withdrew it

	await update([sent("7")], 2);
	await update([], 2);
	equal(suggested(), [3, 2]);

	const received = { id: "8", sender: "f", recipient: "w", copy: { edition: 3, number: 1 }, wanted: 1 };
	await update([received], 2);
	await update([], 2);
	equal(suggested(), [3, 2]); // the friend withdrew it

	await update([received], 2);
	await Promise.all([trading.answer(received, false), update([], 2)]);
	equal(suggested(), ["none", 2]);
});

modelTest("an offer keeps its request id until it has a result", async () => {
	const trading = new Trading(a.app, a.store);
	const failures = ["unavailable", "", "invalid_argument", ""];
	const ids = [];
	a.app.call = async (_, { requestId }) => {
		const code = failures[ids.push(requestId) - 1];
		if (code) throw new Refused({ code });
		return sent("5");
	};
	await update([sent("5")]);
	const offer = () => trading.offer("f", trading.entries.get(1)).then(() => "sent", error => error.code);
	equal([await offer(), await offer(), await offer()], ["unavailable", "sent", "sent"]);
	equal(ids.map(id => id ? ids.indexOf(id) : "none"), [0, 0, 2, "none"]);
});

test("a pause has its reason and the remaining time", () => {
	const text = refusal => describe(Object.assign(new Refused({}), { metadata: { refusal, wait_ms: "61000", due_ms: "1910000000000" } }));
	equal([text("JUST_DECLINED"), text("OFFERS_PAUSED")], [words.justDeclined({ n: 2 }), words.offersPaused({ n: 2 })]);
	equal(/2030.*common spares/.test(text("YOUNG_SESSION")), true);
});

modelTest("offering and accepting give the same copy, even if it is worn", async () => {
	const trading = new Trading(a.app, a.store);
	await update([]);
	equal(copyToGive({ ...trading.entries.get(1), worn: 2 }).number, trading.numberInReturn({ sender: "f", wanted: 1 }));
});

modelTest("a corrected name does not replace a complete certificate", async () => {
	const app = { online: true };
	const certificates = new Certificates(app, a.store);
	async function download(served) {
		app.call = async () => ({ certificate: btoa(JSON.stringify(served)) });
		return JSON.parse(new TextDecoder().decode(await certificates.get(copies[0])));
	}
	await update([]);
	await a.store.update(() => a.store.set({ editions: { ...editions, places: [{ ...editions.places[0], certified: true }] } }));
	await download({ award: 7, name: "Tram" });
	equal([await download({ award: 7 }), await download({ award: 9 })], [{ award: 7, name: "Tram" }, { award: 9 }]);
});
