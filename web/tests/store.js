/** The browser's side of TestStore and TestLeaveWhileCreatingStore. */

import { change, get } from "../lib/store.js";

/** Lists the store's faults. Each import with another query is a separate instance, as in another tab. */
export async function faults() {
	const tabs = await Promise.all([1, 2, 3].map(n => import("/web/lib/store.js?" + n))), [{ change, get }, other] = tabs, faults = [];
	const check = (what, got, want) => JSON.stringify(got) === JSON.stringify(want) || faults.push(what + ": " + JSON.stringify(got));
	const increment = async c => {
		const n = (await c.get(["n"]) ?? 0) + 1;
		c.put(["n"], n);
		return n;
	};
	const counted = await Promise.all(tabs.flatMap(tab => [1, 2, 3, 4, 5].map(() => tab.change(increment))));
	check("concurrent increments", [new Set(counted).size, await get(["n"])], [15, 15]);

	let runs = 0;
	await change(async c => {
		c.put(["run", ++runs], await increment(c));
		if (runs === 1) await other.change(c => c.put(["n"], 100));
	});
	check("a conflict with a blind write", await change(c => c.list(["run"])), [101]);

	change(increment), change(c => c.put(["n"], 7)), change(increment);
	check("call order", await get(["n"]), 8);
	check("an invalid key", [await change(c => (c.put(["n"], 0), c.put([NaN], 0))).catch(e => e.name), await get(["n"])], ["DataError", 8]);

	await change(c => [1, 3, 5].forEach(n => c.put(["list", n, "x"], n)));
	const view = async c => [await c.list(["list"], 0, 2), await c.get(["list", 1, "x"]), await c.get(["list", 2])];
	check("own writes", await change(c => (c.delete(["list", 1]), c.put(["list", 2], 2), view(c))), [[2, 3], null, 2]);
	check("committed writes", await change(view), [[2, 3], null, 2]);

	await change(c => c.put(["large"], Array.from({ length: 50_000 }, Math.random)));
	for (const tab of tabs) check("a large value", (await tab.get(["large"])).length, 50_000);

	const { commit } = IDBTransaction.prototype;
	IDBTransaction.prototype.commit = function () {
		commit.call(this);
		if (this.mode === "readonly") return;
		IDBTransaction.prototype.commit = commit;
		throw new DOMException("connection lost", "UnknownError");
	};
	check("an error after the commit", [await change(increment), await get(["n"])], [9, 9]);

	const { transact } = await import("/web/lib/database.js");
	await transact("readonly", store => (store.transaction.db.close(), []));
	check("a silently closed connection", await change(increment), 10);

	await transact("readwrite", store => [store.put(16383, ["revision"])]);
	check("the revision wraps", [await change(increment), await other.change(increment), await get(["revision"])], [11, 12, 1]);

	check("support", await (await import("/web/lib/support.js")).missingFeature(), "");
	const pin = await (await import("/web/lib/pin.js")).SoftwarePin.of("A");
	check("a stored key signs", (await pin.prove(new Uint8Array(32))).signature.length, 64);
	return faults;
}

/** Increments two values in each change, without end. */
export const keepWriting = () => new Promise(async started => {
	for (;; started(true)) await change(async c => { for (const key of "ab") c.put([key], (await c.get([key]) ?? 0) + 1); });
});

/** Increments the same values, and reports whether they were equal. */
export const writeOnce = () => change(async c => {
	const a = await c.get(["a"]), b = await c.get(["b"]);
	c.put(["a"], a + 1), c.put(["b"], b + 1);
	return a > 0 && a === b;
});

/** Starts to create the database, and never finishes. */
export const keepCreating = () => new Promise(creating => {
	const { createObjectStore } = IDBDatabase.prototype;
	IDBDatabase.prototype.createObjectStore = function (name) {
		const store = createObjectStore.call(this, name), stayBusy = () => { store.get(0).onsuccess = stayBusy; };
		stayBusy();
		creating(true);
	};
	get(["anything"]);
});
