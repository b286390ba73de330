//go:build firmware

package e2e

import (
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/chromedp/chromedp"

	"pinfold/firmware/host"
)

// Colours that the firmware draws (core/face.c), as the page shows them.
const (
	accentColour  = "255,199,66"
	friendsColour = "74,215,148"
)

// TestDemoPins follows a visitor through `pinfold demo --pins`, from the printed link to Ctrl-C.
func TestDemoPins(t *testing.T) {
	temp, said := shortFolder(t), &output{}
	cmd := exec.Command(program, "demo", "--pins", "--firmware", firmware[host.Native], "--people", "2", "--days", "1", "--trading", "off",
		"--listen", "127.0.0.1:0", "--http", "127.0.0.1:0")
	cmd.Env, cmd.Stderr = append(os.Environ(), "TMPDIR="+temp), said
	stop := start(t, cmd, said)
	page := openWindow(t)
	var link []string
	eventually(t, "the demo prints the page's link", func() (bool, string) {
		link = regexp.MustCompile(`press Tap:\s+(\S+)\n`).FindStringSubmatch(said.String())
		return link != nil, said.String()
	})
	page.open(link[1])
	page.sees("These pins are emulated")
	page.sees("49 friends")
	checkRefusesOtherSites(t, link[1]+"tap")

	// The ring's first mark is lit one friend before a background, and dark again once the background is unlocked.
	page.await(pixelIs(1, 186, 29, accentColour))
	page.press("Tap")
	page.sees("are now friends")
	page.sees("50 friends and a bronze medal")
	page.sees("5 friends")
	page.press("Press")
	page.sees("pressed the button")
	page.await(fmt.Sprintf("!%s && !%s", pixelIs(1, 186, 29, accentColour), pixelIs(1, 186, 29, friendsColour)))

	stepBar := pixelIs(0, 83, 183, accentColour) // it appears after 563 steps
	page.await("!" + stepBar)
	page.press("Walk")
	page.sees("walked about")
	page.await(stepBar)

	killed := pinProcesses(t, temp)[0]
	if err := syscall.Kill(killed, syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	eventually(t, "the demo restarts the pin", func() (bool, string) {
		return strings.Contains(said.String(), "restarting an emulated pin") && len(pinProcesses(t, temp)) == 2, said.String()
	})
	page.open(link[1])
	page.await(`document.body.innerText.includes("50 friends") && !document.querySelector(".stopped")`)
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

// pixelIs returns a JavaScript condition on one pixel of a pin's display.
func pixelIs(pin, x, y int, colour string) string {
	return fmt.Sprintf(`(context => {
		context.drawImage(document.images[%d], 0, 0);
		return context.getImageData(%d, %d, 1, 1).data.slice(0, 3).join() === %q;
	})(new OffscreenCanvas(240, 240).getContext("2d"))`, pin, x, y, colour)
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
