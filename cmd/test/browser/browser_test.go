//go:build browser

package browser

import (
	"context"
	"crypto/rand"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/testkit/browsertest"
	tapv1 "pinfold/proto/pinfold/tap/v1"
)

// begin is what a page does with its pin when it is loaded.
const begin = `(async () => {
	const { SoftwarePin } = await import("/web/lib/pin.js"), { App } = await import("/web/lib/app.js"), { carry } = await import("/web/lib/courier.js");
	const pin = location.hash ? await SoftwarePin.of(location.hash.slice("#pin=".length)) : await SoftwarePin.ofWindow();
	const app = await App.of(pin), said = [];
	Object.assign(window, { pin, app, said });
	for (const type of ["offline", "online", "ended"]) app.addEventListener(type, () => said.push(type));
	await app.enter();
	await pin.takeUp();
	void carry(app, pin);
	void (async () => { for await (const face of app.watch("WatchFace")) window.face = face; })();
	return [pin.id, app.wearer];
})()`

// window is one of a browser's, with a pin of its own.
type window struct {
	testing.TB
	ctx         context.Context //nolint:containedctx // it is the window
	address     string
	pin, wearer string
}

// openWindow opens one more window of the browser. What the gateway serves without a program is page enough.
func openWindow(ctx context.Context, t *testing.T, gateway, fragment string) *window {
	t.Helper()
	ctx, cancel := browsertest.NewTab(ctx, t)
	t.Cleanup(cancel)
	w := &window{TB: t, ctx: ctx, address: "http://" + gateway + "/web/style.css"}
	w.load(fragment)
	return w
}

// load loads the page, once more too.
func (w *window) load(fragment string) {
	w.Helper()
	if err := chromedp.Do(w.ctx, chromedp.Navigate("about:blank"), chromedp.Navigate(w.address+fragment)); err != nil {
		w.Fatal(err)
	}
	got := evaluate[[]string](w, begin)
	if w.pin != "" && (w.pin != got[0] || w.wearer != got[1]) {
		w.Fatalf("got pin and wearer %q, want %s and %s", got, w.pin, w.wearer)
	}
	w.pin, w.wearer = got[0], got[1]
}

// evaluate returns what a program of the page comes to, a promise too.
func evaluate[T any](w *window, program string) T {
	w.Helper()
	got, err := chromedp.Run(w.ctx, chromedp.Evaluate[T](program, chromedp.EvalAwaitPromise))
	if err != nil {
		w.Fatalf("%s: %v", program, err)
	}
	return got
}

// await returns once the condition holds in the page.
func (w *window) await(condition string) {
	w.Helper()
	if err := browsertest.Poll(w.ctx, condition, chromedp.WithPollingInterval(50*time.Millisecond), chromedp.WithPollingTimeout(0)); err != nil {
		w.Fatalf("%s: %v, with %s", condition, err, evaluate[string](w, `JSON.stringify([said, window.face])`))
	}
}

// tap has each window sign its half of one tap.
func (w *window) tap(other *window) {
	w.Helper()
	const sign = `pin.signTap({ peer: %q, nonce: "%x", peerNonce: "%x" }, async () => true).then(() => true)`
	a, b := rand.Text()[:16], rand.Text()[:16]
	evaluate[bool](w, fmt.Sprintf(sign, other.pin, a, b))
	evaluate[bool](other, fmt.Sprintf(sign, w.pin, b, a))
}

// delivered waits until the pin holds nothing more, and returns the counters of its own halves that the log holds.
func (w *window) delivered() []int {
	w.Helper()
	w.await(`pin.fetch(1).then(held => held.length === 0)`)
	return evaluate[[]int](w, `import("/web/lib/store.js").then(s => s.change(c => c.list(["carried", pin.id]))).then(list => list
		.filter(({ epoch, signed: { statement } }) => epoch === 1 && statement.slice(4, 12).toHex() === pin.id)
		.map(({ signed: { statement } }) => new DataView(statement.buffer).getUint32(52)).sort((a, b) => a - b))`)
}

// startBrowser starts the browser in which all windows of a test are.
func startBrowser(ctx context.Context, t testing.TB, options ...chromedp.ExecAllocatorOption) context.Context {
	t.Helper()
	ctx, cancel := browsertest.NewTab(ctx, t, browsertest.WithChromium(append(options, chromedp.WSURLReadTimeout(harness.Timeout))...))
	t.Cleanup(cancel)
	return ctx
}

// pinLink returns what stands behind the address in a link to a new pin.
func pinLink(ctx context.Context, w *harness.Fixture, t testing.TB) string {
	t.Helper()
	code, err := w.Desk.PinCode(ctx, 0)
	if err != nil {
		t.Fatal(err)
	}
	return "#pin=" + code
}

// TestBrowser: windows of a browser are pins that tap each other, and what they sign comes through, though pages are loaded again and the
// gateway is away.
func TestBrowser(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), 4*harness.Timeout)
	defer cancel()
	data, at := t.TempDir(), harness.FreeAddress(t)
	withPins := func(c *servecmd.UpCommand) { c.HTTP, c.GuestPins = at, 4 }
	w := harness.StartUp(t, data, withPins)
	ctx = startBrowser(ctx, t)
	alice, bob, carol := openWindow(ctx, t, at, pinLink(ctx, w, t)), openWindow(ctx, t, at, pinLink(ctx, w, t)), openWindow(ctx, t, at, pinLink(ctx, w, t))

	alice.tap(bob)
	alice.await(`window.face?.friends === 1`)
	bob.await(`window.face?.friends === 1`)

	alice.load("")
	bob.load("")
	alice.tap(bob) // again changes nothing
	if a, b := alice.delivered(), bob.delivered(); !slices.Equal(a, []int{1, 2}) || !slices.Equal(b, []int{1, 2}) {
		t.Errorf("the log holds halves with the counters %v and %v, want 1 and 2 of each", a, b)
	}

	w.Stop()
	alice.await(`!app.online`)
	carol.await(`!app.online`)
	alice.tap(carol)
	w = harness.StartUp(t, data, withPins)
	alice.await(`window.face?.friends === 2`)
	carol.await(`window.face?.friends === 1`)
	if a, c := alice.delivered(), carol.delivered(); !slices.Equal(a, []int{1, 2, 3}) || !slices.Equal(c, []int{1}) {
		t.Errorf("the log holds halves with the counters %v and %v, want 1 to 3, and 1", a, c)
	}
	outcomes, err := w.API.GetOutcomes(ctx, &tapv1.GetOutcomesRequest{})
	if err != nil || outcomes.GetFormed() != 2 || outcomes.GetPending() != 0 || len(outcomes.GetRefused()) != 0 {
		t.Errorf("got %v, %v, want two friendships, and nothing left over", outcomes, err)
	}
	if got := evaluate[[]string](alice, `said`); !slices.Equal(got, []string{"offline", "online"}) {
		t.Errorf("the app said %q, want that it was offline, and online again", got)
	}

	checkHidden(t, carol, bob)
	checkRenewal(ctx, t, at, carol)
	checkEnd(t, bob)
	checkAnotherPin(t, bob, pinLink(ctx, w, t))
	if got := evaluate[string](bob, tooOften); got != "RATE_LIMITED, passes true, later true" {
		t.Errorf("who begins too often is told %s", got)
	}
}

// tooOften begins sessions until the gateway wants no more for now.
const tooOften = `(async () => {
	const { call } = await import("/web/lib/api.js");
	for (;;) await call("BeginSession", { pin: pin.id, appKey: app.key });
})().catch(({ reason, passes, retryAfterMs }) => reason + ", passes " + passes + ", later " + (retryAfterMs > 0))`

// checkHidden: a page that nobody sees watches nothing, and catches up when it is seen.
func checkHidden(t *testing.T, hidden, other *window) {
	t.Helper()
	const hide = `(Object.defineProperty(document, "hidden", { value: %t, configurable: true }), document.dispatchEvent(new Event("visibilitychange")))`
	evaluate[bool](hidden, fmt.Sprintf(hide, true))
	hidden.tap(other)
	other.await(`window.face?.friends === 2`)
	if got := evaluate[int](hidden, `face.friends`); got != 1 {
		t.Errorf("a page that nobody sees shows %d friends, want 1 as before", got)
	}
	evaluate[bool](hidden, fmt.Sprintf(hide, false))
	hidden.await(`face.friends === 2`)
}

// checkRenewal: of two windows with one pin, whose clocks say that the token is about to end, one renews the session, by the gateway's clock.
func checkRenewal(ctx context.Context, t *testing.T, at string, w *window) {
	t.Helper()
	evaluate[bool](w, `pin.takeUp().then(() => true)`)
	twin := openWindow(ctx, t, at, "") // the pin that was taken up last
	if twin.pin != w.pin || twin.wearer != w.wearer {
		t.Fatalf("got pin %s of %s, want %s of %s", twin.pin, twin.wearer, w.pin, w.wearer)
	}
	for _, w := range []*window{w, twin} {
		evaluate[bool](w, `(() => {
			const now = Date.now;
			Date.now = () => now() + 14 * 60_000;
			performance.clearResourceTimings();
			window.called = app.call("ListSessions");
			return true;
		})()`)
		// Windows never wait for each other, so the second one can reuse only a renewal that is already stored.
		w.await(`import("/web/lib/store.js").then(s => s.get(["app", pin.id])).then(({ session }) => session.aheadMs < -10 * 60_000)`)
	}
	var renewals []int
	for _, w := range []*window{w, twin} {
		renewals = append(renewals, evaluate[int](w, `called.then(({ sessions }) => sessions.length === 1 ?
			performance.getEntriesByType("resource").filter(({ name }) => name.endsWith("RenewSession")).length : -1)`))
	}
	if slices.Sort(renewals); !slices.Equal(renewals, []int{0, 2}) {
		t.Errorf("the windows called RenewSession %v times, want one of them twice, as it was told the time", renewals)
	}
}

// checkEnd: a session that has ended is over once, and the same pin opens another one for the same wearer.
func checkEnd(t *testing.T, w *window) {
	t.Helper()
	got := evaluate[[]string](w, `(async () => {
		said.length = 0;
		await app.end();
		const failed = await Promise.all([1, 2].map(() => app.call("GetFace").catch(error => error.reason)));
		await app.enter();
		return [...said, ...failed, app.wearer, String((await app.call("GetFace")).friends)];
	})()`)
	if want := []string{"ended", "SESSION_ENDED", "SESSION_ENDED", w.wearer, "2"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// checkAnotherPin pairs one more pin with the wearer, with the consent of the app that there is.
func checkAnotherPin(t *testing.T, w *window, fragment string) {
	t.Helper()
	got := evaluate[[]string](w, `(async () => {
		const next = await pin.constructor.of("`+strings.TrimPrefix(fragment, "#pin=")+`");
		await next.register();
		const other = await app.constructor.of(next);
		await other.enter({ begin: request => app.consent("pair", next.id, "BeginPairing", request) });
		return [other.wearer, next.id];
	})()`)
	if got[0] != w.wearer || got[1] == w.pin {
		t.Errorf("got wearer and pin %q, want %s and another pin than %s", got, w.wearer, w.pin)
	}
}
