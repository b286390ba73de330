//go:build browser

package browser

import (
	"context"
	"net/url"
	"path/filepath"
	"testing"

	"github.com/chromedp/cdproto/browser"
	"github.com/chromedp/chromedp"

	"pinfold/cmd/internal/harness"
	cardv1 "pinfold/proto/pinfold/card/v1"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// TestBrowserRarePins follows a rare find to the wall, a visit to the report, and a lowered limit to the audit.
func TestBrowserRarePins(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), 4*harness.Timeout)
	defer cancel()
	e := startTeamEvent(ctx, t, qrRules(t, ""), "Harbour Rowing")
	must := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	organiser := gatewayv1.NewOrganiserServiceClient(e.Organiser(t))
	setup, err := organiser.GetTrading(ctx, gatewayv1.GetTradingRequest_builder{Attendees: 400}.Build())
	must(setup, err)
	editions := setup.GetEditions()
	editions.SetOn(true)
	editions.SetSeries([]*gatewayv1.Series{gatewayv1.Series_builder{Editions: []*gatewayv1.Edition{
		gatewayv1.Edition_builder{Id: 110, Limit: 40, Weight: 1}.Build(),
	}}.Build()})
	editions.SetPlaces([]*gatewayv1.Edition{gatewayv1.Edition_builder{Name: "Harbour Coffee", Limit: 200}.Build(), gatewayv1.Edition_builder{Name: "Boathouse"}.Build()})
	setup, err = organiser.SaveTrading(ctx, gatewayv1.SaveTradingRequest_builder{Version: setup.GetVersion(), Editions: editions}.Build())
	must(setup, err)

	ana := harness.NewPerson(1)
	e.Enrol(t, ana)
	name := cardv1.Field_builder{Text: "Ana Silva", Audience: cardv1.Audience_AUDIENCE_EVERYONE}.Build()
	e.SetCard(t, ana, cardv1.Card_builder{Name: name, OnWall: true, PinOnWall: true})
	wall := look{"en", 960, "dark"}.visit(e.browser, t, e.host, "")
	wall.setMotion("reduce")
	wall.browse(e.url + "/wall?lang=en")
	wall.until(`document.querySelector("main").dataset.people === "some" && document.querySelector("#rare").innerText.includes("200 left")`)
	trading := gatewayv1.NewTradingServiceClient(ana.Session)
	must(trading.OpenPack(ctx, gatewayv1.OpenPackRequest_builder{Pack: 1}.Build()))
	wall.until(usable("#stage .find", `["Ana Silva", "Lion", "37 of 40 left"].every(text => e.innerText.includes(text)) && e.querySelector("canvas")`))
	wall.capture("wall-find")
	must(ana.Session.ChangeCard(ctx, func(c *cardv1.Card) { c.SetGhost(true) }))
	wall.lacks("Ana Silva")
	wall.until(usable("#rare li", `e.innerText.includes("37 left")`))

	must(trading.VisitPlace(ctx, gatewayv1.VisitPlaceRequest_builder{Code: setup.GetSigns()[0].GetCode()}.Build()))
	dir, token := t.TempDir(), e.OperatorToken(t, "audit")
	harness.MustRun(t, "admin", "report", "--out", dir, "--gateway", e.At.Gateway, "--token", harness.WriteFile(t, filepath.Join(dir, "token"), token))
	o := officer{visitor{&window{TB: t, ctx: e.browser}}}
	o.browse(e.url + "/board?lang=en#token=" + token)
	must(chromedp.CallBrowser(o.ctx, browser.SetDownloadBehavior, browser.SetDownloadBehaviorParams{Behavior: "deny"}))
	o.opens("Results")
	o.clicks("Create the report")
	if got, want := o.downloadReport("Places (CSV)"), harness.ReadText(t, filepath.Join(dir, "report-places.csv")); got != want {
		t.Errorf("the board gives %q, and the command %q", got, want)
	}
	setup.GetEditions().GetPlaces()[0].SetLimit(150)
	must(organiser.SaveTrading(ctx, gatewayv1.SaveTradingRequest_builder{Version: setup.GetVersion(), Editions: setup.GetEditions()}.Build()))
	o.clicks("Run the audit")
	o.reads("Changes to rarity")
	o.until(`document.querySelector("#audit").textContent.includes("a limit of 200 -> a limit of 150")`)
	must(nil, chromedp.Do(o.ctx, chromedp.EmulateViewport(320, 640)))
	o.browse((&url.URL{Scheme: "file", Path: filepath.Join(dir, "report.html")}).String())
	o.reads("Harbour Coffee", "Limited edition of 200", "Boathouse")
	o.until(`[...document.querySelectorAll(".places img")].filter(pin => pin.naturalWidth).length === 2`)
	evaluate[int](o.window, stops)
	for _, fault := range evaluate[[]string](o.window, faults) {
		t.Errorf("the report: %s", fault)
	}
}
