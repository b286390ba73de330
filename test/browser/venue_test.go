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
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/chromedp/chromedp"

	"pinfold/internal/cli/cmdutil"
	"pinfold/internal/harness"
	"pinfold/internal/qrtest"
	"pinfold/internal/rules"
)

// qrRules writes the default rules with QR taps on, a background for every friend, and extra JSON members.
func qrRules(t *testing.T, extra string) string {
	t.Helper()
	text := strings.Replace(string(rules.Default()), `"friends_per_background": 5`, `"friends_per_background": 1, "qr_taps": true`+extra, 1)
	file := filepath.Join(t.TempDir(), "rules.json")
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

// join presses Join on an invitation and answers the first questions, or skips them if the name is empty.
func (v guest) join(name, contact string) {
	v.Helper()
	v.press("redeem.CODE_KIND_JOIN.action")
	v.introduce(name, contact)
	v.atHome()
}

func (v guest) introduce(name, contact string) {
	v.Helper()
	if name == "" {
		v.press("skip")
		return
	}
	v.paste(usable("[name=name]", "true"), name)
	v.paste(usable("[name=contact]", "true"), contact)
	if contact == "" {
		v.press("shareNameOnly")
		return
	}
	v.click(usable(".introduction .act", "true"))
}

// atHome waits for the QR code and the first face.
func (v guest) atHome() {
	v.Helper()
	v.until(usable(".offer .qr", "true") + ` && document.querySelector(".ways .bar")`)
}

// scan reads the QR code on the screen from a screenshot, as another phone's camera would.
func (v visitor) scan() string {
	v.Helper()
	v.until(`(code => code && (code.scrollIntoView({ block: "nearest" }), true))(` + usable(".qr", "true") + `)`)
	shot, err := chromedp.Run(v.ctx, chromedp.CaptureScreenshot())
	if err != nil {
		v.Fatal(err)
	}
	link, err := qrtest.Decode(shot)
	if err != nil {
		v.Fatal(err)
	}
	return link
}

// follow opens a link as the camera app does, in the guest's language.
func (v guest) follow(link string) {
	v.Helper()
	page, fragment, _ := strings.Cut(link, "#")
	if !strings.HasPrefix(v.address, page) {
		v.Fatalf("the link %s does not lead to %s", link, v.address)
	}
	v.open("#" + fragment)
}

func (v visitor) reload() {
	v.Helper()
	if err := chromedp.Do(v.ctx, chromedp.Reload()); err != nil {
		v.Fatal(err)
	}
}

// hasFriends waits until the face shows that number of friends.
func (v guest) hasFriends(n int) {
	v.Helper()
	v.until(fmt.Sprintf(`document.querySelector(".tap pinfold-face")?.face?.friends === %d`, n))
}

// uplink is one phone's network connection to one gateway.
type uplink struct {
	proxy *httputil.ReverseProxy

	mu      sync.Mutex
	online  context.Context //nolint:containedctx // cancelled while the phone is offline
	cut     context.CancelFunc
	swallow string   // the method whose next response is lost, after which the phone is offline
	paths   []string // of the requests since takeRequests
}

func (u *uplink) setOnline(online bool) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.cut != nil {
		u.cut()
	}
	if online {
		u.online, u.cut = context.WithCancel(context.Background())
	}
}

func (u *uplink) loseResponse(method string) {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.swallow = method
}

// takeRequests returns the paths that the phone has requested since the last call.
func (u *uplink) takeRequests() (paths []string) {
	u.mu.Lock()
	defer u.mu.Unlock()
	paths, u.paths = u.paths, nil
	return paths
}

func (u *uplink) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	u.mu.Lock()
	u.paths = append(u.paths, r.URL.Path)
	online, swallow := u.online, u.swallow != "" && strings.HasSuffix(r.URL.Path, "/"+u.swallow)
	if swallow {
		u.swallow = ""
	}
	u.mu.Unlock()
	if swallow {
		u.proxy.ServeHTTP(httptest.NewRecorder(), r)
		u.setOnline(false)
	}
	if online.Err() != nil {
		panic(http.ErrAbortHandler)
	}
	ctx, cancel := context.WithCancel(r.Context())
	defer cancel()
	defer context.AfterFunc(online, cancel)()
	u.proxy.ServeHTTP(w, r.WithContext(ctx))
}

// venue is an event with two gateways behind one address. A cookie tells the load balancer which phone is calling.
type venue struct {
	*harness.Fixture
	t        *testing.T
	browser  context.Context //nolint:containedctx // it is the browser
	nats     string
	host     string
	gateways []string
	uplinks  sync.Map
	phones   int
}

func startVenue(t *testing.T, options ...chromedp.ExecAllocatorOption) *venue {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 6*harness.Timeout)
	t.Cleanup(cancel)
	v := &venue{t: t, nats: harness.StartNATS(t, t.TempDir()).URL()}
	flags := append(harness.StartServices(t, v.nats), "--rules", qrRules(t, ""), "--guest-pins", "5")
	for _, first := range []string{"--begin", "--join"} {
		at := harness.FreeAddress(t)
		v.Fixture = harness.StartGateway(t, v.nats, t.TempDir(), append(flags, first, "--http", at)...).Fixture
		v.gateways = append(v.gateways, at)
	}
	v.At.Token = harness.TokenOf(t)
	fallback := v.newUplink(0)
	balancer := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		route := fallback
		if cookie, err := r.Cookie("phone"); err == nil {
			found, _ := v.uplinks.Load(cookie.Value)
			route = found.(*uplink)
		}
		route.ServeHTTP(w, r)
	}))
	t.Cleanup(balancer.Close)
	t.Cleanup(balancer.CloseClientConnections)
	v.host, v.browser = balancer.Listener.Addr().String(), startBrowser(ctx, t, options...)
	return v
}

func (v *venue) newUplink(gateway int) *uplink {
	u := &uplink{proxy: &httputil.ReverseProxy{FlushInterval: -1, ErrorLog: stdlog.New(io.Discard, "", 0), Rewrite: func(r *httputil.ProxyRequest) {
		r.Out.URL.Scheme, r.Out.URL.Host = "http", v.gateways[gateway]
	}}}
	u.setOnline(true)
	return u
}

// handset is a phone with its own browser profile and network connection.
type handset struct {
	guest
	*uplink
}

// newPhone opens the welcome screen on a new phone. Phones alternate between the gateways.
func (v *venue) newPhone(lang string) handset {
	v.t.Helper()
	v.phones++
	h := handset{look{lang, 390, "light"}.visit(v.browser, v.t, v.host, ""), v.newUplink(v.phones % len(v.gateways))}
	v.uplinks.Store(fmt.Sprint(v.phones), h.uplink)
	evaluate[string](h.window, fmt.Sprintf(`document.cookie = "phone=%d"`, v.phones))
	h.sees("welcome")
	return h
}

// attendee joins on a new phone.
func (v *venue) attendee(lang, name, contact string) handset {
	v.t.Helper()
	h := v.newPhone(lang)
	h.open(pinLink(v.browser, v.Fixture, v.t))
	h.join(name, contact)
	return h
}

// goOffline cuts the connection once the service worker has cached the page.
func (h handset) goOffline() {
	h.Helper()
	h.until(`navigator.serviceWorker.getRegistration().then(r => r?.active?.state === "activated")`)
	h.setOnline(false)
	h.sees("offline")
}

func (h handset) goOnline() {
	h.Helper()
	h.setOnline(true)
	evaluate[bool](h.window, `dispatchEvent(new Event("online"))`)
}

// audit verifies the whole log.
func (v *venue) audit() {
	v.t.Helper()
	if code, stdout, stderr := harness.Run(v.t, "audit", "verify", "--nats", v.nats); code != cmdutil.ExitOK || !strings.Contains(stdout, "clean") {
		v.t.Errorf("audit verify exits with code %d:\n%s%s", code, stdout, stderr)
	}
}
