package organiser_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"pinfold/client"
	"pinfold/internal/testkit/eventtest"
	cardv1 "pinfold/proto/pinfold/card/v1"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/apitest"
)

// rareEvent has packs of one pin, from the rare edition 110. Its places are Booth, with one copy, Quiet, and Later, which is not open yet.
type rareEvent struct {
	*apitest.Gateway
	booth    *gatewayv1.Sign
	ann, ben *eventtest.Person
}

func startRareEvent(t *testing.T) rareEvent {
	t.Helper()
	e := rareEvent{Gateway: apitest.Start(t), ann: eventtest.NewPerson(1), ben: eventtest.NewPerson(2)}
	e.Enrol(t, e.ann, e.ben)
	e.booth = e.save(func(all *gatewayv1.Editions) {
		all.SetOn(true)
		all.SetPackSize(1)
		all.SetSeries([]*gatewayv1.Series{gatewayv1.Series_builder{Editions: []*gatewayv1.Edition{
			gatewayv1.Edition_builder{Id: 110, Name: "Lion", Limit: 40, Weight: 1}.Build(), gatewayv1.Edition_builder{Id: 111, Limit: 40}.Build(),
		}}.Build()})
		all.SetPlaces([]*gatewayv1.Edition{
			gatewayv1.Edition_builder{Name: "Booth", Limit: 1}.Build(), gatewayv1.Edition_builder{Name: "Quiet"}.Build(),
			gatewayv1.Edition_builder{Name: "Later", Limit: 5, FirstDay: "2999-01-01"}.Build(),
		})
	}).GetSigns()[0]
	return e
}

func (e rareEvent) save(edit func(*gatewayv1.Editions)) *gatewayv1.TradingSetup {
	e.T.Helper()
	organiser := gatewayv1.NewOrganiserServiceClient(e.Organiser(e.T))
	setup, err := organiser.GetTrading(e.T.Context(), gatewayv1.GetTradingRequest_builder{Attendees: 400}.Build())
	e.Must(err)
	edit(setup.GetEditions())
	setup, err = organiser.SaveTrading(e.T.Context(), gatewayv1.SaveTradingRequest_builder{Version: setup.GetVersion(), Editions: setup.GetEditions()}.Build())
	e.Must(err)
	return setup
}

// play has Ann get the booth's only copy, Ben come too late, and Ann open a pack.
func (e rareEvent) play() {
	e.T.Helper()
	for _, p := range []*eventtest.Person{e.ann, e.ben, e.ben} {
		_, err := gatewayv1.NewTradingServiceClient(p.Session).VisitPlace(e.T.Context(), gatewayv1.VisitPlaceRequest_builder{Code: e.booth.GetCode()}.Build())
		e.Must(err)
	}
	_, err := gatewayv1.NewTradingServiceClient(e.ann.Session).OpenPack(e.T.Context(), gatewayv1.OpenPackRequest_builder{Pack: 1}.Build())
	e.Must(err)
}

// watchRare returns a function that reads the wall until an update has the wanted text. Any other find fails the test.
func watchRare(t *testing.T, g *apitest.Gateway) func(want string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), eventtest.Timeout)
	t.Cleanup(cancel)
	stream, err := gatewayv1.NewWallServiceClient(g.GRPC).WatchWall(ctx, &gatewayv1.WatchWallRequest{})
	g.Must(err)
	names := map[uint32]string{0: "someone"}
	return func(want string) {
		t.Helper()
		for got := ""; got != want; {
			m, err := stream.Recv()
			if err != nil {
				t.Fatalf("got %q and then %v, want %q", got, err, want)
			}
			for _, p := range m.GetPeople() {
				names[p.GetNumber()] = p.GetName()
			}
			if got = ""; m.GetRare().GetAnew() {
				got = "list"
			}
			for _, p := range m.GetRare().GetPins() {
				got += fmt.Sprintf(" %s %d/%d", p.GetName(), p.GetLeft(), p.GetLimit())
			}
			for _, f := range m.GetRare().GetFinds() {
				if got += fmt.Sprintf("%s leaves %d", names[f.GetNumber()], f.GetLeft()); got != want {
					t.Fatalf("got %q, want %q", got, want)
				}
			}
		}
	}
}

func TestWallRarePins(t *testing.T) {
	t.Parallel()
	e := startRareEvent(t)
	e.SetCard(t, e.ann, cardv1.Card_builder{Name: eventtest.Field("Ann", cardv1.Audience_AUDIENCE_EVERYONE), OnWall: true, PinOnWall: true})
	sees := watchRare(t, e.Gateway)
	sees("list Lion 40/40 Booth 1/1")
	e.play()
	sees("Ann leaves 39")
	e.Advance(90 * time.Second)
	sees("someone leaves 0")

	t.Log("A wall that starts later has the counts, and none of the finds")
	watchRare(t, e.Another())("list Lion 39/40 Booth 0/1")
	e.save(func(all *gatewayv1.Editions) { all.SetOn(false) })
	sees("list")
}

func TestReportOfPlaces(t *testing.T) {
	t.Parallel()
	e := startRareEvent(t)
	e.play()
	check := func(when string) {
		t.Helper()
		files := map[string]string{}
		for m, err := range e.OperatorWith(t, "direct").Report(t.Context(), &gatewayv1.BuildReportRequest{}) {
			e.Must(err)
			files[m.GetChunk().GetName()] += string(m.GetChunk().GetContent())
			if totals := m.GetTotals(); totals != nil && (totals.GetPlaceVisits() != 2 || totals.GetPacksOpened() != 1 || totals.GetCopiesIssued() != 2) {
				t.Errorf("%s: got the totals %v", when, totals)
			}
		}
		for _, want := range []string{"\nBooth,1000001,2,1,1,", "\nQuiet,1000002,0,0,,", "\nLater,1000003,0,0,5,"} {
			if got := files["report-places.csv"]; !strings.Contains(got, want) {
				t.Errorf("%s: %q lacks %q", when, got, want)
			}
		}
	}
	check("during the event")
	_, err := e.OperatorWith(t, "direct").Erase(t.Context(), e.ann.Wearer)
	e.Must(err)
	e.save(func(all *gatewayv1.Editions) { all.SetOn(false) })
	e.SetClosing(t, client.Now().Add(-30*24*time.Hour), time.Hour)
	_, _, err = e.OperatorWith(t, "direct").Finish(t.Context())
	e.Must(err)
	check("after an erasure and the finish")
}
