//go:build browser || firmware

// Package browsertest drives Chromium, Firefox and WebKit through one interface. Only tests import it, and it needs Linux.
package browsertest

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
)

// Engine names a browser engine.
type Engine string

// The engines, with the Debian packages that they need.
const (
	Chromium Engine = "chromium" // chromium
	Firefox  Engine = "firefox"  // firefox-esr
	WebKit   Engine = "webkit"   // webkit2gtk-driver and xvfb
)

const (
	width, height = 390, 844 // a phone, in CSS pixels

	// timeout ends an operation that hangs.
	timeout = 2 * time.Minute
)

// driver is the part of a Browser that differs between engines.
type driver interface {
	navigate(ctx context.Context, url string) error
	reload(ctx context.Context) error
	// eval evaluates an expression that yields a promise of a string.
	eval(ctx context.Context, js string) (string, error)
	mouse(ctx context.Context, action mouseAction, at Point) error
	selectAll(ctx context.Context) error
	keys(ctx context.Context, text string) error
	screenshot(ctx context.Context) ([]byte, error)
}

// Browser is one page in a browser with its own empty profile. Its methods fail the test on any error.
type Browser struct {
	t           testing.TB
	engine      Engine
	driver      driver
	waitTimeout time.Duration
}

// Start starts a browser that can reach only loopback addresses. The test's cleanup stops it. Only Chromium uses the options.
func Start(t testing.TB, engine Engine, options ...chromedp.ExecAllocatorOption) *Browser {
	t.Helper()
	// Browsers bypass a proxy for loopback addresses, so this one receives all other requests.
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, "test browsers reach only loopback addresses", http.StatusForbidden)
	}))
	t.Cleanup(proxy.Close)
	start, ok := map[Engine]func(context.Context, testing.TB, string) (driver, error){
		Chromium: func(ctx context.Context, t testing.TB, proxy string) (driver, error) {
			return startChromium(ctx, t, proxy, options)
		},
		Firefox: startFirefox, WebKit: startWebKit,
	}[engine]
	if !ok {
		t.Fatalf("unknown browser engine %q: use chromium, firefox or webkit", engine)
	}
	logSeedOnFailure(t)
	b := &Browser{t: t, engine: engine, waitTimeout: timeout * 3 / 4}
	b.do("start", func(ctx context.Context) (err error) {
		b.driver, err = start(ctx, t, proxy.Listener.Addr().String())
		return err
	})
	return b
}

func (b *Browser) do(what string, operation func(context.Context) error) {
	b.t.Helper()
	ctx, cancel := context.WithTimeout(b.t.Context(), timeout)
	defer cancel()
	if err := operation(ctx); err != nil {
		b.t.Fatalf("%s: %s: %v", b.engine, what, err)
	}
}

// Open loads a page. It loads a new document even if only the fragment differs, as a link from another app does.
func (b *Browser) Open(url string) {
	b.t.Helper()
	b.do("open "+url, func(ctx context.Context) error {
		if err := b.driver.navigate(ctx, "about:blank"); err != nil {
			return err
		}
		return b.driver.navigate(ctx, url)
	})
	b.delayResponses()
}

// Reload loads the current page again.
func (b *Browser) Reload() {
	b.t.Helper()
	b.do("reload", b.driver.reload)
	b.delayResponses()
}

// delayResponses installs network.js in a loaded page. Chromium has already run it, before the page's scripts.
func (b *Browser) delayResponses() {
	b.t.Helper()
	if b.engine != Chromium {
		b.wait("the page", "!!"+network(b.t), nil)
	}
}

// Eval evaluates a JavaScript expression, awaits it, and unmarshals its JSON into result. The result may be nil.
func (b *Browser) Eval(js string, result any) {
	b.t.Helper()
	b.do(fmt.Sprintf("evaluate %.2000s", js), func(ctx context.Context) error { return b.eval(ctx, js, result) })
}

func (b *Browser) eval(ctx context.Context, js string, result any) error {
	text, err := b.driver.eval(ctx, "(async () => ("+js+"\n))().then(value => JSON.stringify({ value })).catch(error => JSON.stringify({ error: `thrown: ${error}` }))")
	if err != nil {
		return err
	}
	outcome := struct {
		Value any
		Error string
	}{Value: result}
	if err := json.Unmarshal([]byte(text), &outcome); err != nil {
		return fmt.Errorf("decode %s: %w", text, err)
	}
	if outcome.Error != "" {
		return fmt.Errorf("script failed, %s", outcome.Error)
	}
	return nil
}

// Wait returns when a JavaScript expression is truthy. The page may load again in the meantime.
func (b *Browser) Wait(condition string) {
	b.t.Helper()
	b.wait(condition, "!!await ("+condition+"\n)", nil)
}

// wait polls until the expression is truthy, and unmarshals it into result.
func (b *Browser) wait(what, js string, result any) {
	b.t.Helper()
	b.await(what, func(ctx context.Context) error { return b.eval(ctx, "("+js+") || Promise.reject('not yet')", result) })
}

// await calls try until it succeeds.
func (b *Browser) await(what string, try func(context.Context) error) {
	b.t.Helper()
	b.do("wait for "+what, func(ctx context.Context) error {
		// The polling ends early, to leave time for reading the page.
		polling, cancel := context.WithTimeout(ctx, b.waitTimeout)
		defer cancel()
		err := poll(polling, func() error { return try(ctx) })
		if err == nil {
			return nil
		}
		var text string
		_ = b.eval(ctx, "document.body.innerText", &text) // only for the message
		return fmt.Errorf("%w; the page shows:\n%s", err, text)
	})
}

// poll calls try until it succeeds. If the context ends first, it returns the last error.
func poll(ctx context.Context, try func() error) error {
	for {
		err := try()
		if err == nil {
			return nil
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("%w: %w", ctx.Err(), err)
		case <-time.After(25 * time.Millisecond):
		}
	}
}

// Screenshot returns the viewport as a PNG image.
func (b *Browser) Screenshot() (png []byte) {
	b.t.Helper()
	b.do("take a screenshot", func(ctx context.Context) (err error) {
		png, err = b.driver.screenshot(ctx)
		return err
	})
	return png
}
