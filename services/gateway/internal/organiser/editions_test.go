package organiser_test

import (
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"
	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/rules"
	"pinfold/internal/testkit/eventtest"
	cardv1 "pinfold/proto/pinfold/card/v1"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/apitest"
	"pinfold/services/gateway/server"
)

// editionsEvent is an event at which organisers set up trading.
type editionsEvent struct{ *apitest.Gateway }

func (e editionsEvent) board(t *testing.T) eventtest.TradingBoard {
	return eventtest.NewTradingBoard(t, e.Organiser(t))
}

// TestSaveEditions runs its cases in order, at one event.
func TestSaveEditions(t *testing.T) {
	t.Parallel()
	e := editionsEvent{apitest.Start(t, func(c *server.Config) { c.PublicURL = apitest.PublicURL })}
	t.Run("bad forms", e.testBadForms)
	t.Run("dates", e.testDates)
	t.Run("two organisers", e.testTwoOrganisers)
	t.Run("interrupted", e.testInterrupted)
	t.Run("limits", e.testLimits)
	t.Run("largest", e.testLargest)
}

func (e editionsEvent) testBadForms(t *testing.T) {
	type form = gatewayv1.Editions
	b := e.board(t)
	first := func(f *form) *gatewayv1.Edition { return f.GetSeries()[0].GetEditions()[0] }
	for _, c := range []struct {
		field, text string
		change      func(*form)
	}{
		{"editions", "pack size: 0", func(f *form) { f.Reset() }},
		{"editions", "packs per day: 100", func(f *form) { f.SetPacksPerDay(100) }},
		{"editions", "unique id", func(f *form) { first(f).SetId(102) }},
		{"editions", "want an id of at most", func(f *form) { first(f).SetId(1<<32 - 1) }},
		{"editions", "weight 1001", func(f *form) { first(f).SetWeight(1001) }},
		{"series", "want each once", func(f *form) { f.SetSeries(append(f.GetSeries(), f.GetSeries()[0])) }},
		{"series", "at most 9999", func(f *form) { f.GetSeries()[0].SetNumber(10_000) }},
		{"attendees", "expected number", func(f *form) { f.GetSeries()[0].SetEditions(nil) }},
		{"name", "needs a name", eventtest.AddPlaces(0, " \n")},
		{"name", "at most 60", eventtest.AddPlaces(0, strings.Repeat("é", 61))},
		{"design", "unicorn-x", func(f *form) { first(f).SetDesign(cardv1.Design_builder{Motif: "unicorn-x"}.Build()) }},
		{"days", "want a date", func(f *form) { f.GetSeries()[0].SetFirstDay("2021-02-30") }},
		{"days", "earlier day first", func(f *form) { f.GetSeries()[0].SetFirstDay("2021-07-24"); f.GetSeries()[0].SetLastDay("2021-07-23") }},
	} {
		request := b.Edit(c.change)
		request.SetAttendees(0)
		_, err := b.SaveTrading(t.Context(), request)
		if eventtest.WantReason(t, c.text, err, "MALFORMED"); !strings.Contains(fmt.Sprint(err), c.text) {
			t.Errorf("got %v, want %q", err, c.text)
		}
		eventtest.WantField(t, err, c.field)
	}
	if got := b.Get(0); got.GetAdopted() || got.GetVersion() != "0.0" {
		t.Errorf("got %v, want nothing saved", got)
	}
}

func (e editionsEvent) testDates(t *testing.T) {
	b := e.board(t)
	opens := time.Date(2021, 7, 22, 15, 0, 0, 0, time.UTC)
	want := func(days int, schedule string) {
		t.Helper()
		e.ChangeRules(t, func(r *fact.Rules) {
			r.Opens, r.Closes = fact.UnixMilli(opens.UnixMilli()), fact.UnixMilli(opens.AddDate(0, 0, days).UnixMilli())
		})
		got, editions := "", b.Get(0).GetEditions()
		for _, s := range editions.GetSeries() {
			got += fmt.Sprintf("[%s %s %s %d]", s.GetName(), s.GetFirstDay(), s.GetLastDay(), s.GetEditions()[11].GetLimit())
		}
		if got != schedule || len(editions.GetPlaces()) != min(len(schedule), 1) {
			t.Errorf("%d days: got %s and the places %v, want %s", days, got, editions.GetPlaces(), schedule)
		}
	}
	want(7, "")
	sign := b.Save(func(f *gatewayv1.Editions) { f.GetSeries()[0].SetName(" Zoo "); eventtest.AddPlaces(3, "Booth")(f) }).GetSigns()[0]
	if sign.GetLink() != apitest.PublicURL+"/#place="+sign.GetCode() || sign.GetCode() == "" {
		t.Errorf("got the sign %v", sign)
	}
	want(9, "[Zoo  2021-07-25 40][ 2021-07-26 2021-07-28 40][ 2021-07-29  40]")
	b.Save(func(f *gatewayv1.Editions) { f.GetSeries()[2].GetEditions()[0].SetName("Sponsor") })
	want(2, "[Zoo  2021-07-25 40][ 2021-07-26 2021-07-28 40][ 2021-07-29  40]") // the third series would lose its name
	want(9, "[Zoo  2021-07-25 40][ 2021-07-26 2021-07-28 40][ 2021-07-29  40]")
	b.Save(func(f *gatewayv1.Editions) { f.GetSeries()[2].GetEditions()[0].SetName("") })
	want(2, "[Zoo   40]")
	b.Save(func(f *gatewayv1.Editions) {
		f.GetSeries()[0].SetLastDay("2021-07-24")
		f.SetPackSize(5)
		f.SetOn(false)
	})
	want(28_000, "[Zoo  2021-07-24 40]")
	if got := b.Get(90).GetEditions(); len(got.GetSeries()) != 12 || got.GetOn() || got.GetPackSize() != 5 || len(got.GetPlaces()) != 1 {
		t.Errorf("got %v, want new series and all other settings as saved", got)
	}
	b.Save(func(f *gatewayv1.Editions) { f.SetOn(true) })
}

func (e editionsEvent) testTwoOrganisers(t *testing.T) {
	boards := []eventtest.TradingBoard{e.board(t), eventtest.NewTradingBoard(t, e.Another().Organiser(t))}
	for round := range uint32(4) {
		requests := []*gatewayv1.SaveTradingRequest{
			boards[0].Edit(func(f *gatewayv1.Editions) { f.SetWaitingPacks(10 + round) }),
			boards[1].Edit(func(f *gatewayv1.Editions) { f.SetPacksPerDay(10 + round); f.GetSeries()[0].SetName(fmt.Sprint(round)) }),
		}
		var errs [2]error
		var running sync.WaitGroup
		for i, b := range boards {
			running.Go(func() { _, errs[i] = b.SaveTrading(t.Context(), requests[i]) })
		}
		running.Wait()
		winner := 0
		if errs[0] != nil {
			winner = 1
		}
		eventtest.NoError(t, errs[winner])
		eventtest.WantReason(t, "the slower save", errs[1-winner], "STALE")
		if got := boards[1-winner].Get(0).GetEditions(); !proto.Equal(got, requests[winner].GetEditions()) {
			t.Errorf("got %v, want only the change of organiser %d", got, winner)
		}
	}
}

// testInterrupted fills the log, so that a save stores its labels but not its rules.
func (e editionsEvent) testInterrupted(t *testing.T) {
	b := e.board(t)
	request := b.Edit(func(f *gatewayv1.Editions) {
		eventtest.AddPlaces(0, "Café")(f)
		f.SetSeries(append(f.GetSeries(), &gatewayv1.Series{}))
	})
	before := b.Get(0)
	js, err := jetstream.New(e.NATS())
	eventtest.NoError(t, err)
	stream, err := js.Stream(t.Context(), "PINFOLD_"+eventtest.Games+"_1")
	eventtest.NoError(t, err)
	limitLog := func(bytes int64) {
		config := stream.CachedInfo().Config
		config.MaxBytes = bytes
		_, err := js.UpdateStream(t.Context(), config)
		eventtest.NoError(t, err)
	}
	limitLog(int64(stream.CachedInfo().State.Bytes) + 300)
	_, err = b.SaveTrading(t.Context(), request)
	eventtest.WantReason(t, "a full log", err, "LOG_FULL")
	if got := b.Get(0); !proto.Equal(got.GetEditions(), before.GetEditions()) || got.GetVersion() == before.GetVersion() {
		t.Errorf("got %v, want the same editions with a new version of the labels", got)
	}
	limitLog(-1)
	saved, err := b.SaveTrading(t.Context(), request)
	eventtest.NoError(t, err)
	if f := saved.GetEditions(); len(f.GetPlaces()) != 2 || f.GetPlaces()[1].GetName() != "Café" || saved.GetSigns()[1].GetCode() == "" ||
		len(f.GetSeries()) != 2 || f.GetSeries()[1].GetEditions()[11].GetLimit() != 40 {
		t.Errorf("got %v, want the new place and series", saved)
	}
	if again, err := b.SaveTrading(t.Context(), request); err != nil || !proto.Equal(again, saved) {
		t.Errorf("a retry after a lost response: got %v, %v, want the same set-up", again, err)
	}
	b.Save(func(f *gatewayv1.Editions) { f.SetPackSize(2) })
	_, err = b.SaveTrading(t.Context(), request)
	eventtest.WantReason(t, "a retry after another save", err, "STALE")
}

func (e editionsEvent) testLimits(t *testing.T) {
	b, people := e.board(t), eventtest.People(1, 2)
	limit := func(n uint32) func(*gatewayv1.Editions) {
		return func(f *gatewayv1.Editions) {
			f.GetPlaces()[0].SetLimit(n)
			f.GetPlaces()[0].SetName(fmt.Sprint("Only ", n))
		}
	}
	sign := b.Save(limit(4)).GetSigns()[0] // it has no copy yet
	e.Enrol(t, people...)
	for _, p := range people {
		eventtest.AppOf(t, p).Trader().Visit(sign)
	}
	before := b.Get(0)
	for what, change := range map[string]func(*gatewayv1.Editions){
		"higher": limit(5), "open": limit(0), "below the copies": limit(1),
		"removed": func(f *gatewayv1.Editions) { f.SetPlaces(nil) },
		"moved to a series": func(f *gatewayv1.Editions) {
			f.SetSeries([]*gatewayv1.Series{gatewayv1.Series_builder{Editions: f.GetPlaces()}.Build()})
			f.SetPlaces(nil)
		},
	} {
		_, err := b.SaveTrading(t.Context(), b.Edit(change))
		eventtest.WantTradeRefused(t, what, err, fact.TradeHasCopies)
	}
	if got := b.Get(900); !proto.Equal(got, before) {
		t.Errorf("got %v, want %v", got, before)
	}
	b.Save(limit(2))
}

func (e editionsEvent) testLargest(t *testing.T) {
	b := e.board(t)
	places := b.Save(func(f *gatewayv1.Editions) {
		f.SetSeries(nil)
		f.GetPlaces()[1].SetId(1 << 31) // later places get higher ids
		for len(f.GetPlaces()) < rules.MaxEditions {
			f.SetPlaces(append(f.GetPlaces(), gatewayv1.Edition_builder{
				Name: "会場", Limit: rules.MaxCopies, FirstDay: "9999-12-30", LastDay: "9999-12-31",
			}.Build()))
		}
	}).GetEditions().GetPlaces()
	if len(places) != rules.MaxEditions {
		t.Errorf("got %d places", len(places))
	}
	_, err := b.SaveTrading(t.Context(), b.Edit(eventtest.AddPlaces(0, "One more")))
	if eventtest.WantField(t, err, "editions"); !strings.Contains(fmt.Sprint(err), "1001 editions") {
		t.Errorf("got %v, want the limit", err)
	}
}
