//go:build firmware

package e2e

import (
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"pinfold/art/enamel"
	"pinfold/art/picture"
	"pinfold/art/wearable"
	"pinfold/firmware/host"
	"pinfold/internal/testkit/browsertest"
)

// Colours that the firmware draws (core/face.c and core/marks.c), as the page shows them.
const (
	accentColour  = "255,199,66"
	friendsColour = "74,215,148"
	offerColour   = "24,105,222"
)

// Some of the demo's sample designs.
var (
	rocketDesign = enamel.Design{Shape: "circle", Metal: "gold", Palette: "sapphire", Pattern: "stars", Motif: "rocket"}
	foxDesign    = enamel.Design{Shape: "circle", Metal: "gold", Palette: "lagoon", Pattern: "rays", Motif: "fox"}
	catDesign    = enamel.Design{Shape: "flower", Metal: "copper", Palette: "amethyst", Pattern: "stars", Motif: "cat"}
)

// TestDemoPins follows a visitor through `pinfold demo --pins`, from the printed link to Ctrl-C.
func TestDemoPins(t *testing.T) {
	temp, said := shortFolder(t), &output{}
	cmd := exec.Command(program, "demo", "--pins", "--firmware", firmware[host.Native], "--people", "2", "--days", "1",
		"--listen", "127.0.0.1:0", "--http", "127.0.0.1:0")
	cmd.Env, cmd.Stderr = append(os.Environ(), "TMPDIR="+temp), said
	stop := start(t, cmd, said)
	page := openWindow(t)
	var link []string
	eventually(t, "the demo prints the page's link", func() (bool, string) {
		link = regexp.MustCompile(`or Tap:\s+(\S+)\n`).FindStringSubmatch(said.String())
		return link != nil, said.String()
	})
	page.open(link[1])
	page.sees("These pins are emulated")
	page.sees("49 friends")
	checkRefusesOtherSites(t, link[1]+"tap")

	page.await(bothUpToDate)
	page.await(showsDesign(t, 1, foxDesign))
	page.pressUnder(1, "redesign")
	cat := showsDesign(t, 1, catDesign)
	page.await(cat)
	tradeInDemo(t, page)

	// The ring's first mark is lit one friend before a background, and dark again once the background is unlocked.
	page.pressUntil(1, pixelIs(1, 186, 29, accentColour))
	page.press("Tap")
	page.sees("are now friends")
	page.sees("50 friends and a bronze medal")
	page.sees("5 friends")
	page.await(cat)                              // the new background does not replace it
	stepBar := pixelIs(1, 83, 183, accentColour) // it appears after 563 steps
	page.pressUntil(1, fmt.Sprintf("!%s && !%s && !%s && !%s", cat, stepBar, pixelIs(1, 186, 29, accentColour), pixelIs(1, 186, 29, friendsColour)))
	page.pressUnder(1, "walk")
	page.sees("walked about")
	page.pressUntil(1, stepBar)

	killed := pinProcesses(t, temp)[0]
	if err := syscall.Kill(killed, syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	eventually(t, "the demo restarts the pin", func() (bool, string) {
		return strings.Contains(said.String(), "restarting an emulated pin") && len(pinProcesses(t, temp)) == 2, said.String()
	})
	page.open(link[1])
	page.await(`document.body.innerText.includes("50 friends") && !document.querySelector(".stopped")`)
	page.await(bothUpToDate)
	page.press("Tap")
	page.sees("tapped again")

	stop()
	page.sees("The demo has stopped")
	if files, err := os.ReadDir(temp); err != nil || len(files) > 0 {
		t.Errorf("the demo left the files %v (%v)", files, err)
	}
	if left := pinProcesses(t, temp); len(left) > 0 {
		t.Errorf("the demo left the processes %v", left)
	}
}

// tradeInDemo changes the first wearer's pin: with the page's button, and then in the app.
func tradeInDemo(t *testing.T, page companion) {
	offerMark, rocket := pixelIs(0, 221, 77, offerColour), showsDesign(t, 0, rocketDesign)
	page.await(offerMark + " && !" + rocket)
	first := page.text(middleRow(0))
	page.pressUnder(0, "trade")
	page.sees("wears the new pin")
	page.await(fmt.Sprintf("%s !== %q && !%s", middleRow(0), first, rocket))

	app := browsertest.Start(t, browsertest.Chromium)
	app.Open(page.text(`document.querySelector(".pin a").href`))
	app.Wait(`document.body.innerText.includes("Recover my account")`)
	app.Click("main .act")
	app.ClickElement(`[...document.querySelectorAll("button")].find(b => b.innerText === "Continue")`)
	page.await(offerMark)
	app.Click(".offers-line")
	app.Click(".trade-received .accept")
	app.Click("dialog .danger")
	page.await(rocket + " && !" + offerMark)

	app.Click(".trade-done .dismiss")
	app.Eval(`location.hash = "design"`, nil)
	app.Click(`.design label[title="Fox"]`)
	app.Click(".design .act")
	redesigned := rocketDesign
	redesigned.Motif = "fox"
	page.await(showsDesign(t, 0, redesigned))
}

// TestDemoPinsBusyPort checks that the demo reports a busy --pins-listen before it starts anything else.
func TestDemoPinsBusyPort(t *testing.T) {
	busy, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer busy.Close()
	out, err := exec.Command(program, "demo", "--pins", "--pins-listen", busy.Addr().String(), "--firmware", "missing").CombinedOutput()
	if err == nil || !regexp.MustCompile(`--pins-listen: .* already in use: .* choose another port`).Match(out) {
		t.Errorf("got %v and %q, want the flag and a remedy", err, out)
	}
}

// openWindow starts a browser with an empty page.
func openWindow(t *testing.T) companion {
	t.Helper()
	ctx, cancel := chromedp.NewContext(t.Context(), chromedp.WithAllocatorOptions(chromedp.WSURLReadTimeout(patience)))
	t.Cleanup(cancel)
	c := companion{T: t, ctx: ctx}
	c.open("about:blank")
	return c
}

func (c companion) open(url string) {
	c.Helper()
	if err := chromedp.Do(c.ctx, chromedp.Navigate(url)); err != nil {
		c.Fatal(err)
	}
}

// text evaluates a JavaScript expression whose value is a string.
func (c companion) text(expression string) (value string) {
	c.Helper()
	browsertest.Attach(c.ctx, c).Eval(expression, &value)
	return value
}

// pressUnder presses one of the buttons under a pin.
func (c companion) pressUnder(pin int, action string) {
	c.Helper()
	browsertest.Attach(c.ctx, c).Click(fmt.Sprintf(`[data-action="/pins/%d/%s"]`, pin, action))
}

// pressUntil presses a pin's button until the condition is true, because the counters appear only briefly.
func (c companion) pressUntil(pin int, condition string) {
	c.Helper()
	eventually(c.T, "the pin shows its counters", func() (bool, string) {
		c.pressUnder(pin, "press")
		c.sees("pressed the button")
		return browsertest.Poll(c.ctx, condition, chromedp.WithPollingTimeout(2*time.Second)) == nil, condition
	})
}

const bothUpToDate = `document.body.innerText.match(/Up to date/g)?.length === 2`

// pixels returns a JavaScript expression for part of a row of a pin's display, as "R,G,B,A,R,...".
func pixels(pin, x, y, width int) string {
	return fmt.Sprintf(`(context => {
		context.drawImage(document.images[%d], 0, 0);
		return context.getImageData(%d, %d, %d, 1).data.join();
	})(new OffscreenCanvas(240, 240).getContext("2d"))`, pin, x, y, width)
}

// pixelIs returns a JavaScript condition on one pixel of a pin's display.
func pixelIs(pin, x, y int, colour string) string {
	return fmt.Sprintf(`(%s === "%s,255")`, pixels(pin, x, y, 1), colour)
}

// This part of the middle row identifies a picture. The rim and the marks do not cover it.
const middleX, middleY, middleWidth = 40, 120, 80

func middleRow(pin int) string { return pixels(pin, middleX, middleY, middleWidth) }

// showsDesign returns a JavaScript condition that a pin's display shows the design.
func showsDesign(t *testing.T, pin int, design enamel.Design) string {
	t.Helper()
	want, err := picture.Decode(picture.Encode(wearable.Pin(design, nil, "")))
	if err != nil {
		t.Fatal(err)
	}
	var row []string
	for _, value := range want.Pix[want.PixOffset(middleX, middleY):][:4*middleWidth] {
		row = append(row, strconv.Itoa(int(value)))
	}
	return fmt.Sprintf("(%s === %q)", middleRow(pin), strings.Join(row, ","))
}

func checkRefusesOtherSites(t *testing.T, url string) {
	t.Helper()
	for name, change := range map[string]func(*http.Request){
		"another origin": func(r *http.Request) { r.Header.Set("Origin", "https://other.example") },
		"another port":   func(r *http.Request) { r.Header.Set("Sec-Fetch-Site", "same-site") },
		"another host":   func(r *http.Request) { r.Host = "other.example" },
	} {
		request, err := http.NewRequestWithContext(t.Context(), http.MethodPost, url, nil)
		if err != nil {
			t.Fatal(err)
		}
		change(request)
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			t.Fatal(err)
		}
		_ = response.Body.Close()
		if response.StatusCode != http.StatusForbidden {
			t.Errorf("%s: got %s, want 403", name, response.Status)
		}
	}
}

// pinProcesses returns the ids of the pins whose flash is below dir.
func pinProcesses(t *testing.T, dir string) (ids []int) {
	t.Helper()
	paths, err := filepath.Glob("/proc/[0-9]*/cmdline")
	if err != nil {
		t.Fatal(err)
	}
	for _, path := range paths {
		args, _ := os.ReadFile(path) // the process may have exited
		if id, err := strconv.Atoi(filepath.Base(filepath.Dir(path))); err == nil && strings.Contains(string(args), "--flash\x00"+dir+"/") {
			ids = append(ids, id)
		}
	}
	return ids
}
