//go:build servers && browser

package browser

import (
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"syscall"
	"testing"

	"github.com/chromedp/chromedp"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"

	"pinfold/client"
	"pinfold/cmd/internal/cli/admincmd"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/security/limits"
	"pinfold/internal/serve"
	"pinfold/internal/testkit/browsertest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// startProxyBrowser starts a browser that finds the public name on loopback, resolves no other name, and accepts the test's certificates.
func startProxyBrowser(t *testing.T) context.Context {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 6*harness.Timeout)
	t.Cleanup(cancel)
	ctx, cancel = chromedp.NewContext(ctx, browsertest.WithChromium(
		chromedp.WSURLReadTimeout(harness.Timeout), chromedp.Flag("ignore-certificate-errors", true), chromedp.Flag("no-proxy-server", true),
		chromedp.Flag("host-resolver-rules", "MAP "+proxyName+" 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1")))
	t.Cleanup(cancel)
	if err := chromedp.Do(ctx); err != nil {
		t.Fatal(err)
	}
	return ctx
}

// openPage opens an address in a new browser profile.
func openPage(ctx context.Context, t *testing.T, address string) visitor {
	t.Helper()
	ctx, cancel := browsertest.NewTab(ctx, t, chromedp.WithNewBrowserContext())
	t.Cleanup(cancel)
	if err := chromedp.Do(ctx, chromedp.EmulateViewport(390, 844), chromedp.Navigate(address)); err != nil {
		t.Fatal(err)
	}
	return visitor{&window{TB: t, ctx: ctx}}
}

// hasFriendships waits until the wall shows that total.
func (v visitor) hasFriendships(n int) {
	v.Helper()
	v.until(fmt.Sprintf(`document.querySelector("#total strong")?.textContent === "%d" && !document.querySelector("#away").textContent`, n))
}

// allowWall shows an attendee on the wall. Without consent, the wall counts a friendship only after up to 90 s.
const allowWall = `(async () => {
	const { SoftwarePin } = await import("/web/lib/pin.js"), { App } = await import("/web/lib/app.js");
	const app = await App.of(await SoftwarePin.ofWindow()), { card, version } = await app.call("GetMyCard");
	await app.call("SetCard", { card: { ...card, onWall: true, name: { ...card.name, audience: "AUDIENCE_EVERYONE" } }, replaces: version });
	return true;
})()`

// TestProxyJourney: through each proxy, two attendees join and become friends, and the wall shows it.
func TestProxyJourney(t *testing.T) {
	t.Parallel()
	browser := startProxyBrowser(t)
	for name, start := range map[string]func(*reverseProxy){
		"nginx": (*reverseProxy).shippedNginx, "caddy": (*reverseProxy).shippedCaddy, "default nginx": func(p *reverseProxy) { p.bareNginx("") },
	} {
		t.Run(name, func(t *testing.T) {
			p := newReverseProxy(t)
			w := p.startGateway()
			start(p)
			phone := look{"en", 390, "light"}
			alice, bob := phone.visit(browser, t, p.url(), pinLink(browser, w, t)), phone.visit(browser, t, p.url(), pinLink(browser, w, t))
			alice.join("Alice", "")
			bob.join("Bob", "")
			evaluate[bool](alice.window, allowWall)
			evaluate[bool](bob.window, allowWall)
			wall := openPage(browser, t, p.url()+"/wall?lang=en")
			wall.hasFriendships(0)
			bob.connectTo(alice.scan())
			alice.hasFriends(1)
			bob.hasFriends(1)
			wall.hasFriendships(1)
			wall.sees("Alice")

			for origin, want := range map[string]int{
				p.url(): http.StatusOK, "https://evil.test": http.StatusForbidden, "http://" + p.host(): http.StatusForbidden,
			} {
				if got, _ := p.post("/pinfold.gateway.v1.GatewayService/GetGames", "{}", "Origin", origin); got != want {
					t.Errorf("a page of %s: got status %d, want %d", origin, got, want)
				}
			}
		})
	}
}

// TestProxyLinks: pages that are opened at the gateway's own address still show links to the public URL.
func TestProxyLinks(t *testing.T) {
	t.Parallel()
	p := newReverseProxy(t)
	w, browser := p.startGateway(), startProxyBrowser(t)
	board := openPage(browser, t, "http://"+p.http+"/board?lang=en#token="+w.OperatorToken(t, "register"))
	board.press("Walk-in")
	board.click(usable("dialog[open] .act", "true"))
	link := board.scan()
	if !strings.HasPrefix(link, p.url()+"/#pin=") {
		t.Fatalf("the board's QR code is %s, want a join link at %s", link, p.url())
	}
	alice := look{"en", 390, "light"}.visit(browser, t, p.http, strings.TrimPrefix(link, p.url()+"/"))
	alice.join("", "")
	if link := alice.scan(); !strings.HasPrefix(link, p.url()+"/#tap=") {
		t.Errorf("the companion's QR code is %s, want an offer at %s", link, p.url())
	}
	openPage(browser, t, "http://"+p.http+"/wall?lang=en").sees("Open the app: " + p.host())
}

// TestProxyStall: the pages poll through a proxy that buffers streams, and the board reports one that has stopped.
func TestProxyStall(t *testing.T) {
	t.Parallel()
	p := newReverseProxy(t)
	w, browser := p.startGateway(), startProxyBrowser(t)
	p.bareNginx("proxy_ignore_headers X-Accel-Buffering;")
	wall := openPage(browser, t, p.url()+"/wall?lang=en")
	alice := look{"en", 390, "light"}.visit(browser, t, p.url(), pinLink(browser, w, t))
	alice.press("redeem.CODE_KIND_JOIN.action")
	alice.introduce("", "")
	board := openPage(browser, t, p.url()+"/board?lang=en#token="+w.OperatorToken(t, "support"))
	board.sees("All is well")
	alice.hasFriends(0)
	wall.hasFriendships(0)

	if err := p.process.Signal(syscall.SIGSTOP); err != nil {
		t.Fatal(err)
	}
	board.sees("The server has not answered since")
	board.picture("stalled-board")

	p.stop()
	p.bareNginx("")
	alice.hasFriends(0)
	alice.until(`!document.querySelector("#offline").textContent`)
	wall.hasFriendships(0)
	board.sees("All is well")
}

// TestProxyHeartbeats: heartbeats keep an idle stream open for longer than nginx's read timeout.
func TestProxyHeartbeats(t *testing.T) {
	t.Parallel()
	p := newReverseProxy(t)
	p.startGateway()
	p.bareNginx("proxy_read_timeout 5s;")
	_, stream := p.post("/pinfold.gateway.v1.WallService/WatchWall", "\x00\x00\x00\x00\x02{}", "Content-Type", "application/connect+json", "Pinfold-Heartbeat", "1")
	for beats := 0; beats < 6; {
		var head struct {
			Flags byte
			Size  uint32
		}
		if err := binary.Read(stream, binary.BigEndian, &head); err != nil {
			t.Fatalf("after %d heartbeats: %v", beats, err)
		}
		message, err := io.ReadAll(io.LimitReader(stream, int64(head.Size)))
		if err != nil {
			t.Fatal(err)
		}
		if string(message) == "{}" {
			beats++
		}
	}
}

var shippedProxies = map[string]func(*reverseProxy){"nginx": (*reverseProxy).shippedNginx, "caddy": (*reverseProxy).shippedCaddy}

// TestProxyGRPC: the shipped configurations pass operators' calls, errors and streams over gRPC.
func TestProxyGRPC(t *testing.T) {
	t.Parallel()
	for name, start := range shippedProxies {
		t.Run(name, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), harness.Timeout)
			defer cancel()
			p := newReverseProxy(t)
			w := p.startGateway()
			start(p)
			g, err := client.Dial(p.host(), grpc.WithContextDialer(p.dial), grpc.WithTransportCredentials(credentials.NewTLS(p.trust())))
			if err != nil {
				t.Fatal(err)
			}
			defer g.Close()
			operator := g.Operator(client.TokenFile(w.At.Token))
			code, err := operator.PinCode(ctx, 0)
			if link := admincmd.CodeLink(ctx, operator, code); err != nil || link != p.url()+"/#pin="+code {
				t.Errorf("got link %q, %v", link, err)
			}
			if _, err := gatewayv1.NewGatewayServiceClient(g.Conn()).GetFace(ctx, &gatewayv1.GetFaceRequest{}); serve.Reason(err) != "NO_TOKEN" {
				t.Errorf("a call without a token: got %v, want NO_TOKEN", err)
			}
			stream, err := gatewayv1.NewWallServiceClient(g.Conn()).WatchWall(ctx, &gatewayv1.WatchWallRequest{})
			if err != nil {
				t.Fatal(err)
			}
			if first, err := stream.Recv(); !first.GetAnew() {
				t.Errorf("the stream starts with %v, %v", first, err)
			}
		})
	}
}

// TestProxyForwardedFor: behind the shipped configurations, a client counts by its own address whatever it claims.
func TestProxyForwardedFor(t *testing.T) {
	t.Parallel()
	trusted := limits.Venues{netip.MustParsePrefix("127.0.0.1/32")}
	upstream := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		// net/http resets an HTTP/2 stream if its body arrives after the response, and nginx then discards the response.
		if _, err := io.Copy(io.Discard, r.Body); err != nil {
			t.Errorf("read request body: %v", err)
		}
		fmt.Fprint(w, limits.ClientAddress(netip.MustParseAddrPort(r.RemoteAddr).Addr(), r.Header.Values("X-Forwarded-For"), trusted))
	}))
	upstream.Config.Protocols = new(http.Protocols)
	upstream.Config.Protocols.SetHTTP1(true)
	upstream.Config.Protocols.SetUnencryptedHTTP2(true)
	upstream.Start()
	t.Cleanup(upstream.Close)
	for name, start := range shippedProxies {
		t.Run(name, func(t *testing.T) {
			p := newReverseProxy(t)
			p.http, p.grpc = upstream.Listener.Addr().String(), upstream.Listener.Addr().String()
			start(p)
			for _, kind := range []string{"application/json", "application/grpc"} {
				_, body := p.post("/", "{}", "Content-Type", kind, "X-Forwarded-For", "203.0.113.1")
				if got, err := io.ReadAll(body); string(got) != proxyClientIP {
					t.Errorf("%s: the client counts as %q, %v, want %s", kind, got, err, proxyClientIP)
				}
			}
		})
	}
}
