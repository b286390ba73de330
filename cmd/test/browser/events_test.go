//go:build browser

package browser

import (
	"context"
	"os"
	"path/filepath"
	"testing"

	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
)

// TestEventsAtOneAddress runs two events with the default id at one address. The first one then returns from a backup.
func TestEventsAtOneAddress(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), 4*harness.Timeout)
	defer cancel()
	data, backups, at := t.TempDir(), filepath.Join(t.TempDir(), "backups"), harness.FreeAddress(t)
	withPins := func(c *servecmd.UpCommand) { c.HTTP, c.GuestPins = at, 1 }
	first := harness.StartUp(t, data, withPins)
	ctx = startBrowser(ctx, t)
	ana := openWindow(ctx, t, at, pinLink(ctx, first, t))
	evaluate[bool](ana, `import("/web/lib/event.js").then(event => event.confirmEvent()).then(() => true)`)
	first.Stop()
	harness.MustRun(t, "backup", "--data", data, "--out", backups)

	second := harness.StartUp(t, t.TempDir(), withPins)
	visitor{ana}.until(`!window.app`) // the app reloads the page
	(&window{TB: t, ctx: ana.ctx, address: ana.address}).load(pinLink(ctx, second, t))
	second.Stop()

	if err := os.RemoveAll(filepath.Join(data, "log")); err != nil {
		t.Fatal(err)
	}
	harness.MustRun(t, "restore", backups, "--data", data)
	harness.StartUp(t, data, withPins)
	visitor{ana}.until(`!window.app`)
	ana.load("") // fails unless the pin and the wearer are the original ones
	ana.await(`!!window.face`)
}
