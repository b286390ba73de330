//go:build firmware

package e2e

import (
	"bytes"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"net"
	"os"
	"regexp"
	"sync"
	"testing"
	"time"

	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/chromedp"

	"pinfold/client"
	"pinfold/firmware/host"
	"pinfold/internal/testkit/qrtest"
)

// radio is what a page takes for Bluetooth: it speaks to the socket of a pin's phone link.
type radio struct {
	socket string

	mu   sync.Mutex
	conn net.Conn // nil = there is none
	away bool     // the pin is not near
}

// errNotNear is what a browser says of a device that is not near.
var errNotNear = errors.New("NetworkError: the device is out of range")

// connect makes the link. That of a page that is gone ends.
func (r *radio) connect(ctx context.Context, _ string) (chromedp.Void, error) {
	r.hangUp(nil)
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.away {
		return chromedp.Void{}, errNotNear
	}
	conn, err := (&net.Dialer{}).DialContext(ctx, "unix", r.socket)
	if err == nil {
		r.conn = conn
	}
	return chromedp.Void{}, err
}

func (r *radio) link() (net.Conn, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.conn == nil {
		return nil, errNotNear
	}
	return r.conn, nil
}

// mtu is the least that a link has room for: what more is written at once would not arrive.
const mtu = 23 - 3

// write takes bytes in base64.
func (r *radio) write(_ context.Context, text string) (chromedp.Void, error) {
	piece, err := base64.StdEncoding.DecodeString(text)
	if err != nil {
		return chromedp.Void{}, err
	}
	conn, err := r.link()
	if err == nil && len(piece) > mtu {
		err = fmt.Errorf("%d bytes at once, and there is room for %d", len(piece), mtu)
	}
	if err == nil {
		_, err = conn.Write(piece)
	}
	return chromedp.Void{}, err
}

// read returns what the pin notifies of next. It fails once the link has ended.
func (r *radio) read(context.Context, string) ([]byte, error) {
	conn, err := r.link()
	if err != nil {
		return nil, err
	}
	piece := make([]byte, mtu)
	n, err := conn.Read(piece)
	if err != nil {
		r.hangUp(conn)
	}
	return piece[:n], err
}

// hangUp ends the link, if it is this one; nil = whichever it is.
func (r *radio) hangUp(which net.Conn) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.conn != nil && (which == nil || which == r.conn) {
		_ = r.conn.Close() // there is nothing more to say on it
		r.conn = nil
	}
}

// takeAway ends the link, and lets there be none until the pin is near again.
func (r *radio) takeAway(away bool) {
	r.mu.Lock()
	r.away = away
	r.mu.Unlock()
	if away {
		r.hangUp(nil)
	}
}

// bluetooth stands in for navigator.bluetooth. It has one device, with the service whose numbers are put in.
const bluetooth = `{
	const device = new EventTarget(), find = all => async uuid => all[uuid] ?? Promise.reject(new DOMException("there is no " + uuid, "NotFoundError"));
	const characteristics = () => {
		const from = new EventTarget(), to = { writeValueWithResponse: bytes => writeToPin(bytes.toBase64()) };
		from.startNotifications = async () => {
			void (async () => {
				for (;;) {
					from.value = new DataView(Uint8Array.fromBase64(await readFromPin("")).buffer);
					from.dispatchEvent(new Event("characteristicvaluechanged"));
				}
			})().catch(() => device.dispatchEvent(new Event("gattserverdisconnected")));
		};
		return { %[2]q: to, %[3]q: from };
	};
	device.id = "a pin";
	device.gatt = {
		connect: async () => { await connectToPin(""); return { getPrimaryService: find({ %[1]q: { getCharacteristic: find(characteristics()) } }) }; },
		disconnect: () => { void hangUpOnPin(""); },
	};
	Object.defineProperty(navigator, "bluetooth", { value: {
		requestDevice: async ({ filters }) => filters[0].services[0] === %[1]q ? device : Promise.reject(new DOMException("none", "NotFoundError")),
		getDevices: async () => [device],
	} });
}`

// companion is the page that a gateway serves, in a browser.
type companion struct {
	*testing.T
	ctx context.Context //nolint:containedctx // it is the window
}

// openCompanion opens the page in a browser that has this radio.
func openCompanion(t *testing.T, address string, r *radio) companion {
	t.Helper()
	document, err := os.ReadFile("../../docs/reference/phone-link.md")
	if err != nil {
		t.Fatal(err)
	}
	numbers := regexp.MustCompile("`([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})`").FindAllSubmatch(document, -1)
	if len(numbers) != 3 {
		t.Fatalf("docs/reference/phone-link.md has %d numbers of Bluetooth, want those of the service, of what is written to and of what notifies", len(numbers))
	}
	ctx, cancel := chromedp.NewContext(t.Context(), chromedp.WithAllocatorOptions(chromedp.WSURLReadTimeout(patience)))
	t.Cleanup(cancel)
	if err := chromedp.Do(ctx, chromedp.ExposeFunc("connectToPin", r.connect), chromedp.ExposeFunc("writeToPin", r.write), chromedp.ExposeFunc("readFromPin", r.read),
		chromedp.ExposeFunc("hangUpOnPin", func(context.Context, string) (chromedp.Void, error) {
			r.hangUp(nil)
			return chromedp.Void{}, nil
		})); err != nil {
		t.Fatal(err)
	}
	script := page.AddScriptToEvaluateOnNewDocumentParams{Source: fmt.Sprintf(bluetooth, numbers[0][1], numbers[1][1], numbers[2][1])}
	if _, err := chromedp.Call(ctx, page.AddScriptToEvaluateOnNewDocument, script); err != nil {
		t.Fatal(err)
	}
	if err := chromedp.Do(ctx, chromedp.Navigate("http://"+address+"/?lang=en")); err != nil {
		t.Fatal(err)
	}
	return companion{t, ctx}
}

// await waits until the condition is true, though the page may load again in the meantime.
func (c companion) await(condition string) {
	c.Helper()
	for {
		_, err := chromedp.Run(c.ctx, chromedp.Poll[bool](condition, chromedp.WithPollingInterval(50*time.Millisecond), chromedp.WithPollingTimeout(patience)))
		if err == nil {
			return
		}
		if errors.Is(err, chromedp.ErrPollingTimeout) || c.ctx.Err() != nil {
			said, _ := chromedp.Run(c.ctx, chromedp.Evaluate[string](`document.body.innerText`)) // it is only to be told
			c.Fatalf("%v: want %s, the page says:\n%s", err, condition, said)
		}
	}
}

// sees waits until the page shows the text.
func (c companion) sees(text string) {
	c.Helper()
	c.await(fmt.Sprintf(`!!document.body?.innerText.includes(%q)`, text))
}

func (c companion) press(name string) {
	c.Helper()
	c.await(fmt.Sprintf(`(found => (found?.click(), !!found))([...document.querySelectorAll("button")].find(b => b.checkVisibility() && b.innerText === %q))`, name))
}

// closeMeeting waits for the card of a new friend and closes it, which reveals the next awards.
func (c companion) closeMeeting() {
	c.Helper()
	c.await(`!!document.querySelector(".meeting")?.checkVisibility()`)
	c.sees("New friend!")
	c.run(`document.querySelector(".meeting .close").click()`)
}

// TestBluetooth: the companion page is the phone of a real pin, over what a browser takes for Bluetooth. One press pairs it, what it signs is
// carried, it shows what the gateway says, and a link that was lost comes back by itself, also to a page that was loaded again. The friends' phones are off.
func TestBluetooth(t *testing.T) {
	g := startGames(t, "--http", "127.0.0.1:0", "--guest-pins", "2")
	alice, bob, carol := newPerson(t, host.Native), newPerson(t, host.Native), newPerson(t, host.Native)
	bob.bridge(t, g)()
	carol.bridge(t, g)()
	phone := alice.phone(t)
	g.register(t, keyOf(t, phone))
	_ = phone.Close()

	alice.identify(t, [16]byte{1}) // as on a real radio, the page has to bond
	r := &radio{socket: alice.PhoneSocket()}
	c := openCompanion(t, g.http, r)
	c.press("Connect a pin over Bluetooth")
	c.sees("Press your pin’s button if it shows the same")
	alice.do(t, host.Press())
	c.sees("Your pin is connected.")
	before := alice.screenshot(t).Pix

	air := newAir(t, host.AirConfig{}, alice, bob, carol)
	tap(t, air, alice, bob)
	c.closeMeeting()
	c.sees("4 more friends for")
	alice.do(t, host.Skip(10*time.Second)) // past "friends!"
	eventually(t, "the pin shows the friend", func() (bool, string) {
		return !bytes.Equal(alice.screenshot(t).Pix, before), "the picture is as before"
	})

	r.takeAway(true)
	c.sees("Your pin is out of range.")
	tap(t, air, alice, carol)
	r.takeAway(false)
	c.closeMeeting()
	c.sees("3 more friends for")
	if err := chromedp.Do(c.ctx, chromedp.Reload()); err != nil {
		t.Fatal(err)
	}
	c.sees("Your pin is connected.")
	if n := g.friendships(t); n != 2 {
		t.Errorf("%d friendships, want 2", n)
	}
	meetByQR(t, g, c)

	c.run(`location.hash = "me"`)
	c.press("Report lost")
	c.run(`document.querySelector("dialog .danger").click()`)
	c.sees("This pin was reported lost") // the phone pin that it added is retired too, but the session can still add a pin
}

func (c companion) run(program string) {
	c.Helper()
	if _, err := chromedp.Run(c.ctx, chromedp.Evaluate[any](program)); err != nil {
		c.Fatal(err)
	}
}

// meetByQR gives the hardware pin's wearer a phone pin too, and has somebody with only a phone scan it.
func meetByQR(t *testing.T, g *games, c companion) {
	t.Helper()
	code, err := g.Operator(client.TokenFile(g.token)).PinCode(t.Context(), 0)
	if err != nil {
		t.Fatal(err)
	}
	other := openCompanion(t, g.http, &radio{away: true})
	other.sees("Welcome")
	other.run(fmt.Sprintf(`location.hash = "pin=%s"`, code))
	other.press("Join")
	other.press("Share nothing")
	other.sees("5 more friends for")

	c.press("Use QR codes on this phone")
	if err := chromedp.Do(c.ctx, chromedp.EmulateViewport(390, 844)); err != nil {
		t.Fatal(err)
	}
	c.await(`document.querySelector(".qr") !== null`)
	shot, err := chromedp.Run(c.ctx, chromedp.CaptureScreenshot())
	if err != nil {
		t.Fatal(err)
	}
	link, err := qrtest.Decode(shot)
	if err != nil {
		t.Fatal(err)
	}
	other.run(fmt.Sprintf(`location.hash = new URL(%q).hash`, link))
	other.press("Connect")
	other.closeMeeting()
	other.sees("4 more friends for")
	c.closeMeeting()
	c.sees("2 more friends for")
}
