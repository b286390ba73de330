//go:build browser

package web_test

import (
	"context"
	"flag"
	"fmt"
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
	evaluate[bool](ctx, t, script(t, "store.js", "keepCreating"))
	open(ctx, t, page+"?next")
	if got := evaluate[string](ctx, t, `import("/web/lib/store.js").then(({ change, get }) => change(c => c.put(["key"], "value")).then(() => get(["key"])))`); got != "value" {
		t.Errorf("read %q, want the stored value", got)
	}
}

var storeEngine = flag.String("engine", string(browsertest.Chromium), "the browser for TestStore: chromium, firefox or webkit")

func TestStore(t *testing.T) {
	t.Parallel()
	b, address := browsertest.Start(t, browsertest.Engine(*storeEngine)), startPages(t, nil)+"/blank"
	b.Open(address)
	var faults []string
	b.Eval(script(t, "store.js", "faults"), &faults)
	for _, fault := range faults {
		t.Error(fault)
	}
	for i := range 4 { // the page that is left goes into the back/forward cache
		b.Eval(script(t, "store.js", "keepWriting"), nil)
		b.Open(fmt.Sprint(address, "?", i))
		var equal bool
		if b.Eval(script(t, "store.js", "writeOnce"), &equal); !equal {
			t.Error("leaving the page split a change")
		}
	}
}
