//go:build browser

package browser

import (
	"net/http"
	"net/http/httputil"
	"strings"
	"sync/atomic"
	"testing"
)

// TestCompanionFirstVisitWithoutViews joins while the account's views cannot be downloaded, as during a rolling upgrade.
func TestCompanionFirstVisitWithoutViews(t *testing.T) {
	t.Parallel()
	var requests atomic.Int64
	pressable := make(chan struct{})
	v := startInvitedEvent(t).firstVisit(func(w http.ResponseWriter, r *http.Request, gateway *httputil.ReverseProxy) {
		if strings.HasPrefix(r.URL.Path, "/web/assets/views-") && requests.Add(1) <= 3 {
			select {
			case <-pressable:
			case <-r.Context().Done():
			}
			http.NotFound(w, r)
			return
		}
		gateway.ServeHTTP(w, r)
	})
	v.sees("redeem.CODE_KIND_JOIN.action")
	close(pressable)
	v.press("redeem.CODE_KIND_JOIN.action")
	v.press("shareAndContinue")
	v.atHome()
	if got := requests.Load(); got <= 3 {
		t.Errorf("the views were requested %d times, want three failures and a success", got)
	}
}
