//go:build browser

package browser

import (
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"slices"
	"strings"
	"sync"
	"testing"

	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// firstVisit opens a new invitation in a new browser profile, through a proxy that passes each request to via.
func (e invitedEvent) firstVisit(via func(w http.ResponseWriter, r *http.Request, gateway *httputil.ReverseProxy)) guest {
	e.t.Helper()
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		via(w, r, &httputil.ReverseProxy{FlushInterval: -1, ErrorLog: log.New(io.Discard, "", 0), Rewrite: func(r *httputil.ProxyRequest) {
			r.Out.URL.Scheme, r.Out.URL.Host = "http", strings.TrimPrefix(e.url, "http://")
		}})
	}))
	e.t.Cleanup(proxy.Close)
	e.t.Cleanup(proxy.CloseClientConnections)
	link := e.invite(gatewayv1.Attendee_builder{Name: "Ana Silva", Email: "ana@example.org"})[0]
	return look{"en", 360, "light"}.visit(e.browser, e.t, proxy.Listener.Addr().String(), strings.TrimPrefix(link, e.url+"/"))
}

// TestCompanionFirstVisitRequests counts the requests until an attendee has joined and the page is cached for offline use.
func TestCompanionFirstVisitRequests(t *testing.T) {
	t.Parallel()
	const maxRequests = 30
	var mu sync.Mutex
	var seen, scripts []string
	v := startInvitedEvent(t).firstVisit(func(w http.ResponseWriter, r *http.Request, gateway *httputil.ReverseProxy) {
		mu.Lock()
		seen = append(seen, r.URL.RequestURI())
		if strings.HasPrefix(r.URL.Path, "/web/assets/") {
			scripts = append(scripts, r.URL.Path)
		}
		mu.Unlock()
		gateway.ServeHTTP(w, r)
	})
	v.press("redeem.CODE_KIND_JOIN.action")
	v.click(usable(".introduction .act", "true"))
	v.until(`document.querySelector("header").checkVisibility()`)
	v.until(`navigator.serviceWorker.controller?.state === "activated"`)
	v.scan()

	mu.Lock()
	defer mu.Unlock()
	t.Logf("%d requests:\n%s", len(seen), strings.Join(seen, "\n"))
	if len(seen) > maxRequests {
		t.Errorf("got %d requests, want at most %d", len(seen), maxRequests)
	}
	slices.Sort(scripts)
	if len(slices.Compact(scripts)) != len(scripts) {
		t.Error("a script was requested twice")
	}
}
