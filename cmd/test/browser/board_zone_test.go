//go:build browser

package browser

import (
	"fmt"
	"testing"
	"time"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"

	"pinfold/internal/domain/rules"
	"pinfold/internal/storage/eventlog"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// movesTo sets the browser's time zone, and reloads the page.
func (o officer) movesTo(zone string) {
	o.Helper()
	if _, err := chromedp.Call(o.ctx, emulation.SetTimezoneOverride, emulation.SetTimezoneOverrideParams{TimezoneID: zone}); err != nil {
		o.Fatal(err)
	}
	o.reload()
}

// TestBoardTimeZone runs an event in Los Angeles from a browser in Berlin.
func TestBoardTimeZone(t *testing.T) {
	t.Parallel()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	e := startInvitedEvent(t)
	venue, err := time.LoadLocation("America/Los_Angeles")
	must(err)
	// The clocks go forward on the second Sunday of March, so that day has 23 hours.
	last := time.Date(time.Now().Year()+2, time.March, 8, 0, 0, 0, 0, venue)
	for last.Weekday() != time.Sunday {
		last = last.AddDate(0, 0, 1)
	}
	end := last.AddDate(0, 0, 1)
	director := e.OperatorWith(t, "direct")
	adopt := func(zone string) {
		current, err := director.Rules(t.Context())
		must(err)
		r, err := eventlog.RulesFromProto(current.GetRules())
		must(err)
		r.Zone, err = rules.ZoneNamed(zone)
		must(err)
		next := eventlog.RulesToProto(r)
		next.SetClosesMs(end.Add(-6 * time.Hour).UnixMilli())
		_, err = director.AdoptRules(t.Context(), next, current.GetSeq())
		must(err)
	}
	first, err := e.At.OrganiserLink(e.url, "tokyo2020")
	must(err)
	olga := openStaffLink(e.browser, t, first, 1280)
	olga.movesTo("Europe/Berlin")
	olga.enters("Your name", "Olga Lind")
	olga.enrols()
	olga.opens("Staff")

	t.Log("The last day is in the zone that the event has now, although it changed after the page was opened")
	adopt(venue.String())
	olga.enters("Name", "Front desk")
	olga.enters("Last day", last.Format(time.DateOnly))
	olga.clicks("Create link")
	link := olga.scansStaffLink()
	member, err := gatewayv1.NewStaffServiceClient(e.GRPC).InspectStaffLink(t.Context(), gatewayv1.InspectStaffLinkRequest_builder{Link: link}.Build())
	if err != nil || member.GetExpiresMs() != end.UnixMilli()-1 {
		t.Errorf("access ends at %v, %v, want just before %v", time.UnixMilli(member.GetExpiresMs()).In(venue), err, end)
	}
	shows := func(o officer, text string) {
		t.Helper()
		o.until(fmt.Sprintf(`document.body.innerText.replace(/\s+/g, " ").includes(%q)`, text))
	}
	ends := last.Format("Jan 2, 2006") + ", 11:59 PM"
	shows(olga, "Access ends "+ends+" UTC-7")
	olga.savePage("zone-staff")
	olga.opens("Results")
	shows(olga, "6:00 PM UTC-7")
	olga.savePage("zone-results")

	t.Log("The desk reads the venue's time before it signs in, and without an offset if it is at the venue")
	desk := openStaffLink(e.browser, t, link, 390)
	desk.movesTo(venue.String())
	shows(desk, "until "+ends+".")
	desk.movesTo("Europe/Berlin")
	shows(desk, "until "+ends+" UTC-7.")
	desk.enrols()
	wearer := phoneWearer(t, e.Fixture, e.invite(gatewayv1.Attendee_builder{Name: "Ana Silva"})[0]).Wearer
	evaluate[string](desk.window, `location.hash = "desk?wearer=`+wearer.String()+`"`)
	desk.until(`/ UTC-[78]$/.test(document.querySelector(".timeline time")?.textContent)`)
	desk.savePage("zone-desk")

	t.Log("A new zone does not move the end of access, and the board warns of that")
	olga.opens("Dates and awards")
	olga.holds("Time zone", venue.String())
	olga.enters("Time zone", "Pacific/Honolulu")
	olga.clicks("Review changes")
	olga.reads("still lose access at the same moment")
	olga.savePage("zone-review")
	olga.click(usable("dialog .act", "true"))
	olga.reads("Saved.")
	olga.opens("Staff")
	shows(olga, "Access ends "+last.Format("Jan 2, 2006")+", 8:59 PM UTC-10")

	t.Log("Neither does a later closing")
	olga.opens("Dates and awards")
	olga.enters("Last day", end.Format(time.DateOnly))
	olga.clicks("Review changes")
	olga.reads("1 staff member loses access before the event ends")
}
