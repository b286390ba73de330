//go:build browser

package compat

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/chromedp"

	"pinfold/client"
	"pinfold/internal/testkit/browsertest"
)

// tab drives the pages of one server with the mouse and the keyboard. An element is given as a JavaScript expression.
type tab struct {
	*browsertest.Browser
	t   *testing.T
	ctx context.Context //nolint:containedctx // chromedp identifies a tab by its context
	url string
}

// networkSwitch fails the API calls whose URL contains sessionStorage.offline. The page's files still load.
const networkSwitch = `const send = fetch;
globalThis.fetch = (url, options) => sessionStorage.offline && options?.method === "POST" && String(url).includes(sessionStorage.offline)
	? Promise.reject(new TypeError("offline")) : send(url, options);`

// clockAt returns a setup script that sets the page's clock back to the time of a recording.
func clockAt(recorded client.UnixMilli) string {
	return fmt.Sprintf(`const now = Date.now; Date.now = () => now() - %d;`, client.Now()-recorded)
}

// startTab starts a browser that runs the setup script before each page. It opens a page that does not use IndexedDB.
func startTab(t *testing.T, s *server, setup string) tab {
	ctx, cancel := browsertest.NewTab(t.Context(), t, browsertest.WithChromium(chromedp.WSURLReadTimeout(timeout)))
	t.Cleanup(cancel)
	must(chromedp.Call(ctx, page.AddScriptToEvaluateOnNewDocument, page.AddScriptToEvaluateOnNewDocumentParams{Source: "{" + networkSwitch + setup + "}"}))(t)
	b := tab{browsertest.Attach(ctx, t), t, ctx, s.url}
	b.Resize(390, 844)
	b.open("/check")
	return b
}

// callScript calls a function that the source defines.
func callScript[T any](b tab, source, function string, argument any) (result T) {
	b.t.Helper()
	b.Eval(fmt.Sprintf("(async () => {%s\nreturn %s(%s)})()", source, function, encode(b.t, argument)), &result)
	return result
}

// load replaces the browser's storage with the fixture's dump.
func (b tab) load(dir string) {
	callScript[bool](b, databaseScript, "load", string(must(os.ReadFile(filepath.Join(dir, "indexeddb.json")))(b.t)))
}

// stores returns a dump of the browser's storage once it contains the text.
func (b tab) stores(text string) (dump string) {
	b.t.Helper()
	eventually(b.t, text+" in the database", func() bool {
		dump = callScript[string](b, databaseScript, "dump", nil)
		return strings.Contains(dump, text)
	})
	return dump
}

// download presses a button, and returns the text of the file that the page offers.
func (b tab) download(button string) string {
	b.t.Helper()
	b.Wait(`HTMLAnchorElement.prototype.click = function () { window.saved = files.get(this.href); }`)
	b.Wait(`(create => (window.files = new Map(), URL.createObjectURL = file => (url => (files.set(url, file), url))(create(file))))(URL.createObjectURL)`)
	b.ClickElement(button)
	b.Wait(`window.saved`)
	return callScript[string](b, "", "saved.text", nil)
}

// upload gives a file to a file input, as the system's file dialog would.
func (b tab) upload(selector, path string) {
	b.t.Helper()
	ctx, cancel := context.WithTimeout(b.ctx, timeout)
	defer cancel()
	check(b.t, chromedp.Do(ctx, chromedp.SetUploadFiles(selector, []string{path})))
}

// failCalls fails the API calls whose URL contains the text, also after a reload. An empty text fails none.
func (b tab) failCalls(text string) { b.Eval(fmt.Sprintf(`sessionStorage.offline = %q`, text), nil) }

func (b tab) setOffline(offline bool) {
	if offline {
		b.failCalls("/")
	} else {
		b.failCalls("")
	}
}

// open loads a new document, even if only the fragment differs.
func (b tab) open(path string) {
	b.t.Helper()
	b.Open(b.url + path)
}

// contains waits until each text is in the document or in one of its fields.
func (b tab) contains(texts ...string) {
	b.t.Helper()
	for _, text := range texts {
		b.Wait(fmt.Sprintf(`[...document.querySelectorAll("body, input, textarea")].some(e => (e.value ?? e.textContent).includes(%q))`, text))
	}
}

// lacks fails the test if the page has the element now.
func (b tab) lacks(element string) {
	b.t.Helper()
	var found bool
	if b.Eval("!!"+element, &found); found {
		b.t.Errorf("the page shows %s", element)
	}
}

// withText returns an expression for the first visible element that matches the selector and contains the text.
func withText(selector, text string) string {
	return fmt.Sprintf(`[...document.querySelectorAll(%q)].find(e => e.checkVisibility() && e.ariaDisabled !== "true" && e.textContent.includes(%q))`, selector, text)
}

func first(selector string) string { return withText(selector, "") }

// fieldWith returns an expression for the first visible field that has the value.
func fieldWith(value string) string {
	return fmt.Sprintf(`[...document.querySelectorAll("input, textarea")].find(e => e.checkVisibility() && e.value === %q)`, value)
}
