//go:build browser

package browser

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/chromedp/chromedp"

	"pinfold/cmd/internal/harness"
)

// reportShifts logs a console error if the cumulative layout shift (https://web.dev/articles/cls) exceeds 0.1.
// It ignores shifts that follow user input, and the first shift after each replacement of the screen.
const reportShifts = `{
	let sum = 0, first = 0, last = 0;
	const replacements = []; // shifts are reported late, so the screen may have been replaced again in the meantime
	new MutationObserver(changes => {
		if (!changes.some(({ target }) => target.localName === "main")) return;
		const period = { from: performance.now(), to: Infinity };
		replacements.push(period);
		requestAnimationFrame(() => { period.to = performance.now() + 1000; });
	}).observe(document, { childList: true, subtree: true });
	new PerformanceObserver(list => {
		for (const { startTime, value, hadRecentInput, sources } of list.getEntries()) {
			if (hadRecentInput) continue;
			const earlier = replacements.splice(0, replacements.filter(({ from }) => from < startTime).length);
			if (startTime < earlier.at(-1)?.to) continue;
			if (startTime - last > 1000 || startTime - first > 5000) [sum, first] = [0, startTime];
			last = startTime;
			sum += value;
			if (sum > 0.1) console.error("what the page shows has moved by " + sum + ": " + sources.map(({ node, previousRect: from, currentRect: to }) =>
				"from " + from.y + " to " + to.y + ", " + from.height + " to " + to.height + " high: " + (node?.outerHTML ?? node?.textContent ?? "").slice(0, 300)));
		}
	}).observe({ type: "layout-shift", buffered: true });
}`

// TestCompanionShiftReport checks reportShifts itself, because every companion test depends on it.
func TestCompanionShiftReport(t *testing.T) {
	t.Parallel()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, `<!doctype html><main><p style="height: 200vh; margin: 0; background: teal"></main>`)
	}))
	t.Cleanup(server.Close)
	ctx, cancel := context.WithTimeout(t.Context(), 2*harness.Timeout)
	t.Cleanup(cancel)
	ctx = startBrowser(ctx, t)
	const (
		replace = `main.replaceChildren(main.firstChild.cloneNode());`
		move    = `main.firstChild.style.marginTop = "50vh";`
	)
	for _, c := range []struct {
		name, before, after string
		errors              int
	}{
		{name: "content moves", before: move, errors: 1},
		{name: "the screen is replaced", before: replace + move},
		{name: "it is replaced again before the shift is reported", before: replace + move, after: replace},
		{name: "content moves before a replacement", before: move, after: replace, errors: 1},
	} {
		if err := chromedp.Do(ctx, chromedp.Navigate(server.URL)); err != nil {
			t.Fatal(err)
		}
		got := evaluate[int](&window{TB: t, ctx: ctx}, fmt.Sprintf(`(async () => {
			const main = document.querySelector("main");
			let errors = 0;
			console.error = () => errors++;
			for (let frame = 0; frame < 2; frame++) await new Promise(requestAnimationFrame);
			await scheduler.yield();
			%s
			const reported = new Promise(resolve => new PerformanceObserver(() => setTimeout(resolve)).observe({ type: "layout-shift" }));
			%s
			await new Promise(requestAnimationFrame);
			await scheduler.postTask(() => { %s }, { priority: "user-blocking" });
			await reported;
			return errors;
		})()`, reportShifts, c.before, c.after))
		if got != c.errors {
			t.Errorf("%s: %d errors, want %d", c.name, got, c.errors)
		}
	}
}
