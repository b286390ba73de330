//go:build browser

package browser

import (
	"fmt"
	"testing"

	"pinfold/cmd/internal/harness"
	"pinfold/internal/testkit/eventtest"
)

// TestOfferLimits has a friend decline while the phone is offline, and then lifts the limit of a wearable from a phone and from the desk.
func TestOfferLimits(t *testing.T) {
	t.Parallel()
	v := startVenue(t)
	signs := eventtest.NewTradingBoard(t, v.Organiser(t)).Save(eventtest.AddPlaces(0, "Red", "Blue")).GetSigns()
	people := eventtest.People(1, 3)
	v.Enrol(t, people...)
	app := func(i int) eventtest.Trader { return eventtest.AppOf(t, people[i]).Trader() }
	ben, donor := app(1), app(2)
	for i, sign := range signs { // Ana has two red pins, and Ben two blue ones
		app(i).Has(v.Befriend(t, people[i], people[2]))
		app(i).Visit(sign)
		eventtest.NoError(t, app(i).Answer(donor.Offer(app(i), donor.Visit(sign), 0), true))
	}
	ben.Has(v.Befriend(t, people[0], people[1]))
	ben.Rename("Ben")
	app(0).Rename("Ana")
	code, _, err := app(0).DeviceCode(t.Context())
	eventtest.NoError(t, err)
	ana := v.smallPhone("de")
	ana.open("#pin=" + code)
	ana.press("redeem.CODE_KIND_DEVICE.action")
	ana.atHome()

	ana.showView("trade")
	ana.tapOn(".trading .trade-suggested .send")
	ana.until(usable(".trading .withdraw", "true"))
	ana.goOffline()
	end, _ := v.LogEnd(t)
	eventtest.NoError(t, ben.Answer(ben.Has(end).GetOffers()[0].GetId(), false))
	ana.reload()
	ana.goOnline()
	ana.tapOn(fmt.Sprintf(`.series [value="%d"]`, signs[1].GetEdition()))
	ana.until(usable(".sheet .choose", `!document.querySelector(".trade-suggested .send")`))
	ana.tapOn(".sheet .close")

	allowed := func(allow func()) {
		t.Helper()
		eventtest.NoError(t, v.Pair(t.Context(), people[0]))
		if app(0).OwnSession().GetSparesOnlyUntilMs() == 0 {
			t.Fatal("the wearable's new session has no limit")
		}
		allow()
		harness.Await(t, "the permission", func() bool { return app(0).OwnSession().GetSparesOnlyUntilMs() == 0 })
	}
	allowed(func() {
		ana.goToFragment("#me/devices")
		ana.until(usable(".allow", "true"))
		ana.checkLayout("offers-sessions")
		ana.tapOn(".allow")
		ana.seesTrading("allowMeans")
		ana.checkLayout("offers-allow")
		ana.tapOn("dialog .act.danger")
		ana.until(`!document.querySelector(".allow")`)
	})
	allowed(func() {
		o := openBoard(v.browser, t, v.gateways[1], "en", v.OperatorToken(t, "support"))
		o.fills("#who", people[0].Pin.ID().String())
		o.click(usable("summary", `e.textContent.includes("more actions")`))
		o.clicks("Allow all trades")
		o.click(usable("dialog [type=checkbox]", "true"))
		o.clicks("Allow all trades")
	})
}
