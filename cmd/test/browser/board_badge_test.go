//go:build browser

package browser

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"pinfold/client"
	"pinfold/internal/testkit/browsertest"
	"pinfold/internal/testkit/qrtest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// printsBadge prints the page to PDF with the open dialog's badge in a format, closes the dialog, and returns the link in the printed
// QR code. It checks the widths of the image and of its printed part.
func (o officer) printsBadge(format string, widthMM, inkedMM float64) string {
	o.Helper()
	o.fills("dialog select", format)
	o.until(usable(".badge-preview", fmt.Sprintf("Math.abs(e.naturalWidth * 25.4 / 96 - %g) < .3", widthMM)))
	o.picture("desk-badge-" + format)
	pdf, err := chromedp.Run(o.ctx, chromedp.PrintToPDF(chromedp.PDFStream()))
	if err != nil {
		o.Fatal(err)
	}
	pages := browsertest.Rasterise(o, pdf, 2)
	links, err := qrtest.DecodeAll(pages[0])
	if err != nil || len(pages) != 1 || len(links) != 1 {
		o.Fatalf("printed %d pages, the first with %q: %v", len(pages), links, err)
	}
	browsertest.CheckMargins(o, format, pages[0])
	if width, _ := browsertest.InkedSize(o, pages[0]); math.Abs(width-inkedMM) > 0.5 {
		o.Errorf("the print is %.1f mm wide, want %g mm", width, inkedMM)
	}
	o.clicks("Close")
	return links[0]
}

// TestBoardBadges prints, finds, corrects, replaces and disables a walk-in's badge.
func TestBoardBadges(t *testing.T) {
	t.Parallel()
	e := startInvitedEvent(t)
	desk := e.desk(820, "support", "register")
	desk.clicks("Walk-in")
	desk.write("Name", "Zoë <Martin>")
	desk.write("Organisation", "Acme & Sons")
	desk.clicks("Show the invitation")
	desk.reads("Copy link")
	invitation := desk.scansCode()
	desk.reads("This person has no badge.")
	desk.clicks("Print a badge")
	desk.until(usable(".badge-preview", `decodeURIComponent(e.src).includes("Acme &amp; Sons")`))
	desk.checkView("badge dialog")
	first := desk.printsBadge("small", 104, 101)

	t.Log("A second walk-in with her name is offered her invitation")
	desk.clicks("Walk-in")
	desk.write("Name", "zoe <martin>")
	desk.clicks("Show the invitation")
	desk.reads("Already invited?")
	desk.picture("desk-already-invited")
	desk.click(usable(".same-person button", `e.innerText.includes("Acme & Sons")`))

	t.Log("After joining, the badge's link finds its owner, and a button has the same link")
	wearer := phoneWearer(t, e.Fixture, invitation)
	desk.fills("#who", first)
	desk.reads("Zoë <Martin>", "Friends: 0", "Badge 1, created")
	desk.picture("desk-badges")
	desk.clicks("Correct the name")
	desk.fills("dialog input", "Zoë Marten")
	desk.picture("desk-correct-name")
	desk.clicks("Save the name")
	desk.reads("Zoë Marten")
	choice := gatewayv1.SetDesignRequest_builder{PrintOnBadge: new(true)}.Build()
	if _, err := gatewayv1.NewCollectionServiceClient(wearer.Session).SetDesign(t.Context(), choice); err != nil {
		t.Fatal(err)
	}
	showsPin := usable(".badge-preview", `['href="#with-pin"', "Marten"].every(part => decodeURIComponent(e.src).includes(part))`)
	desk.clicks("Print a badge")
	desk.until(showsPin)
	if link := desk.printsBadge("button", 94, 72); link != first {
		t.Errorf("the button has %s, want %s", link, first)
	}

	t.Log("A replacement has a new link and the same owner")
	desk.clicks("Replace badge")
	desk.reads("stops working permanently")
	desk.click(usable("dialog .act", "true"))
	desk.until(showsPin)
	second := desk.printsBadge("large", 115.6, 112.6)
	desk.reads("Replace badge: done.")
	id, err := client.ParseBadge(second)
	if err != nil || second == first || !strings.HasPrefix(second, e.url+"/#badge=") {
		t.Fatalf("replaced %s with %s: %v", first, second, err)
	}
	operator := e.OperatorWith(t, "support")
	if found, err := operator.FindBadge(t.Context(), id); err != nil || found.GetWearer() != wearer.Wearer.String() {
		t.Errorf("got %v, %v, want the badge of %s", found, err, wearer.Wearer)
	}
	desk.clicks("Disable badge")
	desk.click(usable("dialog .act", "true"))
	desk.reads("Disable badge: done.", "This person has no badge.")

	blank, err := operator.IssueBadge(t.Context(), client.BadgeOwner{})
	if err != nil {
		t.Fatal(err)
	}
	desk.search(blank.Link(e.url))
	desk.reads("This badge is blank.")
	desk.search(first)
	desk.reads("This badge was disabled")

	t.Log("Print opens the browser's dialog") // last, because headless Chromium then refuses to print a PDF
	desk.fills("#who", wearer.Wearer.String())
	desk.clicks("Print a badge")
	evaluate[bool](desk.window, `(addEventListener("beforeprint", () => window.printed = document.querySelector(".printout").naturalWidth), true)`)
	desk.clicks("Print")
	desk.until("window.printed > 0")
}
