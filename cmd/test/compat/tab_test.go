//go:build browser

package compat

import (
	"bytes"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pinfold/client"
	"pinfold/internal/testkit/browsertest"
)

// tab drives the pages of one server with the mouse and the keyboard. An element is given as a JavaScript expression.
type tab struct {
	*browsertest.Browser
	t   *testing.T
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
	origin := serveWithScript(t, s, setup)
	b := tab{browsertest.Start(t, browsertest.Chromium), t, origin}
	b.open("/check")
	return b
}

// serveWithScript starts a proxy that adds a script to the server's pages, and returns its URL.
func serveWithScript(t *testing.T, s *server, setup string) string {
	backend := must(url.Parse(s.url))(t)
	mux := http.NewServeMux()
	mux.HandleFunc("/compat.js", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "text/javascript")
		fmt.Fprint(w, "{", networkSwitch, setup, "}")
	})
	mux.Handle("/", &httputil.ReverseProxy{
		Rewrite: func(r *httputil.ProxyRequest) {
			r.SetURL(backend)
			r.Out.Host = r.In.Host
			r.Out.Header.Set("Accept-Encoding", "identity")
		},
		ModifyResponse: insertScript,
		ErrorLog:       log.New(io.Discard, "", 0), // each navigation cancels requests
	})
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		// Read the body first, or a quick response closes it while the proxy still reads it.
		body, err := io.ReadAll(r.Body)
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		r.Body = io.NopCloser(bytes.NewReader(body))
		mux.ServeHTTP(w, r)
	}))
	t.Cleanup(proxy.Close)
	return proxy.URL
}

func insertScript(r *http.Response) error {
	if !strings.HasPrefix(r.Header.Get("Content-Type"), "text/html") {
		return nil
	}
	defer r.Body.Close()
	page, err := io.ReadAll(r.Body)
	page = bytes.Replace(page, []byte("<script"), []byte(`<script src="/compat.js"></script><script`), 1)
	r.Body = io.NopCloser(bytes.NewReader(page))
	r.Header.Del("Content-Length")
	return err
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
	b.click(button)
	b.Wait(`window.saved`)
	return callScript[string](b, "", "saved.text", nil)
}

// upload gives a text file to a file input, as the system's file dialog would.
func (b tab) upload(selector, path string) {
	b.t.Helper()
	const choose = `function choose({ selector, name, text }) {
		const input = document.querySelector(selector), chosen = new DataTransfer();
		chosen.items.add(new File([text], name));
		input.files = chosen.files;
		for (const type of ["input", "change"]) input.dispatchEvent(new Event(type, { bubbles: true }));
	}`
	callScript[any](b, choose, "choose", object{"selector": selector, "name": filepath.Base(path), "text": string(must(os.ReadFile(path))(b.t))})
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

func (b tab) click(element string) {
	b.t.Helper()
	b.Click(b.selectorOf(element))
}

func (b tab) fill(element, text string) {
	b.t.Helper()
	b.Type(b.selectorOf(element), text)
}

// choose selects an option. The list that a select element opens is outside the page, so the mouse cannot reach it.
func (b tab) choose(element, value string) {
	b.t.Helper()
	b.Wait(fmt.Sprintf(`["input", "change"].every(type => Object.assign(%s, { value: %q }).dispatchEvent(new Event(type, { bubbles: true })))`, element, value))
}

// selectorOf waits for an element and marks it, because CSS cannot select by text. The mark follows redraws until the next call.
func (b tab) selectorOf(element string) string {
	b.t.Helper()
	b.Wait(`(() => {
		function mark() {
			const target = ` + element + `;
			for (const old of document.querySelectorAll("[data-compat]")) old.toggleAttribute("data-compat", old === target);
			return target?.toggleAttribute("data-compat", true);
		}
		clearInterval(window.marking);
		window.marking = setInterval(mark, 50);
		return mark();
	})()`)
	return "[data-compat]"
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
