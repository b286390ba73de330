//go:build browser

package browser

import (
	"context"
	"regexp"
	"strings"
	"testing"
	"time"

	"pinfold/cmd/internal/cli"
	"pinfold/cmd/internal/harness"
)

// TestCompanionDemo follows the two links that the demo prints under "Start here", and its link to the console.
func TestCompanionDemo(t *testing.T) {
	t.Parallel()
	ctx, stop := context.WithTimeout(t.Context(), 6*harness.Timeout)
	at, exited := harness.FreeAddress(t), make(chan struct{})
	var output harness.Buffer
	go func() {
		defer close(exited)
		cli.Run(ctx, []string{"demo", "--people", "2", "--days", "1", "--listen", "127.0.0.1:0", "--http", at}, &output, &output)
	}()
	t.Cleanup(func() { stop(); <-exited })
	browser := startBrowser(ctx, t, noCamera)
	harness.Await(t, "the demo's last message", func() bool { return strings.Contains(output.String(), "Ctrl-C") })
	_, start, _ := strings.Cut(output.String(), "Start here")
	links := regexp.MustCompile(`#\w+=\w+`).FindAllString(start, -1)
	if len(links) != 3 {
		t.Fatalf("want an attendee, a badge and a sign:\n%s", output.String())
	}

	began := time.Now()
	v := look{"en", 390, "light"}.visit(browser, t, at, links[0])
	v.press("redeem.CODE_KIND_DESK.action")
	v.hasFriends(59)
	v.until(usable(".request-count .act", "true"))
	t.Logf("a request is waiting %v after opening the link", time.Since(began).Round(100*time.Millisecond))
	v.checkView("demo home")
	v.click(usable(".request-count .act", "true"))
	v.sees("pinNumber({ n: 60 })")
	v.sees("newTeamPin({ n: 9, all: 12 })")

	v.open(links[1])
	v.press("connect")
	v.sees("pinNumber({ n: 61 })")
	v.sees("newTeamPin({ n: 10, all: 12 })")
	v.showLayout("people")
	v.until(`document.querySelectorAll(".pinboard li").length === 61`)
	v.checkView("demo board")

	v.press("views.steps")
	v.until(`document.querySelectorAll(".days li").length === 5 && document.querySelectorAll(".steps .board tbody tr").length === 7`)
	v.until(usable(".steps pinfold-face", `/^61 friends, bronze medal, background: .*\d steps today/.test(e.shadowRoot.firstChild.ariaLabel)`))
	v.checkView("demo steps")
	for _, lang := range []string{"en", "de", "ar"} {
		v.checkSections(lang)
	}

	o := openStaffLink(browser, t, regexp.MustCompile(`http\S+#staff=\w+`).FindString(output.String()), 1280)
	o.enters("Your name", "Olga Lind")
	o.enrols()
	o.opens("Guests")
	o.reads("Joined 67", "No address 1", "Cancelled 1", "Not mailed 7")
	o.filtersGuests("Problems 5")
	for _, status := range []string{"Mail failed", "Address refused", "Ticket withdrawn", "Check the address", "Address changed"} {
		o.until(usable(".guest-sheet .chip", `e.textContent === "`+status+`"`))
	}
	if strings.Contains(output.String(), "unavailable") {
		t.Error(output.String())
	}
}
