//go:build browser

package browser

import (
	"context"
	"testing"

	"github.com/chromedp/chromedp"

	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
)

// TestAway: who opens the page while the gateway is away sees what was last known, and what they choose and write then is sent once it is
// back. What the page keeps goes with the session.
func TestAway(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), 4*harness.Timeout)
	defer cancel()
	data, at := t.TempDir(), harness.FreeAddress(t)
	serve := func(c *servecmd.UpCommand) { c.HTTP = at }
	w := harness.StartUp(t, data, serve)
	star := star(t, w, 10)
	v := wear(startBrowser(ctx, t), t, at, star)
	guest{visitor: v}.hasFriends(10) // the views must not cache an earlier state
	for _, view := range [][2]string{{"Friends", "10 friends"}, {"Collection", "Backgrounds"}, {"Steps", "steps today"}, {"Me", "My devices"}} {
		v.press(view[0])
		v.sees(view[1])
	}
	v.until(`navigator.serviceWorker.getRegistration().then(r => r?.active?.state === "activated")`)
	v.showView("ranking")
	v.until(usable(".board td", "true")) // so that the leaderboard is stored too

	w.Stop()
	if err := chromedp.Do(v.ctx, chromedp.Navigate("about:blank"), chromedp.Navigate(v.address+"#friends")); err != nil {
		t.Fatal(err)
	}
	v.sees("No connection. You can still scan")
	v.sees("10 friends")
	v.sees("Noah Fischer")
	v.press("Collection")
	v.press("Archery")
	v.sees("Saved. Your pin changes when you are back online.")
	v.openMe("card")
	v.write("Name", "Aiko of the Games")
	v.click(usable("form.card .act", "true"))
	v.sees("Saved on this device.")
	if err := chromedp.Do(v.ctx, chromedp.Reload()); err != nil { // who closes the page meanwhile loses nothing
		t.Fatal(err)
	}
	v.until(`document.querySelector(".field input")?.value === "Aiko of the Games"`)

	harness.StartUp(t, data, serve)
	v.sees("Saved.")
	v.press("Pin")
	v.showsPin(".my-pin", `{ background: "archery" }`)
	v.until(stored(`part.chosen === "archery"`) + `.then(chosen => chosen && ` + stored(`part.chosen && part.design?.background === "archery"`) + `)`)
	const kept = `import("/web/lib/store.js").then(s => s.change(c => c.list(["memory"]))).then(list => list.length)`
	if got := evaluate[int](v.window, kept); got < 5 {
		t.Errorf("the page keeps %d things, want at least what five calls answered", got)
	}
	v.openMe("devices")
	v.sees("This page")
	v.press("Sign out")
	v.sees("You are signed out")
	if got := evaluate[int](v.window, kept); got != 0 {
		t.Errorf("the page keeps %d things when the session has ended", got)
	}
}
