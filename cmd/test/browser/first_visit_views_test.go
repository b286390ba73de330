//go:build browser

package browser

import (
	"net/http"
	"net/http/httputil"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/chromedp/chromedp"
)

// saysLittle counts the visible words of an English page at 390 x 844.
func (v guest) saysLittle(screen string, maxWords int) {
	v.Helper()
	if err := chromedp.Do(v.ctx, chromedp.EmulateViewport(390, 844)); err != nil {
		v.Fatal(err)
	}
	words := strings.Fields(evaluate[string](v.window, `(() => {
		const closedLists = document.querySelectorAll("select"); // innerText would include their options
		for (const list of closedLists) list.style.display = "none";
		const text = document.body.innerText;
		for (const list of closedLists) list.style.display = "";
		return text;
	})()`))
	v.Logf("%s: %d words", screen, len(words))
	if len(words) > maxWords {
		v.Errorf("%s has %d words, want at most %d: %s", screen, len(words), maxWords, words)
	}
}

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
	v.saysLittle("Welcome", 55)
	close(pressable)
	v.press("redeem.CODE_KIND_JOIN.action")
	v.sees("introduce")
	v.saysLittle("Introduce yourself", 45)
	v.until(`document.querySelectorAll(".introduction .box").length === 1 && document.querySelector(".introduction .box ~ .act")`)
	v.press("shareAndContinue")
	v.atHome()
	if got := requests.Load(); got <= 3 {
		t.Errorf("the views were requested %d times, want three failures and a success", got)
	}
}
