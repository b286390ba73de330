//go:build browser && long

package browser

import (
	"io"
	"net/http"
	"net/http/httputil"
	"slices"
	"sync"
	"testing"
	"time"

	"pinfold/internal/testkit/browsertest"
)

const (
	slowLatency = 400 * time.Millisecond
	slowPerByte = 8 * time.Second / 400_000
)

// slowLink shares 400 kbit/s among all responses. Unlike the browser's throttling of a tab, it also covers the service worker.
type slowLink struct {
	mu   sync.Mutex
	free time.Time
}

func (l *slowLink) transmit(bytes int) {
	l.mu.Lock()
	queue := max(time.Until(l.free), 0) + time.Duration(bytes)*slowPerByte
	l.free = time.Now().Add(queue)
	l.mu.Unlock()
	time.Sleep(queue) //nolint:forbidigo // it simulates the network
}

func (l *slowLink) serve(w http.ResponseWriter, r *http.Request, gateway *httputil.ReverseProxy) {
	time.Sleep(slowLatency) //nolint:forbidigo // it simulates the network
	gateway.ModifyResponse = func(response *http.Response) error {
		header, err := httputil.DumpResponse(response, false)
		l.transmit(len(header))
		response.Body = slowBody{response.Body, l}
		return err
	}
	gateway.ServeHTTP(w, r)
}

type slowBody struct {
	io.ReadCloser
	link *slowLink
}

func (b slowBody) Read(p []byte) (int, error) {
	n, err := b.ReadCloser.Read(p[:min(len(p), 4096)])
	b.link.transmit(n)
	return n, err
}

// TestFirstVisitTime measures how long an invitation takes to open on a slow network, without connection setup.
func TestFirstVisitTime(t *testing.T) {
	browsertest.Undisturbed(t)
	event := startInvitedEvent(t)
	times := map[string][]float64{}
	for range 9 {
		t.Run("visit", func(t *testing.T) {
			event.t = t
			v := event.firstVisit(new(slowLink).serve)
			for _, step := range [][2]string{
				{"Join", usable(".act", "true") + ` && performance.now()`},
				{"HTML", `performance.getEntriesByType("navigation")[0].responseEnd`},
				{"first paint", `performance.getEntriesByName("first-contentful-paint")[0]?.startTime`},
				{"works offline", `navigator.serviceWorker.controller && performance.now()`},
			} {
				times[step[0]] = append(times[step[0]], poll[float64](v.visitor, step[1]))
			}
		})
	}
	for name, all := range times {
		slices.Sort(all)
		t.Logf("%s: median %.0f ms, maximum %.0f ms over %d visits", name, all[len(all)/2], all[len(all)-1], len(all))
	}
}
