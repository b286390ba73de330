//go:build browser

package web_test

import (
	"context"
	"flag"
	"fmt"
	"net/http"
	"testing"
	"time"

	"pinfold/internal/testkit/browsertest"
)

// TestLeaveWhileCreatingStore leaves a page while it creates the database, which freezes it in the back/forward cache.
// The next page must still be able to open the database.
func TestLeaveWhileCreatingStore(t *testing.T) {
	ctx, cancel := context.WithTimeout(startBrowser(t), time.Minute)
	defer cancel()
	page := startPages(t, nil) + "/web/style.css"
	open(ctx, t, page)
	evaluate[bool](ctx, t, `import("/web/lib/store.js").then(({ get }) => new Promise(creating => {
		const { createObjectStore } = IDBDatabase.prototype;
		IDBDatabase.prototype.createObjectStore = function (name) {
			const store = createObjectStore.call(this, name), stayBusy = () => { store.get(0).onsuccess = stayBusy; };
			stayBusy();
			creating(true);
		};
		get(["anything"]);
	}))`)
	open(ctx, t, page+"?next")
	if got := evaluate[string](ctx, t, `import("/web/lib/store.js").then(({ change, get }) => change(c => c.put(["key"], "value")).then(() => get(["key"])))`); got != "value" {
		t.Errorf("read %q, want the stored value", got)
	}
}

// storeChecks lists the store's faults. Each import with another query is a separate instance, as in another tab.
const storeChecks = `(async () => {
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
})()`

// keepWriting increments two values in each change, without end.
const keepWriting = `import("/web/lib/store.js").then(({ change }) => new Promise(async started => {
	for (;; started(true)) await change(async c => { for (const key of "ab") c.put([key], (await c.get([key]) ?? 0) + 1); });
}))`

// writeOnce increments the same values, and reports whether they were equal.
const writeOnce = `import("/web/lib/store.js").then(({ change }) => change(async c => {
	const a = await c.get(["a"]), b = await c.get(["b"]);
	c.put(["a"], a + 1), c.put(["b"], b + 1);
	return a > 0 && a === b;
}))`

var storeEngine = flag.String("engine", string(browsertest.Chromium), "the browser for TestStore: chromium, firefox or webkit")

func TestStore(t *testing.T) {
	t.Parallel()
	b, address := browsertest.Start(t, browsertest.Engine(*storeEngine)), startPages(t, addBlankPage)+"/blank"
	b.Open(address)
	var faults []string
	b.Eval(storeChecks, &faults)
	for _, fault := range faults {
		t.Error(fault)
	}
	for i := range 4 { // the page that is left goes into the back/forward cache
		b.Eval(keepWriting, nil)
		b.Open(fmt.Sprint(address, "?", i))
		var equal bool
		if b.Eval(writeOnce, &equal); !equal {
			t.Error("leaving the page split a change")
		}
	}
}

func addBlankPage(mux *http.ServeMux) {
	mux.HandleFunc("GET /blank", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "<!DOCTYPE html><title>Blank</title>") })
}
