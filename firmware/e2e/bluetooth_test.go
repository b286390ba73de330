//go:build firmware

package e2e

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/chromedp/cdproto/bluetoothemulation"
	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/chromedp"

	"pinfold/client"
	"pinfold/firmware/host"
	"pinfold/internal/testkit/browsertest"
	"pinfold/internal/testkit/qrtest"
)

// companion is the page that a gateway serves, in a browser.
type companion struct {
	*testing.T
	ctx   context.Context //nolint:containedctx // it is the window
	radio *radio
}

// openCompanion opens the page in a phone-sized window of a browser with an emulated Bluetooth adapter.
func openCompanion(t *testing.T, address string) companion {
	t.Helper()
	// Web Bluetooth is off by default on Linux. This flag enables what Android has, which does not include getDevices.
	ctx, cancel := browsertest.NewTab(t.Context(), t, chromedp.WithAllocatorOptions(chromedp.WSURLReadTimeout(patience), chromedp.Flag("enable-blink-features", "WebBluetooth")))
	t.Cleanup(cancel)
	c := companion{t, ctx, startRadio(ctx, t)}
	if err := chromedp.Do(ctx, chromedp.EmulateViewport(390, 844), chromedp.Navigate("http://"+address+"/?lang=en")); err != nil {
		t.Fatal(err)
	}
	c.await(`!!navigator.bluetooth && !navigator.bluetooth.getDevices`)
	return c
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
	browsertest.Attach(c.ctx, c).ClickElement(fmt.Sprintf(`[...document.querySelectorAll("button")].find(b => b.checkVisibility() && b.ariaDisabled !== "true" && b.innerText === %q)`, name))
}

// closeMeeting waits for the card of a new friend and closes it, which reveals the next awards.
func (c companion) closeMeeting() {
	c.Helper()
	c.await(`!!document.querySelector(".meeting")?.checkVisibility()`)
	c.sees("New friend!")
	browsertest.Attach(c.ctx, c).Click(".meeting .close")
}

// TestBluetooth pairs a running pin through Chromium's Web Bluetooth, and carries its taps. A lost link comes back automatically,
// and a later visit needs only Reconnect. The friends' phones are off.
func TestBluetooth(t *testing.T) {
	g := startGames(t, "--http", "127.0.0.1:0", "--guest-pins", "2")
	alice, bob, carol, dave := newPerson(t, host.Native), newPerson(t, host.Native), newPerson(t, host.Native), newPerson(t, host.Native)
	for _, friend := range []*person{bob, carol, dave} {
		friend.bridge(t, g)()
	}
	phone := alice.phone(t)
	g.register(t, keyOf(t, phone))
	_ = phone.Close()

	alice.identify(t, [16]byte{1}) // as on a real radio, the page has to bond
	c := openCompanion(t, g.http)
	own := c.radio.add(alice.PhoneSocket())
	c.failToConnect(own)
	c.press(connectPin)
	c.sees("Press your pin’s button if it shows the same")
	alice.do(t, host.Press())
	c.sees("Your pin is connected.")
	c.awaitWearable("current")
	counters := func() []byte {
		alice.do(t, host.Press())
		if _, err := alice.Look(t.Context()); err != nil { // the pin has then handled the press
			t.Fatal(err)
		}
		return alice.screenshot(t).Pix
	}
	before := counters()

	air := newAir(t, host.AirConfig{}, alice, bob, carol, dave)
	tap(t, air, alice, bob)
	c.closeMeeting()
	c.sees("4 more friends for")
	alice.do(t, host.Skip(10*time.Second)) // past "friends!"
	eventually(t, "the pin shows the friend", func() (bool, string) {
		return !bytes.Equal(counters(), before), "the counters are as before"
	})

	own.takeAway(true)
	c.sees("Your pin is out of range.")
	tap(t, air, alice, carol)
	own.takeAway(false)
	c.closeMeeting()
	c.sees("3 more friends for")

	c.returnNextDay()
	tap(t, air, alice, dave)
	c.radio.add(bob.PhoneSocket())
	c.press("Reconnect")
	c.sees("That is not your pin.")
	c.radio.choose(own)
	c.press("Reconnect")
	c.sees("Your pin is connected.")
	c.closeMeeting()
	c.sees("2 more friends for")
	if n := g.friendships(t); n != 3 {
		t.Errorf("%d friendships, want 3", n)
	}

	meetByQR(t, g, c)
	c.returnNextDay()
	c.await(onFirstScreen(`document.querySelector(".qr")`))
	c.press("Reconnect")
	c.sees("Your pin is connected.")

	c.run(`location.hash = "me/devices"`)
	c.press("Report lost")
	browsertest.Attach(c.ctx, c).Click("dialog .danger")
	c.sees("This pin was reported lost") // the phone pin that it added is retired too, but the session can still add a pin
}

const connectPin = "Connect a pin over Bluetooth"

// failToConnect checks that a missing adapter and an unreachable pin are reported, and that a cancelled chooser is not.
func (c companion) failToConnect(pin *peripheral) {
	c.Helper()
	const failure = "Cannot connect to the pin."
	c.radio.setAdapter(bluetoothemulation.CentralStateAbsent)
	c.press(connectPin)
	c.sees(failure)
	c.radio.setAdapter(bluetoothemulation.CentralStatePoweredOn)

	c.radio.choose(nil)
	c.press(connectPin)
	c.await(`!document.querySelector('[aria-disabled="true"], .failure')`)

	c.radio.choose(pin)
	pin.takeAway(true)
	c.press(connectPin)
	c.sees(failure)
	pin.takeAway(false)
}

func onFirstScreen(element string) string {
	return fmt.Sprintf(`(box => box?.height > 0 && box.bottom + scrollY <= document.querySelector("nav").getBoundingClientRect().top)(%s?.getBoundingClientRect())`, element)
}

// returnNextDay reloads the page with its clock a day ahead. The account opens without the pin, and shows its display and Reconnect.
func (c companion) returnNextDay() {
	c.Helper()
	const nextDay = `{ const { now } = Date; Date.now = () => now() + 86_400_000; }`
	if _, err := chromedp.Call(c.ctx, page.AddScriptToEvaluateOnNewDocument, page.AddScriptToEvaluateOnNewDocumentParams{Source: nextDay}); err != nil {
		c.Fatal(err)
	}
	if err := chromedp.Do(c.ctx, chromedp.Reload()); err != nil {
		c.Fatal(err)
	}
	c.sees("Your pin is not connected.")
	c.radio.reset()
	c.await(onFirstScreen(`document.querySelector(".hardware button")`))
	c.await(`/\d friends/.test(document.querySelector(".hardware pinfold-face").shadowRoot.firstChild.ariaLabel)`)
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
	other := openCompanion(t, g.http)
	other.sees("Welcome")
	other.run(fmt.Sprintf(`location.hash = "pin=%s"`, code))
	other.press("Join")
	other.press("Share nothing")
	other.sees("5 more friends for")

	c.press("Use QR codes on this phone")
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
	c.sees("1 more friend for")
}
