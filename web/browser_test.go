//go:build browser

package web_test

import (
	"context"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"pinfold/internal/testkit/browsertest"
	"pinfold/web"
)

// startPages serves the pages with whatever else the test adds, and returns their address.
func startPages(t testing.TB, add func(*http.ServeMux)) string {
	t.Helper()
	mux := http.NewServeMux()
	web.Add(mux)
	addTestFiles(mux)
	if add != nil {
		add(mux)
	}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Cross-Origin-Resource-Policy", "same-origin") // api.js recognises a gateway by this header
		mux.ServeHTTP(w, r)
	}))
	t.Cleanup(server.Close)
	return server.URL
}

// patience is how long a browser may take for anything. It decides nothing but how soon one that hangs is given up.
const patience = 5 * time.Minute

// startBrowser returns the context of a browser, Debian's chromium.
func startBrowser(t testing.TB) context.Context {
	t.Helper()
	ctx, cancel := browsertest.NewTab(t.Context(), t, browsertest.WithChromium(chromedp.WSURLReadTimeout(patience)))
	t.Cleanup(cancel)
	return ctx
}

// open opens a page, and returns once its script, which may arrive after the load event, has shown it.
func open(ctx context.Context, t testing.TB, address string) {
	t.Helper()
	if err := chromedp.Do(ctx, chromedp.Navigate(address)); err != nil {
		t.Fatal(err)
	}
	if err := browsertest.Poll(ctx, `location.protocol === "file:" || !document.querySelector("main[hidden], #loading")`, chromedp.WithPollingTimeout(patience)); err != nil {
		t.Fatal(err)
	}
}

// evaluate returns what a program of a page comes to, a promise too.
func evaluate[T any](ctx context.Context, t testing.TB, program string) T {
	t.Helper()
	got, err := chromedp.Run(ctx, chromedp.Evaluate[T](program, chromedp.EvalAwaitPromise))
	if err != nil {
		t.Fatal(err)
	}
	return got
}

// TestBytes: the browser runs the modules as they are served.
func TestBytes(t *testing.T) {
	ctx := startBrowser(t)
	open(ctx, t, startPages(t, nil)+"/check")
	got := evaluate[string](ctx, t, `import("/web/lib/bytes.js").then(async b => b.toHex(await b.sha256(b.fromText("abc"))))`)
	if want := "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
