//go:build browser && long

package browser

import (
	"slices"
	"testing"

	"github.com/chromedp/chromedp"

	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/testkit/browsertest"
)

// showPinBoard returns the milliseconds from pressing Friends until the frame after every pin on the screen is drawn.
const showPinBoard = `async () => {
	const start = performance.now();
	const drawn = pins => pins.length === 1000 && pins.slice(0, 60).every(pin => pin.firstChild?.width || pin.getBoundingClientRect().top > innerHeight);
	do await new Promise(requestAnimationFrame);
	while (!drawn([...document.querySelectorAll(".pinboard .enamel")]));
	await new Promise(requestAnimationFrame);
	return performance.now() - start;
}`

// scrollPinBoard scrolls to the end at 2,000 pixels per second. It returns the frames per second, and the percentage of frames in which the
// pin in the middle of the screen was not drawn yet.
const scrollPinBoard = `(async () => {
	const start = await new Promise(requestAnimationFrame), end = document.documentElement.scrollHeight - innerHeight;
	let frames = 0, blank = 0, ms = 0;
	for (; 2 * ms < end; frames++) {
		if (document.elementFromPoint(innerWidth / 2, innerHeight / 2).closest("li")?.querySelector(".enamel:empty")) blank++;
		scrollTo(0, 2 * ms);
		ms = await new Promise(requestAnimationFrame) - start;
	}
	return [1000 * frames / ms, 100 * blank / frames];
})()`

// TestPinBoardSpeed measures a board of 1,000 pins on a phone's screen of 390 x 844 at twice the pixel density.
func TestPinBoardSpeed(t *testing.T) {
	browsertest.Undisturbed(t)
	at := harness.FreeAddress(t)
	w := harness.StartUp(t, t.TempDir(), func(c *servecmd.UpCommand) { c.HTTP = at })
	v := guest{visitor: wear(startBrowser(t.Context(), t), t, at, star(t, w, 1000))}
	if err := chromedp.Do(v.ctx, chromedp.EmulateViewport(390, 844, chromedp.EmulateScale(2), chromedp.EmulateMobile)); err != nil {
		t.Fatal(err)
	}
	var times []float64
	for range 5 {
		v.browse("about:blank", v.address)
		v.hasFriends(1000)
		v.until(`document.querySelectorAll(".shelf canvas").length === 5`)
		times = append(times, v.measure(showPinBoard, "click", func() { v.click(usable(`nav [href="#friends"]`, "true")) }))
	}
	slices.Sort(times)
	t.Logf("opening: median %.0f ms, maximum %.0f ms (target: 1000 ms)", times[len(times)/2], times[len(times)-1])
	scrolled := evaluate[[2]float64](v.window, scrollPinBoard)
	t.Logf("scrolling: %.1f frames per second (target: 50), %.1f%% of them with an undrawn pin", scrolled[0], scrolled[1])
}
