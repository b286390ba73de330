//go:build browser

package browser

import (
	"context"
	"net/url"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/browser"
	"github.com/chromedp/chromedp"

	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	cardv1 "pinfold/proto/pinfold/card/v1"
)

// downloadReport presses one of the report's download buttons and returns the file's text.
func (o officer) downloadReport(button string) string {
	o.Helper()
	evaluate[bool](o.window, `(window.file = undefined, URL.createObjectURL = blob => (window.file = blob, "blob:saved"), true)`)
	o.clicks(button)
	o.until(`window.file`)
	return evaluate[string](o.window, `file.arrayBuffer().then(bytes => new TextDecoder("utf-8", { ignoreBOM: true }).decode(bytes))`)
}

// TestBoardReport downloads the report from the board, compares it with the command's, and opens the page on a phone.
func TestBoardReport(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), 2*harness.Timeout)
	defer cancel()
	at, dir := harness.FreeAddress(t), t.TempDir()
	w := harness.StartUp(t, t.TempDir(), func(c *servecmd.UpCommand) { c.HTTP = at })
	alice, bob := harness.NewPerson(1), harness.NewPerson(2)
	w.Enrol(t, alice, bob)
	name := "山田 " + strings.Repeat("Wolfeschlegel", 4)
	w.SetCard(t, alice, cardv1.Card_builder{Name: cardv1.Field_builder{Text: name, Audience: cardv1.Audience_AUDIENCE_EVERYONE}.Build(), OnWall: true})
	if _, err := alice.Session.Awards(ctx, w.Befriend(t, alice, bob)); err != nil {
		t.Fatal(err)
	}
	token := w.OperatorToken(t, "audit")
	harness.MustRun(t, "admin", "report", "--out", dir, "--gateway", w.At.Gateway, "--token", harness.WriteFile(t, filepath.Join(dir, "token"), token))

	ctx = startBrowser(ctx, t)
	o := officer{visitor{&window{TB: t, ctx: ctx}}}
	open := func(address string) {
		t.Helper()
		if err := chromedp.Do(ctx, chromedp.Navigate(address)); err != nil {
			t.Fatal(err)
		}
	}
	open("http://" + at + "/board?lang=en#token=" + token)
	if _, err := chromedp.CallBrowser(ctx, browser.SetDownloadBehavior, browser.SetDownloadBehaviorParams{Behavior: "deny"}); err != nil {
		t.Fatal(err)
	}
	o.opens("Results")
	o.clicks("Create the report")
	o.reads("The report is ready.")
	o.picture("board-report")
	for button, file := range map[string]string{"By hour (CSV)": "report-hours.csv", "Named people (CSV)": "report-people.csv"} {
		if got, want := o.downloadReport(button), harness.ReadText(t, filepath.Join(dir, file)); got != want {
			t.Errorf("%s: the board gives %q, and the command %q", file, got, want)
		}
	}
	page := harness.WriteFile(t, filepath.Join(dir, "from-board.html"), o.downloadReport("Report page"))

	o.click(usable("#report label", "true"))
	o.until(`!document.querySelector("#report menu button")`) // the files with names are no longer offered
	o.clicks("Create the report")
	if strings.Contains(o.downloadReport("Report page"), name) {
		t.Error("the report without names has a name")
	}
	w.Stop()
	o.clicks("Create the report")
	o.until(`document.querySelector("#problem").textContent && !document.querySelector("#report menu button")`)

	if err := chromedp.Do(ctx, chromedp.EmulateViewport(320, 640)); err != nil {
		t.Fatal(err)
	}
	open((&url.URL{Scheme: "file", Path: page}).String())
	o.reads(name, "Friendships formed", "Current friendships")
	evaluate[int](o.window, stops)
	for _, fault := range evaluate[[]string](o.window, faults) {
		t.Errorf("the page: %s", fault)
	}
	for _, check := range []string{
		`document.scripts.length === 0`,
		`performance.getEntriesByType("resource").length === 0`,
		`[...document.querySelectorAll("svg")].every(svg => svg.ariaLabel || svg.closest("[aria-hidden]"))`,
	} {
		if !evaluate[bool](o.window, check) {
			t.Errorf("the page fails %s", check)
		}
	}
}
