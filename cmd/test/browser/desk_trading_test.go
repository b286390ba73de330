//go:build browser

package browser

import (
	"context"
	"testing"

	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/testkit/eventtest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	logv1 "pinfold/proto/pinfold/log/v1"
)

// TestDeskFollowsACopy finds a swap in a timeline, and follows its copy to the first owner.
func TestDeskFollowsACopy(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), 4*harness.Timeout)
	defer cancel()
	at := harness.FreeAddress(t)
	w := harness.StartUp(t, t.TempDir(), func(c *servecmd.UpCommand) { c.HTTP = at })
	organiser := gatewayv1.NewOrganiserServiceClient(w.Organiser(t))
	setup, err := organiser.GetTrading(ctx, gatewayv1.GetTradingRequest_builder{Attendees: 400}.Build())
	eventtest.NoError(t, err)
	editions := setup.GetEditions()
	editions.SetOn(true)
	editions.SetPackSize(1)
	editions.GetSeries()[0].SetEditions(editions.GetSeries()[0].GetEditions()[9:10]) // every pack has the rare lion
	_, err = organiser.SaveTrading(ctx, gatewayv1.SaveTradingRequest_builder{Version: setup.GetVersion(), Editions: editions}.Build())
	eventtest.NoError(t, err)
	ana, ben := harness.NewPerson(1), harness.NewPerson(2)
	w.Enrol(t, ana, ben)
	w.Befriend(t, ana, ben)
	eventtest.AppOf(t, ana).Publish("Ana")
	eventtest.AppOf(t, ben).Publish("Ben")
	anas, bens := gatewayv1.NewTradingServiceClient(ana.Session), gatewayv1.NewTradingServiceClient(ben.Session)
	for _, app := range []gatewayv1.TradingServiceClient{anas, bens} {
		_, err := app.OpenPack(ctx, gatewayv1.OpenPackRequest_builder{Pack: 1}.Build())
		eventtest.NoError(t, err)
	}
	for _, wanted := range []uint32{0, 110} { // Ben declines the gift
		offer, err := anas.MakeOffer(ctx, gatewayv1.MakeOfferRequest_builder{
			Friend: ben.Wearer.String(), Copy: logv1.Copy_builder{Edition: 110, Number: 1}.Build(), Wanted: wanted,
		}.Build())
		eventtest.NoError(t, err)
		_, err = bens.AnswerOffer(ctx, gatewayv1.AnswerOfferRequest_builder{Offer: offer.GetId(), Accept: wanted != 0}.Build())
		eventtest.NoError(t, err)
	}

	ctx = startBrowser(ctx, t)
	token := w.OperatorToken(t, "support")
	for _, tt := range []struct{ lang, swap, declined string }{
		{"ja", "ライオン No. 2/40を渡して", "受け取る側が断りました。"},
		{"fr", "Lion n° 2 sur 40 donné", "Le destinataire l’a refusée."},
		{"en", "Gave Lion No. 2 of 40 and received Lion No. 1 of 40.", "The offer of Lion No. 1 of 40 as a gift ended. The recipient declined it."},
	} {
		o := openBoard(ctx, t, at, tt.lang, token)
		o.fills("#who", ben.Pin.ID().String())
		o.reads(tt.swap, tt.declined)
		o.fills(".history select", "EVENT_KIND_TRADING")
		o.click(usable(".timeline li:first-child details:last-of-type summary", "true"))
		o.until(`Array.from(document.querySelectorAll(".owners button"), b => b.textContent).join() === "Ben,Ana"`)
		checkBoardWording(o, tt.lang)
		if tt.lang == "en" {
			o.click(usable(".owners button", `e.textContent === "Ana"`))
			o.reads("Found Lion No. 1 of 40 in a pack.", "Offered Lion No. 1 of 40 for Lion.")
		}
	}
}
