//go:build browser

package browser

import (
	"bytes"
	"fmt"
	"image"
	"image/color"
	"image/draw"
	"image/png"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"pinfold/art/enamel"
	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/testkit/browsertest"
	"pinfold/internal/testkit/eventtest"
	"pinfold/internal/testkit/qrtest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// wideLogo returns a transparent PNG with a row of five bars.
func wideLogo() string {
	img := image.NewRGBA(image.Rect(0, 0, 700, 200))
	for i := range 5 {
		draw.Draw(img, image.Rect(50+125*i, 30+i%2*40, 150+125*i, 170), image.NewUniform(color.RGBA{R: 200, G: 30, B: 60, A: 255}), image.Point{}, draw.Src)
	}
	var b bytes.Buffer
	_ = png.Encode(&b, img) // writing to a buffer does not fail
	return b.String()
}

// printsSigns presses a print button, and returns the link in the QR code of each printed page.
func (o officer) printsSigns(button, paper string, size chromedp.PaperSize) (links []string) {
	o.Helper()
	evaluate[bool](o.window, `(window.printed = false, window.print = () => printed = true, true)`)
	o.click(usable("button", fmt.Sprintf(`(e.ariaLabel ?? e.innerText) === %q`, button)))
	o.until(`printed`)
	pdf, err := chromedp.Run(o.ctx, chromedp.PrintToPDF(chromedp.PDFPaper(size), chromedp.PDFStream()))
	eventtest.NoError(o, err)
	if *shots != "" {
		harness.WriteFile(o.TB, filepath.Join(*shots, "signs-"+paper+".pdf"), string(pdf))
	}
	for i, page := range browsertest.Rasterise(o, pdf, 5) {
		found, err := qrtest.DecodeAll(page)
		if err != nil || len(found) != 1 {
			o.Fatalf("%s: page %d has the QR codes %q: %v", paper, i+1, found, err)
		}
		browsertest.CheckMargins(o, paper, page)
		links = append(links, found[0])
	}
	return links
}

// missesTrading keeps the page from seeing any change until it has tried to save so many times. The responses to all but the last are lost.
func (o officer) missesTrading(saves int) {
	o.Helper()
	evaluate[bool](o.window, fmt.Sprintf(`(left => {
		window.realFetch ??= fetch;
		window.fetch = async (url, options) => {
			if (url.endsWith("/GetTrading") && left > 0) throw new TypeError("offline");
			const response = await realFetch(url, options);
			if (url.endsWith("/SaveTrading") && --left > 0) throw new TypeError("offline");
			return response;
		};
		return true;
	})(%d)`, saves))
}

// lasts sets the event's first and last day.
func (e invitedEvent) lasts(first, last string) {
	e.t.Helper()
	api := gatewayv1.NewRulesServiceClient(e.FullOrganiser(e.t))
	current, err := api.GetRulesForm(e.t.Context(), &gatewayv1.GetRulesFormRequest{})
	eventtest.NoError(e.t, err)
	form := current.GetForm()
	form.SetFirstDay(first)
	form.SetLastDay(last)
	changed, err := api.ChangeRules(e.t.Context(), gatewayv1.ChangeRulesRequest_builder{Form: form, Version: current.GetVersion()}.Build())
	if err != nil || len(changed.GetProblems()) > 0 {
		e.t.Fatalf("set the dates: %v, %v", changed, err)
	}
}

func (e invitedEvent) tradingSetup() *gatewayv1.TradingSetup {
	e.t.Helper()
	setup, err := gatewayv1.NewOrganiserServiceClient(e.Organiser(e.t)).GetTrading(e.t.Context(), &gatewayv1.GetTradingRequest{})
	eventtest.NoError(e.t, err)
	return setup
}

// TestBoardTrading has two organisers set up trading and print signs, and loads the result into next year's event.
func TestBoardTrading(t *testing.T) {
	t.Parallel()
	now, branding := time.Now().UTC(), t.TempDir()
	day := func(n int) string { return now.AddDate(0, 0, n).Format(time.DateOnly) }
	writeFiles(t, branding, map[string]string{"accent.txt": "0a7d6b"})
	e := startInvitedEvent(t, func(c *servecmd.UpCommand) { c.Branding = branding })
	e.lasts(day(-1), day(5))
	e.invite(gatewayv1.Attendee_builder{Name: "Zoë"}, gatewayv1.Attendee_builder{Name: "Yan"})
	ana, ben := e.organiser("ana"), e.organiser("ben")
	ana.opens("Trading pins")
	ana.holds("Expected attendees", "200") // two guests are a trial
	ana.reads("Peacock", "older releases")
	ana.wantBrief("main", 120)
	ana.checkPage("trading-start")
	ana.enters("Expected attendees", "many")
	ana.clicks("Turn on trading")
	ana.explains("Expected attendees", "whole number")
	ana.enters("Expected attendees", "400")
	ana.clicks("Turn on trading")
	ana.reads("Series 2", "40 copies")
	ana.wantBrief("main", 120)
	ana.savePage("trading-empty")

	t.Log("A saved number stays while the refresh is slow, and after an older response")
	refresh := ana.holdAll("GetTrading")
	refresh.Await()
	ana.enters("Expected attendees", "900")
	ana.clicks("Update rare pins")
	ana.hides("Discard")
	wantSaved := func(when string) {
		t.Helper()
		if got := evaluate[string](ana.window, labelled("Expected attendees")+".value"); got != "900" {
			t.Fatalf("%s, the form shows %s attendees, want 900", when, got)
		}
		ana.reads("90 copies")
	}
	ana.reads("Saved")
	wantSaved("after the save")
	refresh.Release()
	wantSaved("after the older response")
	ana.enters("Expected attendees", "1,200")
	ana.clicks("Update rare pins")
	ana.reads("120 copies")

	t.Log("A lost response adds no second place")
	ana.missesTrading(2)
	ana.enters("New place", "Acme  booth")
	ana.clicks("Add the place")
	ana.explains("New place", "Try again")
	ana.clicks("Add the place")
	ana.reads("is added", "Phones cannot open")
	ana.wantTexts(".edition-place strong", "Acme booth")

	t.Log("Ben's edit is merged with the changes that he has not seen")
	ben.opens("Trading pins")
	ben.pressesLabel("Edit: Acme booth")
	ben.missesTrading(1)
	ana.enters("New place", "The harbour stage, behind the old fish market on Pier 9")
	ana.clicks("Add the place")
	ana.reads("Pier 9” is added")
	ana.pressesLabel("Edit: Acme booth")
	ana.enters("First day", day(-1))
	ana.enters("Last day", day(-2))
	ana.clicks("Save")
	ana.explains("Last day", "must not be before")
	ana.enters("Last day", day(2))
	ana.choosesFile(`[id="edition/1000001"]`, "logo.png", wideLogo())
	ana.until(`document.querySelector("#trading .thumbnail img").src`)
	ana.clicks("Save")
	ana.servesBrand(`b.editions?.[1000001]`)
	ben.enters("Number of copies", "200")
	ben.clicks("Save")
	ben.reads("200 of 200 left", "Pier 9")
	ben.holds("Last day", day(2))

	t.Log("The printed signs give pins, and a limit cannot rise afterwards")
	links := ana.printsSigns("Print all signs", "a4", chromedp.PaperA4)
	if len(links) != 2 || links[0] == links[1] {
		t.Fatalf("printed %q, want two different signs", links)
	}
	zoe := harness.NewPerson(1)
	e.Enrol(t, zoe)
	app := gatewayv1.NewTradingServiceClient(zoe.Session)
	visit := func(link string) error {
		_, err := app.VisitPlace(t.Context(), gatewayv1.VisitPlaceRequest_builder{Code: strings.TrimPrefix(link, e.url+"/#place=")}.Build())
		return err
	}
	ben.missesTrading(1)
	eventtest.NoError(t, visit(links[0]))
	ben.enters("Number of copies", "300")
	ben.clicks("Save")
	ben.reads("Acme booth: Attendees now have copies", "can only be lowered")
	ben.clicks("Save")
	ben.explains("Number of copies", "at most 200")
	ana.reads("1 visit · 199 of 200 left", "cannot be removed")

	t.Log("Both pages warn about open joining, and a lower limit needs confirmation")
	ben.opens("Open joining")
	ben.reads("1 place has a limited pin")
	ben.clicks("Turn on open joining")
	ana.reads("one person can join repeatedly", "The audit lists changes")
	ana.enters("Number of copies", "15")
	ana.clicks("Save")
	ana.reads("falls from 200 to 15.")
	ana.clicks("Cancel")
	ana.enters("Number of copies", "150")
	ana.clicks("Save")
	ana.clicks("Lower the limit")
	ana.reads("149 of 150 left")
	ana.checkPage("trading-place")
	ana.clicks("Replace the code")
	ana.clicks("Replace")
	ana.reads("Print the new sign")
	ana.enters("Language of the signs", "ar")
	replaced := ana.printsSigns("Print sign: Acme booth", "letter", chromedp.PaperLetter)
	if len(replaced) != 1 || visit(replaced[0]) != nil || visit(links[0]) == nil {
		t.Errorf("printed %q after %s, want one sign that replaces it", replaced, links[0])
	}

	t.Log("Series, pins and packs")
	ana.reads("now changes only the odds")
	ana.enters("Expected attendees", "1500")
	ana.clicks("Update rare pins")
	ana.hides("Discard")
	ana.reads("120 copies")
	ana.pressesLabel("Edit series 2")
	ana.enters("Name", "Harbour food")
	ana.enters("Last day", day(3))
	ana.clicks("Save")
	ana.reads("No packs can be opened")
	ana.savePage("trading-series")
	ana.clicks("Add a series")
	ana.holds("First day", day(4))
	ana.lacks("No packs can be opened")
	ana.pressesLabel("Fox, pin 1 of series 1")
	ana.enters("Name", "Mascot")
	ana.enters("Number of copies", "5")
	ana.choosesFile(`[id="edition/101"]`, "logo.png", wideLogo())
	ana.until(`document.querySelector("#trading .thumbnail img").src`)
	ana.clicks("Save")
	ana.servesBrand(`b.editions?.[101]`)
	ana.unfolds("Packs")
	ana.enters("Pins in a pack", "4")
	ana.clicks("Save packs")
	harness.Await(t, "the packs", func() bool { return e.tradingSetup().GetEditions().GetPackSize() == 4 })
	_, err := app.OpenPack(t.Context(), gatewayv1.OpenPackRequest_builder{Pack: 1}.Build())
	eventtest.NoError(t, err)
	ana.clicks("Turn off trading")
	ana.reads("Trading is off", "Mascot")
	ana.checkPage("trading-pin")
	ana.clicks("Turn on trading")
	ana.reads("Trading is on")

	t.Log("The set-up file")
	ana.opens("Dates and awards")
	file, before := ana.downloads(t, "Download the set-up", "tokyo2020-setup.json"), e.tradingSetup()
	if strings.Contains(file, before.GetSigns()[0].GetCode()) || strings.Contains(file, `"issued"`) {
		t.Error("the set-up has a code or a count")
	}
	ana.choosesFile("#setup-file", "setup.json", file)
	ana.reads("attendees already have pins")
	ana.clicks("Replace the set-up")
	ana.reads("The set-up is loaded.")
	ana.servesBrand(`Object.keys(b.editions).length === 2`)

	address := harness.FreeAddress(t)
	e.Fixture, e.url = harness.StartUp(t, t.TempDir(), func(c *servecmd.UpCommand) { c.HTTP = address }), "http://"+address
	next := e.organiser("ana")
	next.opens("Dates and awards")
	next.choosesFile("#setup-file", "corrupt.json", strings.Replace(file, `"places": [`, `"places": [null,`, 1))
	next.reads("incomplete or corrupt")
	next.choosesFile("#setup-file", "setup.json", file)
	next.reads("Set it, then load the file again")
	next.clicks("Cancel")
	e.lasts(day(364), day(370))
	next.until(`!document.querySelector("#setup-file").value`)
	next.choosesFile("#setup-file", "setup.json", file)
	next.reads("older releases", "follow this event’s size, now 200 attendees", "Print them again")
	next.click(labelled("Also turn on trading"))
	next.savePage("trading-load")
	next.clicks("Replace the set-up")
	next.reads("The set-up is loaded.", "Print them again")
	loaded := e.tradingSetup()
	got := loaded.GetEditions()
	if booth, mascot := got.GetPlaces()[0], got.GetSeries()[0].GetEditions()[0]; !got.GetOn() || got.GetPackSize() != 4 || len(got.GetPlaces()) != 2 ||
		booth.GetLimit() != 150 || booth.GetLastDay() != day(367) || got.GetSeries()[1].GetLastDay() != day(368) ||
		mascot.GetName() != "Mascot" || !got.GetPaced() || mascot.GetDesign().GetMetal() != enamel.ForPacedEdition(110).Metal {
		t.Errorf("loaded %v", got)
	}
	next.servesBrand(fmt.Sprintf(`b.editions?.[101] && b.editions[%d]`, got.GetPlaces()[0].GetId()))

	t.Log("Postponing moves the schedule, unless the organiser keeps it")
	lunch := gatewayv1.PostAnnouncementRequest_builder{Id: strings.Repeat("a", 32), Text: "Lunch is served", DueMs: now.AddDate(0, 0, 365).UnixMilli()}
	_, err = gatewayv1.NewOrganiserServiceClient(e.Organiser(t)).PostAnnouncement(t.Context(), lunch.Build())
	eventtest.NoError(t, err)
	for _, weeks := range []int{2, 4} {
		next.enters("First day", day(364+7*weeks))
		next.enters("Last day", day(370+7*weeks))
		next.clicks("Review changes")
		next.reads("Lunch is served", "Series 2", "Acme booth", "show the old days")
		if weeks == 4 {
			next.click(labelled("Move these with the event"))
			next.reads("Stays:", "outside the new dates")
		}
		next.savePage(fmt.Sprint("trading-postpone-", weeks))
		next.clicks("Apply")
		next.until(`!document.querySelector("dialog, #rules > .actions > small")`)
		if got := e.tradingSetup().GetEditions().GetPlaces()[0].GetLastDay(); got != day(367+14) {
			t.Errorf("postponed by %d weeks: the booth's last day is %s, want %s", weeks, got, day(367+14))
		}
	}

	t.Log("Loading the file again keeps the codes, and removing a place removes its picture")
	next.choosesFile("#setup-file", "again.json", strings.Replace(file, `"packSize": 4`, `"packSize": 5`, 1))
	next.clicks("Replace the set-up")
	harness.Await(t, "the second load", func() bool { return e.tradingSetup().GetEditions().GetPackSize() == 5 })
	next.until(`!document.querySelector("#setup-file").value`)
	if signs := e.tradingSetup().GetSigns(); !slices.EqualFunc(signs, loaded.GetSigns(), func(a, b *gatewayv1.Sign) bool { return a.GetCode() == b.GetCode() }) {
		t.Errorf("got the signs %v, want %v", signs, loaded.GetSigns())
	}
	next.opens("Trading pins")
	next.enters("Expected attendees", "700")
	next.clicks("Update rare pins")
	next.reads("70 copies")
	next.wantTexts(".edition-series:first-child .rare", "5 copies", "70 copies", "70 copies", "70 copies")
	next.pressesLabel("Edit: Acme booth")
	next.clicks("Remove the place")
	next.clicks("Remove")
	next.lacks("Acme booth")
	next.servesBrand(`Object.keys(b.editions).join() === "101"`)
}
