//go:build browser && long

package browser

import (
	"context"
	"fmt"
	"slices"
	"testing"

	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
)

// stamp records when Connect is pressed, and when the page has painted the new friend's name.
const stamp = `(name => {
	const now = () => performance.timeOrigin + performance.now(), met = document.querySelector(".meeting");
	window.pressedMs = window.shownMs = 0;
	addEventListener("click", () => { pressedMs = now(); }, { capture: true, once: true });
	const observer = new MutationObserver(() => {
		if (met.hidden || met.querySelector("strong")?.textContent !== name) return;
		observer.disconnect();
		requestAnimationFrame(() => { shownMs = now(); });
	});
	observer.observe(met, { childList: true, subtree: true });
	return true;
})(%q)`

// TestConnectTime measures the time from pressing Connect until both screens name the new friend.
// One attendee shows the code, and each iteration adds a new attendee in a new browser profile.
func TestConnectTime(t *testing.T) {
	at, phone := harness.FreeAddress(t), look{"en", 390, "light"}
	w := harness.StartUp(t, t.TempDir(), func(c *servecmd.UpCommand) { c.HTTP, c.GuestPins = at, 1000 })
	browser := startBrowser(t.Context(), t)
	host := phone.visit(browser, t, at, pinLink(browser, w, t))
	host.join("Host", "")
	var times []float64
	for range 31 {
		ctx, leave := context.WithCancel(browser)
		v := phone.visit(ctx, t, at, pinLink(ctx, w, t))
		name := fmt.Sprint("Guest ", len(times))
		v.join(name, "")
		v.follow(host.scan())
		v.sees("connectMeans")
		v.until(`navigator.serviceWorker.getRegistration().then(r => r?.active?.state === "activated")`)
		evaluate[bool](host.window, fmt.Sprintf(stamp, name))
		evaluate[bool](v.window, fmt.Sprintf(stamp, "Host"))
		v.press("connect")
		shown := max(poll[float64](v.visitor, "shownMs"), poll[float64](host.visitor, "shownMs"))
		times = append(times, shown-evaluate[float64](v.window, "pressedMs"))
		leave()
	}
	slices.Sort(times)
	t.Logf("%d taps: median %.0f ms, maximum %.0f ms", len(times), times[len(times)/2], times[len(times)-1])
}
