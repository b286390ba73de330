//go:build browser

package web_test

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/network"
	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/chromedp"
)

// balancer is one address whose gateway a test replaces.
type balancer struct {
	*httptest.Server
	gateway atomic.Pointer[http.Handler]
}

func startBalancer(t *testing.T, gateway http.Handler) *balancer {
	t.Helper()
	b := &balancer{}
	b.use(gateway)
	b.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { (*b.gateway.Load()).ServeHTTP(w, r) }))
	t.Cleanup(b.Close)
	return b
}

func (b *balancer) use(gateway http.Handler) { b.gateway.Store(&gateway) }

// disconnect leaves the browser with only the service worker's cache.
func (b *balancer) disconnect(ctx context.Context, t *testing.T) {
	t.Helper()
	b.use(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }))
	if _, err := chromedp.Call(ctx, network.ClearBrowserCache, cdp.Empty{}); err != nil {
		t.Fatal(err)
	}
}

// mixed sends the first n requests for each path to other, except for navigations and the worker's script.
func mixed(gateway, other http.Handler, n int64) http.Handler {
	var counts sync.Map
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		count, _ := counts.LoadOrStore(r.URL.Path, new(atomic.Int64))
		if r.URL.Path != "/worker.js" && r.Header.Get("Sec-Fetch-Mode") != "navigate" && count.(*atomic.Int64).Add(1) <= n {
			other.ServeHTTP(w, r)
		} else {
			gateway.ServeHTTP(w, r)
		}
	})
}

// errorPage is a proxy that answers with its own cacheable HTML.
func errorPage(status int) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Cache-Control", "max-age=3600")
		w.WriteHeader(status)
		_, _ = io.WriteString(w, "<html>Proxy error")
	}
}

// withoutETag is a proxy that drops the ETag of every response.
type withoutETag struct{ http.ResponseWriter }

func (w withoutETag) WriteHeader(status int) {
	w.Header().Del("ETag")
	w.ResponseWriter.WriteHeader(status)
}

// eventually is like wait, but continues if the page reloads.
func eventually(ctx context.Context, t *testing.T, condition string) {
	t.Helper()
	for deadline := time.Now().Add(patience); ; {
		_, err := chromedp.Run(ctx, chromedp.Poll[chromedp.Void](condition, chromedp.WithPollingTimeout(patience)))
		if err == nil {
			return
		}
		if ctx.Err() != nil || time.Now().After(deadline) {
			t.Fatalf("%s: %v", condition, err)
		}
	}
}

const (
	// hidden tells the page whether it is seen.
	hidden     = `Object.defineProperty(document, "hidden", { value: %t, configurable: true }) && document.dispatchEvent(new Event("visibilitychange"))`
	controlled = `navigator.serviceWorker.controller?.state === "activated"`
	running    = `globalThis.build === %q && !!document.querySelector(".welcome input") && !document.querySelector("#loading")`
	// updateWorker returns the final state of the gateway's worker.
	updateWorker = `navigator.serviceWorker.ready.then(registration => new Promise(done => {
		registration.onupdatefound = () => registration.installing.onstatechange = ({ target: { state } }) => /activated|redundant/.test(state) && done(state);
		registration.update();
	}))`
)

// TestOffline follows one browser through a first visit, a failed upgrade, a rolling upgrade and an outage.
func TestOffline(t *testing.T) {
	t.Parallel()
	older, newer := newBuild(t, "older"), newBuild(t, "newer")
	server, ctx := startBalancer(t, older), startBrowser(t)
	for _, language := range []string{"ja", "en"} {
		open(ctx, t, server.URL+"/?lang="+language)
		wait(ctx, t, controlled)
		wait(ctx, t, `caches.match("/`+language+`").then(Boolean)`)
	}
	if why, err := chromedp.Call(ctx, page.GetInstallabilityErrors, cdp.Empty{}); err != nil || len(why.InstallabilityErrors) > 0 {
		t.Errorf("the browser does not offer to install the page: %v, %v", why.InstallabilityErrors, err)
	}
	// There is no API here, so the page would keep retrying a call. Chromium delays a new worker by five minutes if a request meets its start.
	evaluate[bool](ctx, t, `!!(globalThis.fetch = () => new Promise(() => {}))`)
	evaluate[bool](ctx, t, `(globalThis.firstPage = true) && `+fmt.Sprintf(hidden, true))

	for _, status := range []int{http.StatusNotFound, http.StatusOK} {
		server.use(mixed(newer, errorPage(status), 1000))
		if got := evaluate[string](ctx, t, updateWorker); got != "redundant" {
			t.Fatalf("behind a proxy that answers %d, the new worker is %s", status, got)
		}
	}
	server.use(mixed(newer, older, 2))
	evaluate[bool](ctx, t, `new Promise(done => {
		navigator.serviceWorker.addEventListener("controllerchange", () => done(true));
		`+fmt.Sprintf(hidden, false)+`;
	})`)
	wait(ctx, t, `caches.open("pages").then(cache => cache.keys("/", { ignoreSearch: true })).then(copies => copies.length === 1)`)
	wait(ctx, t, controlled)

	server.disconnect(ctx, t)
	if got := evaluate[string](ctx, t, `firstPage && lazy()`); got != "lazy older" {
		t.Errorf("the first page imported %q", got)
	}
	evaluate[bool](ctx, t, fmt.Sprintf(hidden, true))
	eventually(ctx, t, fmt.Sprintf(running, "newer"))
	open(ctx, t, server.URL+"/check?lang=en")
	enter(ctx, t, "#text", readData(t, "golden-1-full.json"))
	verdictIs(ctx, t, "", "Not confirmed")
	enter(ctx, t, "#key", strings.TrimSpace(readData(t, "golden-1.pub")))
	verdictIs(ctx, t, "holds", "This certificate is valid")
	open(ctx, t, server.URL+"/?lang=ja")
	wait(ctx, t, fmt.Sprintf(running, "newer")+` && /\p{sc=Hiragana}/u.test(document.querySelector("main").innerText)`)

	t.Log("Only the languages in use are cached, and the page still opens in another")
	const cached = `caches.open("pages").then(cache => cache.keys()).then(all => [...new Set(all.flatMap(({ url }) => url.match(/(?<=words-)\w+/) ?? []))].sort().join())`
	if got := evaluate[string](ctx, t, cached); got != "en,ja" {
		t.Errorf("the cached languages are %s", got)
	}
	open(ctx, t, server.URL+"/?lang=ar")
	wait(ctx, t, fmt.Sprintf(running, "newer")+` && document.documentElement.lang === "en" && document.dir === "ltr"`)
}

// TestFirstLoad opens an invitation while the scripts are missing for good, and then while only some gateways have them.
func TestFirstLoad(t *testing.T) {
	t.Parallel()
	gateway := newBuild(t, "newer")
	server, ctx := startBalancer(t, mixed(gateway, errorPage(http.StatusOK), 1000)), startBrowser(t)
	open(ctx, t, "about:blank")
	evaluate[string](ctx, t, fmt.Sprintf(`location.href = %q`, server.URL+"/?lang=en#pin%3Dcode"))
	eventually(ctx, t, `/did not load.*has not been used/s.test(document.body?.innerText) && !document.querySelector("#loading")`)

	server.use(mixed(gateway, http.NotFoundHandler(), 2))
	evaluate[string](ctx, t, `location.href = "/?lang=fr"`)
	eventually(ctx, t, fmt.Sprintf(running, "newer")+" && "+controlled)
}

// TestReleasedWorker upgrades a browser whose pages are served by the service worker of 5f59c00, behind a proxy that drops ETags.
func TestReleasedWorker(t *testing.T) {
	t.Parallel()
	worker, err := os.ReadFile("testdata/worker-5f59c00.js.txt")
	if err != nil {
		t.Fatal(err)
	}
	released := http.NewServeMux()
	released.HandleFunc("/worker.js", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "text/javascript")
		_, _ = w.Write(bytes.Replace(worker, []byte("{}"), []byte(`{"/":"released","/web/companion.js":"released","/web/brand.json":"released"}`), 1))
	})
	released.HandleFunc("/", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("ETag", `"released"`)
		w.Header().Set("Cache-Control", "no-cache")
		_, _ = io.WriteString(w, `<script>navigator.serviceWorker.register("/worker.js")</script>`)
	})
	server, ctx := startBalancer(t, released), startBrowser(t)
	open(ctx, t, server.URL)
	wait(ctx, t, `navigator.serviceWorker.ready.then(r => r.active.state === "activated")`)
	newer := newBuild(t, "newer")
	server.use(mixed(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { newer.ServeHTTP(withoutETag{w}, r) }), released, 2))
	open(ctx, t, server.URL+"/?lang=en")
	evaluate[bool](ctx, t, `navigator.serviceWorker.ready.then(r => r.update()).then(() => true)`)
	wait(ctx, t, `caches.open("pages").then(cache => cache.keys()).then(all => !all.some(({ url }) => url.endsWith("?released")))`)
	server.disconnect(ctx, t)
	open(ctx, t, server.URL+"/?lang=en")
	wait(ctx, t, fmt.Sprintf(running, "newer"))
}
