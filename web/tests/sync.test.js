/** The update stream, and the store that it fills. */

import { announcementsOf, dismissAll, unread } from "../companion/model/announcements.js";
import { Store } from "../companion/model/store.js";
import { Sync, allTopics } from "../companion/model/sync.js";
import { Visit } from "../companion/model/visit.js";
import { Refused } from "../lib/api.js";
import { change } from "../lib/store.js";
import { equal, test } from "./harness.js";
import { a, advance, modelTest } from "./model.js";
import { pin } from "./tab.js";

const friend = (wearer, friendship, privateNote) => ({ wearer, friendship: String(friendship), privateNote });
const chunk = (version, changed, rest) => ({ seq: "7", epoch: 1, versions: { friends: version }, friends: { changed, removed: [], ...rest } });

/** Plays one stream per argument. Returns the version of the friends that each stream asked for, and the list after each update. */
const follow = async (...streams) => {
	const seen = [];
	a.app.watch = async function* (_, request) {
		for (const updates of streams) {
			seen.push("from " + (request().versions.friends ?? "nothing"));
			yield* updates;
		}
	};
	await new Sync(a.app, a.store, allTopics).run(undefined, () => seen.push(a.store.friends.map(f => f.wearer + (f.privateNote ?? "")).join()));
	return seen;
};

modelTest("chunks", async () => {
	equal(await follow([chunk("", [friend("g", 9)], { replace: true, more: true }), { epoch: 0 }, chunk("v1", [friend("h", 10)]),
		chunk("v2", [friend("i", 11)], { removed: ["h"] })], []), ["from nothing", "f", "h,g", "i,g", "from v2"]);
});

modelTest("reconnect in the middle of a list", async () => {
	equal(await follow([chunk("v1", []), chunk("v2", [friend("g", 2)], { replace: true, more: true })], [chunk("v3", [friend("h", 3)])]),
		["from nothing", "f", "f", "from v1", "h,f"]);
});

modelTest("silence is noticed within 10 seconds while the code is in use", async () => {
	const sync = new Sync(a.app, a.store, allTopics), quick = [];
	a.app.watch = async function* (_, request, { stallMs }) {
		a.app.reconnect = request;
		for (const step of [request, () => advance(300_000), () => sync.keepAlert()]) quick.push((step(), stallMs() < 10_000));
	};
	await sync.run();
	equal(quick, [true, false, true]);
});

modelTest("an older gateway", async () => {
	const requests = [], refusal = new Refused({ code: "invalid_argument" });
	const eachRelease = ["true,true,true,true,true,true", "false,true,true,true,true,true", "false,false,true,true,true,true", "false,false,false,true,true,true",
		"false,false,false,true,true,false", "false,false,false,false,false,false"];
	a.app.watch = async function* (_, request) {
		for (;;) { // an older gateway, which then restarts, and a request that every gateway refuses
			const { topics, badgeRequests, resumeFriends } = request();
			if (requests.push([topics.includes("editions") || topics.includes("holdings"), ...["announcements", "scans", "design"].map(topic => topics.includes(topic)),
				!!badgeRequests, !!resumeFriends].join()) !== 6) throw refusal;
		}
	};
	equal([await new Sync(a.app, a.store, allTopics).run().catch(error => error === refusal), ...requests],
		[true, ...eachRelease, ...eachRelease]);
});

modelTest("announcements, and those that are dismissed", async () => {
	const one = n => ({ id: `a${n}`, dueMs: String(n) }), ids = list => list.map(({ id }) => id).join();
	const apply = async changes => {
		await follow([{ seq: "7", epoch: 1, versions: { announcements: "v" }, announcements: { changed: [], removed: [], ...changes } }]);
		return [ids(announcementsOf(a.store)), ids(unread(a.store))];
	};
	equal(await apply({ replace: true, changed: [one(10), one(8)] }), ["a10,a8", "a10,a8"]);
	dismissAll(a.store);
	equal(await apply({ changed: [one(9)], removed: ["a8"] }), ["a10,a9", "a9"]);
	equal(await apply({ replace: true }), ["", ""]); // a gateway that lags
	equal(await apply({ changed: [one(10)] }), ["a10", ""]);

	await a.store.update(() => {});
	const stored = async () => {
		const store = new Store(a.app, pin);
		await store.load();
		return ids(announcementsOf(store));
	};
	equal(await stored(), "a10");
	await Visit.keepsake(pin);
	equal(await stored(), "");
});

modelTest("without cards", async () => {
	const seen = await follow([chunk("v1", [friend("g", 2, "!"), friend("h", 3, "!")]),
		chunk("v2", [friend("g", 2), friend("h", 4), friend("i", 5)], { replace: true, withoutCards: true })]);
	const during = a.store.state.friends.withoutCards, after = await follow([chunk("v3", [friend("g", 2)], { replace: true })]);
	equal([seen.at(-1), during, after.at(-1), a.store.state.friends.withoutCards], ["i,h,g!", true, "g", false]);
});

// A tab was frozen during a load. When it is shown, it starts another, which reads newer data.
test("overlapping loads", async () => {
	const store = new Store(new EventTarget(), { id: "pin" });
	const write = wearer => change(c => c.put(["memory", "pin", "seen", "ListFriends", ""], { friends: [{ wearer }] }));
	await Promise.all([write("older"), store.load(), write("newer"), store.load()]);
	equal(store.friends[0].wearer, "newer");
});
