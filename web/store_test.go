//go:build browser

package web_test

import (
	"context"
	"testing"
	"time"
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
