//go:build browser

package web_test

import (
	"bytes"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/chromedp"

	"pinfold/web"
)

// upgraded is a gateway whose pages become newer ones once that is set.
type upgraded struct {
	http.ServeMux
	newer atomic.Bool
}

func (u *upgraded) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if !u.newer.Load() {
		u.ServeMux.ServeHTTP(w, r)
		return
	}
	r.Header.Del("If-None-Match")
	r.Header.Del("Accept-Encoding") // the body is edited below
	answer, first := httptest.NewRecorder(), httptest.NewRecorder()
	u.ServeMux.ServeHTTP(answer, r)
	u.ServeMux.ServeHTTP(first, httptest.NewRequest(http.MethodGet, "/", http.NoBody))
	body, tag := answer.Body.Bytes(), first.Header().Get("ETag")
	switch r.URL.Path {
	case "/":
		answer.Header().Set("ETag", `"newer"`)
		body = bytes.Replace(body, []byte("<title>"), []byte(`<meta name="newer"><title>`), 1)
	case "/worker.js":
		answer.Header().Set("ETag", `"newer"`)
		body = bytes.Replace(body, []byte(strings.Trim(tag, `"`)), []byte("newer"), 1)
	}
	for name, values := range answer.Header() {
		w.Header()[name] = values
	}
	w.Header().Del("Content-Length")
	w.WriteHeader(answer.Code)
	_, _ = w.Write(body)
}

// hidden tells the page whether it is seen.
const hidden = `Object.defineProperty(document, "hidden", { value: %t, configurable: true }) && document.dispatchEvent(new Event("visibilitychange"))`

// TestOffline: pages that were open once are kept, become newer by themselves when the gateway does, and open without one.
func TestOffline(t *testing.T) {
	gateway := &upgraded{}
	web.Add(&gateway.ServeMux)
	server := httptest.NewServer(gateway)
	defer server.Close()
	ctx := startBrowser(t)
	open(ctx, t, server.URL+"/?lang=en")
	wait(ctx, t, `navigator.serviceWorker.getRegistration().then(r => r?.active?.state === "activated")`)
	if why, err := chromedp.Call(ctx, page.GetInstallabilityErrors, cdp.Empty{}); err != nil || len(why.InstallabilityErrors) > 0 {
		t.Errorf("the browser does not offer to install the page: %v, %v", why.InstallabilityErrors, err)
	}
	open(ctx, t, server.URL+"/?lang=en")
	wait(ctx, t, `document.querySelector(".welcome input") && !document.querySelector("meta[name=newer]")`)

	gateway.newer.Store(true)
	evaluate[bool](ctx, t, `new Promise(done => {
		navigator.serviceWorker.addEventListener("controllerchange", () => done(true));
		`+fmt.Sprintf(hidden, false)+`;
	})`)
	evaluate[bool](ctx, t, fmt.Sprintf(hidden, true))
	for newer := false; !newer; { // an error says that the page is being loaded anew
		newer, _ = chromedp.Run(ctx, chromedp.Evaluate[bool](`!!document.querySelector("meta[name=newer]") && !!document.querySelector(".welcome input")`))
		if err := ctx.Err(); err != nil {
			t.Fatal(err)
		}
	}

	wait(ctx, t, `caches.open("pages").then(cache => cache.keys("/", { ignoreSearch: true })).then(copies => copies.length === 1)`)

	server.CloseClientConnections()
	server.Close()
	if err := chromedp.Do(ctx, chromedp.Navigate("about:blank")); err != nil {
		t.Fatal(err)
	}
	open(ctx, t, server.URL+"/check?lang=en")
	enter(ctx, t, "#text", readData(t, "golden-1-full.json"))
	verdictIs(ctx, t, "", "Not confirmed")
	enter(ctx, t, "#key", strings.TrimSpace(readData(t, "golden-1.pub")))
	verdictIs(ctx, t, "holds", "This certificate is valid")
	open(ctx, t, server.URL+"/?lang=en")
	wait(ctx, t, `document.querySelector("meta[name=newer]") && document.querySelector(".welcome input")`)
}
