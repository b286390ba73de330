//go:build browser

package browser

import (
	"context"
	"fmt"
	"io"
	stdlog "log"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/chromedp/cdproto/browser"
	"github.com/chromedp/chromedp"

	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
)

// door stands between pages and a gateway.
type door struct {
	http.Handler // of the gateway
	slow, shut   atomic.Bool
}

// slowly is how long a slow gateway takes for each answer.
const slowly = 200 * time.Millisecond

// ServeHTTP implements http.Handler.
func (d *door) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if d.slow.Load() {
		<-time.After(slowly)
	}
	if d.shut.Load() {
		http.Error(w, "out of order", http.StatusInternalServerError)
		return
	}
	d.Handler.ServeHTTP(w, r)
}

// TestCompanion: two people go the whole way of a wearer by the page, in each size, theme and language, though the gateway answers errors,
// is slow, or is started again.
func TestCompanion(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), 4*harness.Timeout)
	defer cancel()
	file := qrRules(t, "")
	data, at := t.TempDir(), harness.FreeAddress(t)
	up := func() *harness.Fixture {
		return harness.StartUp(t, data, func(c *servecmd.UpCommand) { c.HTTP, c.GuestPins, c.Rules = at, 9, cmdutil.RulesFile(file) })
	}
	w := up()
	d := &door{Handler: &httputil.ReverseProxy{FlushInterval: -1, ErrorLog: stdlog.New(io.Discard, "", 0), Rewrite: func(r *httputil.ProxyRequest) {
		r.Out.URL.Scheme, r.Out.URL.Host = "http", at
	}}}
	pages := httptest.NewServer(d)
	t.Cleanup(pages.CloseClientConnections)
	ctx = startBrowser(ctx, t)
	for _, run := range []struct {
		look
		hurt, mend func()
	}{
		{look{"en", 390, "dark"}, func() { d.shut.Store(true) }, func() { d.shut.Store(false) }},
		{look{"ja", 1280, "light"}, func() { w.Stop() }, func() { w = up() }},
		{look{"fr", 390, "light"}, func() { d.slow.Store(true) }, func() {}},
	} {
		host := pages.Listener.Addr().String()
		alice, bob := run.visit(ctx, t, host, pinLink(ctx, w, t)), run.visit(ctx, t, host, pinLink(ctx, w, t))
		for _, v := range []guest{alice, bob} {
			v.join("", "")
		}
		bob.follow(alice.scan())
		bob.sees("connectMeans")
		run.hurt()
		bob.press("connect")
		if !d.slow.Load() {
			bob.sees("sent")
			bob.sees("offline")
		}
		run.mend()
		alice.sees("newFriend")
		bob.sees("newFriend")
		alice.picture(alice.lang + "-tap")
		goOn(alice, bob, pinLink(ctx, w, t))
	}
}

// TestCompanionShares: a certificate is not offered as a link that a message would truncate. A blocked friend can be unblocked
// without reloading the page.
func TestCompanionShares(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), 2*harness.Timeout)
	defer cancel()
	at := harness.FreeAddress(t)
	w := harness.StartUp(t, t.TempDir(), func(c *servecmd.UpCommand) { c.HTTP = at })
	v := guest{visitor: wear(startBrowser(ctx, t), t, at, star(t, w, 51))}
	if _, err := chromedp.CallBrowser(v.ctx, browser.SetDownloadBehavior, browser.SetDownloadBehaviorParams{Behavior: "deny"}); err != nil {
		t.Fatal(err)
	}
	v.openMe("devices")
	v.sees("thisApp")
	v.partFrom("Aiko Kim", "block")
	v.openMe("people")
	v.press("unblock")
	v.sees("nobodyBlocked")

	for _, words := range []string{"views.collection", "certificate", "full"} {
		v.visitor.press(v.text(words))
	}
	v.sees("check")
	if evaluate[bool](v.window, `!!document.querySelector(".medals + .status button")`) {
		t.Errorf("a link of %d characters is offered for sharing", evaluate[int](v.window, `document.querySelector(".medals + .status a").href.length`))
	}
}

// goOn is the way of two friends. The first one loses the pin, and has a link to another one.
func goOn(alice, bob guest, link string) {
	alice.press("views.awards")
	bob.press("views.awards")
	for _, v := range []guest{alice, bob} {
		v.until(`document.querySelector(".gallery button")?.checkVisibility()`)
	}
	alice.picture(alice.lang + "-awards")
	background := evaluate[string](alice.window, `document.querySelector(".gallery button").innerText`)
	alice.visitor.press(background)
	alice.sees(fmt.Sprintf(`chosen({ name: %q })`, background))
	alice.press("views.tap") // a view is drawn when it is seen
	alice.showsPin(".my-pin", `{ background: document.querySelector(".gallery button").value }`)

	saved := func() {
		bob.sees("saved")
		bob.await(`!document.querySelector("[aria-disabled=true]")`)
	}
	bob.openMe("card")
	bob.sees("card")
	bob.write(bob.text("name"), "Bob <b>of</b> the Games")
	bob.sees("unsaved")
	bob.click(usable("form.card .act", "true"))
	saved()
	bob.picture(bob.lang + "-me")
	alice.press("views.friends")
	alice.sees(`count({ n: 1 })`)
	alice.visitor.sees("Bob <b>of</b> the Games")
	alice.picture(alice.lang + "-friends")
	bob.press("ghost")
	saved()
	alice.sees("unnamed") // on the open screen
	alice.open("#friends")
	alice.sees("unnamed")

	alice.press("views.me")
	alice.reportOwnPinLost()
	alice.picture(alice.lang + "-lost")
	alice.typeCode(strings.TrimPrefix(link, "#pin="))
	alice.press("redeem.CODE_KIND_DEVICE.action")
	alice.until(`!document.querySelector("header").hidden`)
	alice.press("views.friends")
	alice.sees("unnamed")
	alice.openMe("data")
	alice.confirm("erase") // the session of the lost pin is older
	alice.sees(`waits({ date: "|" }).split("|")[1]`)

	alice.press("views.friends")
	alice.click(usable(".pinboard button", "true"))
	alice.confirm("unfriend")
	alice.sees("noFriends")
	bob.press("views.friends")
	bob.sees("noFriends")

	bob.openMe("devices")
	bob.press("end")
	bob.sees("ended")
	bob.press("signIn")
	bob.sees("sessions")
	bob.openMe("data")
	bob.sees("recordKeeps")
	bob.confirm("erase")
	bob.sees("erased")
	bob.press("proceed")
	bob.sees("welcome")
}
