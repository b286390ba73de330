//go:build browser

package browser

import (
	"image/color"
	"path/filepath"
	"testing"

	"github.com/chromedp/chromedp"

	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/testkit/browsertest"
	"pinfold/internal/testkit/qrtest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// printsPoster prints the page, checks that it fills one page, and returns the link in the printed QR code.
func (o officer) printsPoster(paper string, size chromedp.PaperSize) string {
	o.Helper()
	o.until(`document.querySelector(".poster-printout .qr")`)
	pdf, err := chromedp.Run(o.ctx, chromedp.PrintToPDF(chromedp.PDFPaper(size), chromedp.PDFStream()))
	if err != nil {
		o.Fatal(err)
	}
	if *shots != "" {
		harness.WriteFile(o.TB, filepath.Join(*shots, "poster-"+paper+".pdf"), string(pdf))
	}
	pages := browsertest.Rasterise(o, pdf, 2)
	links, err := qrtest.DecodeAll(pages[0])
	if err != nil || len(pages) != 1 || len(links) != 1 {
		o.Fatalf("%s: printed %d pages, the first with %q: %v", paper, len(pages), links, err)
	}
	browsertest.CheckMargins(o, paper, pages[0])
	if inked, _ := browsertest.InkedSize(o, pages[0]); inked < 180 {
		o.Errorf("%s: the poster is %.0f mm wide, want at least 180 mm", paper, inked)
	}
	return links[0]
}

func TestBoardPoster(t *testing.T) {
	t.Parallel()
	branding := t.TempDir()
	writeFiles(t, branding, map[string]string{"accent.txt": "0a7d6b", "logo.png": plainPNG(color.RGBA{R: 240, G: 160, A: 255})})
	e := startInvitedEvent(t, func(c *servecmd.UpCommand) { c.GuestPins, c.Branding = 300, branding })
	o := e.organiser("maya")
	o.opens("Open joining")
	o.reads("Turn on open joining")
	o.checkPage("poster-off")
	o.press("Good to know")
	o.reads("cannot stop one person from joining twice")
	o.enters("Maximum number of people", "1.5")
	o.clicks("Turn on open joining")
	o.explains("Maximum number of people", "whole number")
	o.enters("Maximum number of people", " 1,000")
	o.clicks("Turn on open joining")
	o.reads("leaves room for 300 more")
	o.click(`document.querySelector("#poster .callout summary")`)
	o.reads("to at least 1000")
	o.reads("Phones cannot open")
	o.enters("Maximum number of people", "1")
	o.clicks("Save")
	o.reads("0 of 1 joined")
	link := o.printsPoster("a4", chromedp.PaperA4)
	o.enters("Language of the poster", "fr")
	o.reads("Scannez et participez")
	o.printsPoster("letter", chromedp.PaperLetter)
	o.enters("Language of the poster", "en")
	fragment := "#" + parseLink(t, link).Fragment

	t.Log("Two people open the poster, and the first to press Join gets the last place")
	ana, ben := openLink(e.browser, t, link), openLink(e.browser, t, link)
	ben.sees("poster.once")
	ben.sees("deskFinds")
	ben.saysLittle("A poster's Welcome", 55)
	ben.picture("poster-join")
	ana.press("redeem.CODE_KIND_JOIN.action")
	ana.write("Name", "Ana")
	ana.visitor.press("Share name only")
	ana.atHome()
	ben.press("redeem.CODE_KIND_JOIN.action")
	ben.sees("poster.full")
	o.reads("1 of 1 joined")
	o.enters("Maximum number of people", "3")
	o.clicks("Save")
	o.reads("1 of 3 joined")
	o.checkPage("poster-on")

	o.clicks("Pause")
	o.reads("Resume")
	ben.open(fragment)
	ben.sees("poster.paused")
	o.clicks("Resume")
	o.reads("Anyone who scans the poster")

	t.Log("A phone that has an account opens it, whether it joined with an invitation or with the poster")
	ben.open("#" + parseLink(t, e.invite(gatewayv1.Attendee_builder{Name: "Ben"})[0]).Fragment)
	ben.press("redeem.CODE_KIND_JOIN.action")
	ben.visitor.press("Share nothing")
	ben.atHome()
	ben.open(fragment)
	ben.atHome()
	o.clicks("Revoke the poster")
	o.clicks("Revoke for good")
	o.reads("Turn on open joining")
	o.until(`!document.querySelector(".printout")`)
	for _, phone := range []guest{ana, ben} {
		phone.open(fragment)
		phone.atHome()
	}
	openLink(e.browser, t, link).sees("poster.revoked")
	o.reads("1 of 3 joined")

	t.Log("Guests lists Ana too, who shows her name only to friends")
	o.opens("Guests")
	o.reads("Joined 2", "Ben")
	o.checkPage("guests-poster")
	o.clicks("Joined by poster")
	o.until(usable("#desk", `e.innerText.includes("Friends: 0")`))
}
