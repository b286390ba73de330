package attendee_test

import (
	"testing"
	"time"

	"pinfold/client"
	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/rules"
	"pinfold/internal/testkit/eventtest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/apitest"
)

func TestLateScans(t *testing.T) {
	t.Parallel()
	const day = 24 * time.Hour
	f, now := startFair(t), client.Now()
	dayOf := func(age time.Duration) fact.Day { return rules.DayAt(rules.Tokyo2020().Zone, now.Add(-age)) }
	signs := f.board(t).Save(func(e *gatewayv1.Editions) {
		e.SetPlaces(append(e.GetPlaces(),
			gatewayv1.Edition_builder{Name: "Yesterday", Limit: 2, FirstDay: dayOf(day).String(), LastDay: dayOf(day).String()}.Build(),
			gatewayv1.Edition_builder{Name: "From today", FirstDay: dayOf(0).String()}.Build()))
	}).GetSigns()
	yesterday, fromToday := signs[2], signs[3]
	ann, ben, cleo := f.join(t, 0, nil), f.join(t, 0, nil), f.join(t, 0, nil)
	scan := func(c collector, sign *gatewayv1.Sign, age time.Duration) error {
		_, err := c.VisitPlaceAt(t.Context(), sign.GetCode(), time.UnixMilli(int64(now)).Add(-age))
		return err
	}
	copyOf := func(sign *gatewayv1.Sign, number uint32) fact.Copy {
		return fact.Copy{Edition: fact.EditionID(sign.GetEdition()), Number: number}
	}

	t.Log("While the event is open, a time that does not count is ignored")
	eventtest.WantTradeRefused(t, "a scan today", scan(ann, yesterday, 0), fact.TradeWrongDay)
	for sign, age := range map[*gatewayv1.Sign]time.Duration{yesterday: day, fromToday: day, f.red: 49 * time.Hour, f.blue: -day} {
		eventtest.NoError(t, scan(ann, sign, age))
		last, _, err := f.log.LastOf(t.Context(), fact.Wearer)
		eventtest.NoError(t, err)
		e, err := last.Decode()
		eventtest.NoError(t, err)
		if got, late := e.Fact.(fact.PlaceVisited), sign == yesterday; (got.Day < dayOf(0)) != late {
			t.Errorf("a scan %v ago: got %+v, want an earlier day only at yesterday's place", age, got)
		}
	}

	t.Log("The grace period accepts scans from before closing, while copies last")
	f.at[0].SetClosing(t, now.Add(-time.Hour), day)
	for _, c := range []collector{ben, ben, cleo} {
		eventtest.NoError(t, scan(c, yesterday, day))
	}
	eventtest.NoError(t, scan(ben, f.red, 47*time.Hour))
	ben.WantPins(f.end(t), copyOf(yesterday, 2), copyOf(f.red, 2))
	cleo.WantPins(f.end(t))
	if got := f.board(t).Get(0).GetSigns()[2].GetVisits(); got != 3 {
		t.Errorf("got %d visits, want 3", got)
	}
	for what, age := range map[string]time.Duration{"after closing": time.Minute, "too old": 49 * time.Hour, "in the future": -day} {
		eventtest.WantReason(t, what, scan(cleo, f.red, age), "CLOSED")
	}
	eventtest.WantReason(t, "before the place's days", scan(cleo, fromToday, day), "CLOSED")
	for what, err := range ben.tryAll(f, ann, 1) {
		eventtest.WantReason(t, what, err, "CLOSED")
	}

	f.at[0].SetClosing(t, now.Add(-time.Hour), time.Minute)
	eventtest.WantReason(t, "after the grace period", scan(cleo, f.red, day), "CLOSED")
}

// After days of downtime, the log's time lags for an hour. A phone deletes a scan that is refused.
func TestScanAfterDowntime(t *testing.T) {
	t.Parallel()
	const downtime = 5 * 24 * time.Hour
	g, people := apitest.Start(t), eventtest.People(1, 1)
	opening := rules.DayAt(rules.Tokyo2020().Zone, client.Now().Add(downtime))
	signs := eventtest.NewTradingBoard(t, g.Organiser(t)).Save(func(e *gatewayv1.Editions) {
		e.SetPlaces([]*gatewayv1.Edition{gatewayv1.Edition_builder{Name: "Hall", FirstDay: opening.String()}.Build()})
	}).GetSigns()
	g.Advance(downtime)
	g.Enrol(t, people...)
	if got, err := eventtest.AppOf(t, people[0]).Trader().VisitPlace(t.Context(), signs[0].GetCode()); err != nil || got.GetNumber() != 1 {
		t.Errorf("got %v, %v, want the first copy", got, err)
	}
}
