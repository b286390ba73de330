//go:build browser

package browser

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/chromedp/chromedp"

	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/serve"
	"pinfold/internal/testkit/browsertest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// TestChangedAddress has a phone, a board and a wall at an address that first redirects to a portal, and then to the event's new address.
func TestChangedAddress(t *testing.T) {
	t.Parallel()
	gateway := harness.FreeAddress(t)
	proxy, newURL := (&venue{gateways: []string{gateway}}).newUplink(0), "http://"+gateway
	var target atomic.Value
	target.Store("")
	old := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch to := target.Load().(string); {
		case to == "":
			proxy.ServeHTTP(w, r)
		case strings.HasPrefix(r.URL.Path, "/portal"):
			fmt.Fprint(w, "Accept the terms")
		default:
			http.Redirect(w, r, to+r.RequestURI, http.StatusFound)
		}
	}))
	t.Cleanup(old.Close)
	t.Cleanup(old.CloseClientConnections)
	redirect := func(to string) {
		target.Store(to)
		old.CloseClientConnections()
	}
	w := harness.StartUp(t, t.TempDir(), func(c *servecmd.UpCommand) {
		c.HTTP, c.Rules, c.WebOrigin = gateway, cmdutil.RulesFile(qrRules(t, "")), []serve.Origin{serve.Origin(old.URL)}
	})
	e := invitedEvent{w, t, startBrowser(t.Context(), t, chromedp.Flag("ignore-certificate-errors", true)), old.URL}
	open := func(address string) visitor {
		ctx, cancel := browsertest.NewTab(e.browser, t, chromedp.WithNewBrowserContext())
		t.Cleanup(cancel)
		v := visitor{&window{TB: t, ctx: ctx, address: old.URL}}
		v.succeeds(nil, chromedp.Do(ctx, chromedp.Navigate(address)))
		return v
	}
	ana := guest{open(e.invite(gatewayv1.Attendee_builder{Name: "Ana Silva"})[0]), look{lang: "en"}}
	ana.join("", "")
	ana.awaitCached()
	board, wall := e.organiser("olga"), open(old.URL+"/wall")
	wall.until(`document.querySelector("#total strong")?.textContent === "0"`)

	t.Log("A portal is not a move")
	redirect("/portal")
	wall.sees("Reload to open it")
	wall.until(`location.pathname === "/wall"`)
	ana.visitor.sees("No connection: this address")
	ana.until(`!document.body.innerText.includes("moved")`)

	t.Log("The wall follows a move, and the board and the phone offer to")
	redirect(newURL)
	isAt := func(path string) string { return fmt.Sprintf(`location.href.startsWith(%q)`, newURL+path) }
	wall.until(isAt("/wall"))
	board.sees("you need a new sign-in link")
	board.picture("moved-board")
	board.clicks("Open that page")
	board.until(isAt("/board"))
	ana.open("")
	ana.atHome()
	ana.picture("moved-from")
	ana.visitor.press("Open that page")
	ana.visitor.sees("The event has moved to " + gateway)
	ana.until(`!location.search`)
	ana.picture("moved-to")

	t.Log("The old address still has the account, which works if that address is served again")
	ana.open("")
	ana.visitor.sees("No connection: this address")
	redirect("")
	ana.until(`!document.querySelector("#moved").textContent && !document.querySelector("#offline").textContent`)
	ana.atHome()
}
