//go:build browser && long

package browser

import (
	"context"
	"fmt"
	"slices"
	"testing"

	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/testkit/browsertest"
)

// stamp records the next click, and when the page has painted a state in which a condition holds.
const stamp = `(() => {
	const now = () => performance.timeOrigin + performance.now();
	window.pressedMs = window.shownMs = 0;
	addEventListener("click", () => { pressedMs = now(); }, { capture: true, once: true });
	const observer = new MutationObserver(() => {
		if (!(%s)) return;
		observer.disconnect();
		requestAnimationFrame(() => { shownMs = now(); });
	});
	observer.observe(document.body, { childList: true, characterData: true, subtree: true });
	return true;
})()`

// TestConnectTime measures the time from pressing Connect until both screens name the new friend, and from accepting a trade until both
// confirm it. One attendee shows the code, and each iteration adds a new attendee in a new browser profile, who gives them a pin.
func TestConnectTime(t *testing.T) {
	browsertest.Undisturbed(t)
	at, phone := harness.FreeAddress(t), look{"en", 390, "light"}
	w := harness.StartUp(t, t.TempDir(), func(c *servecmd.UpCommand) { c.HTTP, c.GuestPins, c.Trading = at, 1000, "400" })
	(&venue{Fixture: w, t: t}).editTrading(onlyInPacks(101))
	browser := startBrowser(t.Context(), t)
	host := phone.visit(browser, t, at, pinLink(browser, w, t))
	host.join("Host", "")
	const named, traded = `document.querySelector(".meeting:not([hidden]) strong")?.textContent === %q`, `document.querySelector(".trade-done")`
	measure := func(presser, other guest, onPresser, onOther string, press func()) float64 {
		evaluate[bool](presser.window, fmt.Sprintf(stamp, onPresser))
		evaluate[bool](other.window, fmt.Sprintf(stamp, onOther))
		press()
		return max(poll[float64](presser.visitor, "shownMs"), poll[float64](other.visitor, "shownMs")) - evaluate[float64](presser.window, "pressedMs")
	}
	var taps, trades []float64
	for range 31 {
		ctx, leave := context.WithCancel(browser)
		v := phone.visit(ctx, t, at, pinLink(ctx, w, t))
		name := fmt.Sprint("Guest ", len(taps))
		v.join(name, "")
		host.showView("tap")
		v.follow(host.scan())
		v.sees("connectMeans")
		v.until(`navigator.serviceWorker.getRegistration().then(r => r?.active?.state === "activated")`)
		taps = append(taps, measure(v, host, fmt.Sprintf(named, "Host"), fmt.Sprintf(named, name), func() { v.press("connect") }))

		v.showView("trade")
		for _, selector := range []string{".packs .act", ".reveal .done"} {
			v.tapOn(selector)
		}
		v.showView("friends")
		for _, selector := range []string{".collection .pinboard button", ".sheet .choose", `.compose [name=get][value="0"]`, ".compose + menu .send"} {
			v.tapOn(selector)
		}
		v.until(usable(".sheet .withdraw", "true"))
		host.showView("trade")
		host.until(usable(".trade-received .accept", "true"))
		trades = append(trades, measure(host, v, traded, traded, func() { host.tapOn(".trade-received .accept") }))
		host.tapOn(".trade-done .dismiss")
		leave()
	}
	for what, times := range map[string][]float64{"taps": taps, "trades": trades} {
		slices.Sort(times)
		t.Logf("%d %s: median %.0f ms, maximum %.0f ms", len(times), what, times[len(times)/2], times[len(times)-1])
	}
}
