//go:build browser

package browser

import (
	"bytes"
	"fmt"
	"hash/crc32"
	"image"
	"image/color"
	"image/draw"
	"image/png"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"pinfold/cmd/internal/harness"
	"pinfold/internal/testkit/eventtest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// pictureNamed returns a PNG whose colour depends on the name.
func pictureNamed(name string) string {
	sum := crc32.ChecksumIEEE([]byte(name))
	img := image.NewRGBA(image.Rect(0, 0, 96, 96))
	draw.Draw(img, image.Rect(8, 24, 88, 72), image.NewUniform(color.RGBA{R: byte(sum), G: byte(sum >> 8), B: byte(sum >> 16), A: 255}), image.Point{}, draw.Src)
	var b bytes.Buffer
	_ = png.Encode(&b, img) // writing to a buffer does not fail
	return b.String()
}

// choosesSeries chooses the pictures of a new series. The file "broken.png" is truncated.
func (o officer) choosesSeries(names ...string) {
	o.Helper()
	dir := o.TempDir()
	var paths []string
	for _, name := range names {
		content := pictureNamed(name)
		if name == "broken.png" {
			content = content[:40]
		}
		paths = append(paths, harness.WriteFile(o.TB, filepath.Join(dir, name), content))
	}
	eventtest.NoError(o, chromedp.Do(o.ctx, chromedp.SetUploadFiles("#pin-pictures-0", paths)))
}

// TestBoardSeries opts a weighted event in to pacing, and replaces its tried-out series with one from pictures.
func TestBoardSeries(t *testing.T) {
	t.Parallel()
	e := startInvitedEvent(t)
	api := gatewayv1.NewOrganiserServiceClient(e.Organiser(t))
	weighted, err := api.GetTrading(t.Context(), gatewayv1.GetTradingRequest_builder{Attendees: 10}.Build())
	eventtest.NoError(t, err)
	weighted.GetEditions().SetOn(true)
	_, err = api.SaveTrading(t.Context(), gatewayv1.SaveTradingRequest_builder{Version: weighted.GetVersion(), Editions: weighted.GetEditions()}.Build())
	eventtest.NoError(t, err)
	e.invite(slices.Repeat([]gatewayv1.Attendee_builder{{Name: "Guest"}}, 30)...)
	o := e.organiser("ana")
	o.reads("Rare pins assume 10 attendees")
	o.savePage("overview-trading")
	o.press("Review pins")
	o.enters("Expected attendees", "20")
	o.clicks("Update rare pins")
	o.reads("2 copies", "fixed odds")
	o.clicks("Make rare pins last")
	o.reads("upgrade every Pinfold process first")
	o.savePage("trading-opt-in")
	o.clicks("Switch for good")
	o.reads("its 30 people count instead", "3 copies")
	zoe := harness.NewPerson(1)
	e.Enrol(t, zoe)
	pack, err := gatewayv1.NewTradingServiceClient(zoe.Session).OpenPack(t.Context(), gatewayv1.OpenPackRequest_builder{Pack: 1}.Build())
	eventtest.NoError(t, err)

	t.Log("A bad file and an outage lose no other picture, and the same files make no second series")
	const added = ".edition-series:not(:first-child) .edition-caption"
	files := []string{"Tram.png", "broken.png", "02_old-town.PNG", "Ferry copy.png", "castle (1).png", "01 Bridge@2x.png"}
	created := o.holdNext("SaveTrading")
	o.choosesSeries(files...)
	created.Await()
	o.failsCall("SaveBranding")
	created.Release()
	o.reads("Pictures saved: 0 of 6", "broken.png: This image cannot be used")
	o.checkPage("trading-interrupted")
	o.failsCall("nothing")
	o.clicks("Save the rest")
	o.reads("Pictures saved: 5 of 6")
	o.choosesSeries(slices.Delete(files, 1, 2)...)
	o.reads("Pictures saved: 5 of 5")
	o.wantTexts(added+" bdi", "Bridge", "Old town", "Castle", "Ferry", "Tram")
	o.wantTexts(added+" .rare", "3 copies")
	o.servesBrand(`Object.keys(b.editions).length === 5`)

	t.Log("Single pins")
	o.driver().DropFile(usable(".edition-series:last-child h3", "true"), "Tram.png", pictureNamed("another tram"))
	o.reads("already has “Tram” with another picture")
	o.driver().DropFile(usable(".edition-series:last-child h3", "true"), "Market.png", pictureNamed("market"))
	o.reads("Pictures saved: 1 of 1")
	o.pressesLabel("Edit series 2")
	o.clicks("Add a pin")
	o.choosesFile(".picture input", "night_bus.png", pictureNamed("bus"))
	o.until(`document.querySelector("#trading .thumbnail img").src`)
	o.clicks("Save")
	o.servesBrand(`Object.keys(b.editions).length === 7`)
	o.pressesLabel("Ferry, pin 4 of series 2")
	o.clicks("Remove the pin")
	o.clicks("Remove")
	o.servesBrand(`Object.keys(b.editions).length === 6`)
	o.wantTexts(added+" bdi", "Bridge", "Old town", "Castle", "Tram", "Market", "Night bus")

	t.Log("The trial pack locks nothing")
	o.click(usable("button", fmt.Sprintf(`e.ariaLabel?.endsWith("pin %d of series 1")`, pack.GetCopies()[0].GetEdition()%100)))
	o.enters("Number of copies", "7")
	o.choosesFile(".picture input", "Mayor.png", pictureNamed("mayor"))
	o.until(`document.querySelector("#trading .thumbnail img").src`)
	o.clicks("Save")
	o.reads("7 copies", "Withdrawn", "Remove the pin")
	o.servesBrand(`Object.keys(b.editions).length === 8`)
	if e.tradingSetup().GetLimitsFixed() {
		t.Error("making a tried-out pin rare fixed the limits")
	}
	o.pressesLabel("Edit series 1")
	o.clicks("Withdraw from packs")
	o.reads("Owners keep their copies")
	o.checkPage("trading-withdrawn")
	o.opens("Dates and awards")
	file := o.downloads(t, "Download the set-up", "tokyo2020-setup.json")
	o.opens("Trading pins")
	o.clicks("Put back in packs")
	o.reads("Back in packs.")
	o.wantTexts(".withdrawn bdi", "Mayor") // the rare pin has replaced it
	o.opens("Dates and awards")
	o.choosesFile("#setup-file", "setup.json", strings.Replace(file, "Night bus", "Last bus", 1))
	o.click(labelled("Also replace the trading pins"))
	e.invite(slices.Repeat([]gatewayv1.Attendee_builder{{Name: "Late guest"}}, 10)...)
	harness.Await(t, "the limits to follow the guest list during the review", func() bool {
		return e.tradingSetup().GetEditions().GetSeries()[1].GetEditions()[3].GetLimit() == 4
	})
	o.clicks("Replace the set-up")
	o.reads("The set-up is loaded.")
	o.opens("Trading pins")
	o.reads("Withdrawn", "Last bus", "4 copies")
	o.servesBrand(`Object.keys(b.editions).length === 7`) // the withdrawn pin keeps its picture

	t.Log("A typed limit counts as typed, even if it equals the default")
	o.click(usable("button", `e.ariaLabel?.startsWith("Tram, ")`))
	o.enters("Number of copies", "4")
	o.clicks("Save")
	harness.Await(t, "the last default limit to become typed", func() bool {
		setup := e.tradingSetup()
		return setup.GetEditions().GetPaced() && len(setup.GetDefaultLimits()) == 0
	})

	finishEvent(t, e.Fixture)
	o.reads("The event has finished", "Last bus")
	o.until(`!document.querySelector("#trading :is(button, input)")`)
	o.savePage("trading-finished")
}
