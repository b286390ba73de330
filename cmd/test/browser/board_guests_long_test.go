//go:build browser && long

package browser

import (
	"flag"
	"fmt"
	"slices"
	"testing"
	"time"

	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	"pinfold/crowd"
	"pinfold/internal/testkit/browsertest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// timeGuests returns the milliseconds from an action until the frame after the table has the response to it.
const timeGuests = `async () => {
	const start = performance.now(), range = () => document.querySelector(".guest-sheet:not([aria-busy]) .paging")?.innerText, before = range();
	while (!range() || range() === before) {
		if (await new Promise(requestAnimationFrame) > start + 30_000) throw new Error("the table still shows " + range());
	}
	await new Promise(requestAnimationFrame);
	return performance.now() - start;
}`

// measure performs an action, and returns the result of a JavaScript function that starts when the page gets the action's event.
func (v visitor) measure(function, event string, action func()) float64 {
	v.Helper()
	v.until(fmt.Sprintf(`!addEventListener(%q, () => { window.measured = (%s)(); }, { capture: true, once: true })`, event, function))
	action()
	return evaluate[float64](v.window, "measured")
}

func (o officer) timeClick(element string) float64 {
	o.Helper()
	return o.measure(timeGuests, "click", func() { o.click(element) })
}

func (o officer) timeSearch(query string) float64 {
	o.Helper()
	return o.measure(timeGuests, "input", func() { o.paste(labelled("Search"), query) })
}

var undoGuests = flag.Int("undo-guests", 20_000, "the number of guests in TestUndoSpeed")

// attendeeFile returns a list of the attendees with these numbers.
func attendeeFile(from, to int) []byte {
	file := []byte("Name,Email,Company\n")
	for i := from; i < to; i++ {
		file = fmt.Appendf(file, "%s,attendee%d@example.org,Company %d\n", crowd.Name(i), i, i%500)
	}
	return file
}

// TestUndoSpeed compares imports with their undo. An import's time excludes its preview, and an undo's excludes its dry run.
func TestUndoSpeed(t *testing.T) {
	browsertest.Undisturbed(t)
	at, browser, rows := harness.FreeAddress(t), startBrowser(t.Context(), t), *undoGuests
	w := harness.StartUp(t, t.TempDir(), func(c *servecmd.UpCommand) { c.HTTP, c.PublicURL = at, "https://pins.example.org" })
	organiser, api := w.Organiser(t), harness.CodeEvent{Fixture: w, T: t}
	o := signInDesk(browser, t, "http://"+at+"/board#token="+w.OrganiserToken(t), 1280)
	o.opens("Help desk")
	apply := func(file []byte, sync bool) time.Duration {
		options := gatewayv1.ImportOptions_builder{List: "Attendees", Sync: sync}.Build()
		preview, err := organiser.PreviewImport(t.Context(), file, options)
		api.Must(err)
		began := time.Now()
		_, err = organiser.ApplyImport(t.Context(), file, options, preview.GetToken())
		api.Must(err)
		return time.Since(began).Round(time.Millisecond)
	}
	undo := func(name string, imported time.Duration, restored int) {
		latest, err := organiser.LatestImport(t.Context())
		api.Must(err)
		var times []time.Duration
		for _, dryRun := range []bool{true, false} {
			began := time.Now()
			r, err := organiser.UndoImport(t.Context(), gatewayv1.UndoImportRequest_builder{StartedMs: latest.GetStartedMs(), DryRun: dryRun}.Build())
			if api.Must(err); int(r.GetDeleted()) != rows || int(r.GetRestored()) != restored {
				t.Fatalf("%s: got %v", name, r)
			}
			times = append(times, time.Since(began).Round(time.Millisecond))
		}
		t.Logf("%s: import %v, undo %v (target: at most the import), the undo's dry run %v", name, imported, times[1], times[0])
	}
	undo(fmt.Sprintf("%d new guests", rows), apply(attendeeFile(0, rows), false), 0)
	t.Logf("the same guests again: import %v", apply(attendeeFile(0, rows), false))
	undo(fmt.Sprintf("%d new guests, and as many cancelled", rows), apply(attendeeFile(rows, 2*rows), true), rows)

	opening := o.timeClick(usable("#tab-guests", "true"))
	o.until(fmt.Sprintf(`document.querySelector(".paging").innerText.includes("of " + (%d).toLocaleString("en"))`, rows))
	t.Logf("opening Guests after the undo: %.0f ms (target: 1000 ms)", opening)
}

// TestGuestsPageSpeed measures the Guests page with 20,000 guests. Each opening is the first call after a restart, in a new browser profile.
func TestGuestsPageSpeed(t *testing.T) {
	browsertest.Undisturbed(t)
	const rows = 20_000
	data, at, browser := t.TempDir(), harness.FreeAddress(t), startBrowser(t.Context(), t)
	start := func(t *testing.T) *harness.Fixture {
		return harness.StartUp(t, data, func(c *servecmd.UpCommand) { c.HTTP, c.PublicURL = at, "https://pins.example.org" })
	}
	signIn := func(t *testing.T, w *harness.Fixture) officer {
		return signInDesk(browser, t, "http://"+at+"/board#token="+w.OrganiserToken(t), 1280)
	}
	// The next organiser waits at the help desk during the restart, because the first page may fill the gateway's cache.
	var waiting officer
	prepare := func(w *harness.Fixture) {
		waiting = signIn(t, w)
		waiting.opens("Help desk")
	}
	t.Run("import", func(t *testing.T) {
		file, options := attendeeFile(0, rows), gatewayv1.ImportOptions_builder{List: "Attendees"}.Build()
		w := start(t)
		organiser, o := w.Organiser(t), signIn(t, w)
		o.opens("Guests")
		preview, err := organiser.PreviewImport(t.Context(), file, options)
		if err != nil {
			t.Fatal(err)
		}
		evaluate[bool](o.window, `!new MutationObserver(() => window.sawImport ||= document.body.innerText.includes("An import is running"))
			.observe(document.body, { subtree: true, childList: true })`)
		if _, err := organiser.ApplyImport(t.Context(), file, options, preview.GetToken()); err != nil {
			t.Fatal(err)
		}
		o.sees("1–50 of 20,000")
		t.Logf("a second organiser saw the import run: %t", evaluate[bool](o.window, `!!window.sawImport`))
		prepare(w)
	})
	var opening, filtering []float64
	for range 3 {
		t.Run("restart", func(t *testing.T) {
			w, o := start(t), waiting
			o.TB = t
			defer prepare(w)
			opening = append(opening, o.timeClick(usable("#tab-guests", "true")))
			o.sees("1–50 of 20,000")
			for _, filter := range []string{"Problems", "Not mailed", "Joined", "All"} {
				filtering = append(filtering, o.timeClick(usable(".filter-chips button", fmt.Sprintf("e.textContent.startsWith(%q)", filter))))
			}
			for _, query := range []string{"company 7", "attendee19999@", "example 12", ""} {
				filtering = append(filtering, o.timeSearch(query))
			}
		})
	}
	report := func(name string, times []float64, target int) {
		if slices.Sort(times); len(times) > 0 {
			t.Logf("%s: median %.0f ms, maximum %.0f ms (target: %d ms)", name, times[len(times)/2], times[len(times)-1], target)
		}
	}
	report("opening after a restart", opening, 1000)
	report("filtering and searching", filtering, 200)
}
