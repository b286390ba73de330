//go:build browser

package web_test

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"path"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/cdproto/storage"
	"github.com/chromedp/chromedp"

	"pinfold/internal/testkit/browsertest"
	"pinfold/web"
)

// scriptedGateway serves the modules over HTTP/2, and answers calls as a test tells it to.
type scriptedGateway struct {
	url      string
	mu       sync.Mutex
	handlers map[string]http.HandlerFunc
	calls    map[string]int
}

// startScriptedGateway also clears the browser's storage for the new origin, because an earlier test may have had the same port.
func startScriptedGateway(browser context.Context, t *testing.T) *scriptedGateway {
	g := &scriptedGateway{handlers: map[string]http.HandlerFunc{}, calls: map[string]int{}}
	mux := http.NewServeMux()
	web.Add(mux)
	addTestFiles(mux)
	mux.HandleFunc("GET /calls/{method}", func(w http.ResponseWriter, r *http.Request) { fmt.Fprint(w, g.count(r.PathValue("method"))) })
	mux.HandleFunc("POST /", func(w http.ResponseWriter, r *http.Request) {
		method := path.Base(r.URL.Path)
		g.mu.Lock()
		g.calls[method]++
		handler := g.handlers[method]
		g.mu.Unlock()
		if handler == nil {
			handler = http.NotFound
		}
		w.Header().Set("Cross-Origin-Resource-Policy", "same-origin")
		handler(w, r)
	})
	server := httptest.NewUnstartedServer(mux)
	server.EnableHTTP2 = true
	server.StartTLS()
	t.Cleanup(func() {
		server.CloseClientConnections()
		server.Close()
	})
	g.url = server.URL
	if _, err := chromedp.Call(browser, storage.ClearDataForOrigin, storage.ClearDataForOriginParams{Origin: g.url, StorageTypes: "all"}); err != nil {
		t.Fatal(err)
	}
	return g
}

func (g *scriptedGateway) on(method string, handler http.HandlerFunc) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.handlers[method] = handler
}

func (g *scriptedGateway) count(method string) int {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.calls[method]
}

func neverRespond(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }

func respondJSON(status int, body string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		w.WriteHeader(status)
		fmt.Fprint(w, body)
	}
}

func acceptStatements(w http.ResponseWriter, r *http.Request) {
	var request struct{ Statements []any }
	_ = json.NewDecoder(r.Body).Decode(&request) // the courier rejects a wrong number of answers
	answers := slices.Repeat([]map[string]string{{"status": "STATUS_ACCEPTED"}}, len(request.Statements))
	_ = json.NewEncoder(w).Encode(map[string]any{"epoch": 1, "answers": answers})
}

// echoStream sends the request and the client's address in one message, and then stays silent.
func echoStream(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return
	}
	message := fmt.Sprintf(`{"request":%s,"from":%q,"timeMs":"1000","seq":"7","reflected":{}}`, body[5:], r.RemoteAddr)
	_, _ = w.Write(append(binary.BigEndian.AppendUint32([]byte{0}, uint32(len(message))), message...))
	_ = http.NewResponseController(w).Flush()
	neverRespond(w, r)
}

// tabSetup makes the modules' exports and the steps of tests/steps.js global.
const tabSetup = `await (await import("/web/tests/steps.js")).setUp()`

type moduleCase func(browser context.Context, t *testing.T, g *scriptedGateway)

// runModuleCases runs each case with its own gateway, in one browser.
func runModuleCases(t *testing.T, cases map[string]moduleCase) {
	browser := startTabbedBrowser(t)
	for name, test := range cases {
		t.Run(name, func(t *testing.T) { test(browser, t, startScriptedGateway(browser, t)) })
	}
}

func startTabbedBrowser(t *testing.T) context.Context {
	t.Helper()
	browser, cancel := chromedp.NewContext(t.Context(), browsertest.WithChromium(
		chromedp.WSURLReadTimeout(patience), chromedp.Flag("ignore-certificate-errors", true)))
	t.Cleanup(cancel)
	if err := chromedp.Do(browser); err != nil {
		t.Fatal(err)
	}
	return browser
}

// moduleTab is a browser tab that runs the modules without a page.
type moduleTab struct {
	t   *testing.T
	ctx context.Context //nolint:containedctx // it identifies the tab
}

func (g *scriptedGateway) openTab(browser context.Context, t *testing.T) moduleTab {
	t.Helper()
	tab := moduleTab{t, g.openPage(browser, t, "/blank#pin=CODE")}
	tab.run(tabSetup)
	return tab
}

// openPage opens a page in a new tab, which closes when the test ends.
func (g *scriptedGateway) openPage(browser context.Context, t *testing.T, route string) context.Context {
	t.Helper()
	ctx, cancel := browsertest.NewTab(browser, t)
	t.Cleanup(cancel)
	open(ctx, t, g.url+route)
	ctx, cancel = context.WithTimeout(ctx, 2*time.Minute)
	t.Cleanup(cancel)
	return ctx
}

// run runs the body of an async function, and returns its result as JSON.
func (m moduleTab) run(body string) string {
	m.t.Helper()
	return evaluate[string](m.ctx, m.t, `(async () => {`+body+`})().then(result => JSON.stringify(result ?? null))`)
}

func (m moduleTab) expect(body, want string) {
	m.t.Helper()
	if got := m.run(body); got != want {
		m.t.Errorf("%s\ngot %s, want %s", body, got, want)
	}
}

func (m moduleTab) check(_ any, err error) {
	m.t.Helper()
	if err != nil {
		m.t.Fatal(err)
	}
}

func (m moduleTab) freeze() {
	m.t.Helper()
	m.check(chromedp.Call(m.ctx, page.SetWebLifecycleState, page.SetWebLifecycleStateParams{State: "frozen"}))
}

// runUntil starts a program in a later task, and waits for a DevTools event of type E.
func runUntil[E any](m moduleTab, body string) {
	m.t.Helper()
	ctx, seen := context.WithCancel(m.ctx)
	defer seen()
	m.check(nil, chromedp.Listen(ctx, func(event any) {
		if _, ok := event.(*E); ok {
			seen()
		}
	}))
	m.run(`setTimeout(async () => {` + body + `}, 0)`)
	<-ctx.Done()
	m.check(nil, m.ctx.Err())
}
