package organiser_test

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"pinfold/art/enamel"
	"pinfold/client"
	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/rules"
	"pinfold/internal/testkit/eventtest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/apitest"
	"pinfold/services/gateway/internal/core/profile"
	"pinfold/services/gateway/internal/gatewaytest"
	"pinfold/services/gateway/server"
)

// startExpecting starts an event with --trading, unless attendees is 0.
func startExpecting(t *testing.T, attendees uint32, options ...apitest.Option) scheduledEvent {
	t.Helper()
	return scheduledEvent{start(t, append(options, func(c *server.Config) { c.Trading = attendees })...), time.Now().UTC().Truncate(24 * time.Hour)}
}

func (e scheduledEvent) lastAdoption() (last fact.EditionsAdopted) {
	for _, entry := range gatewaytest.Entries(e.T, e.Log()) {
		if f, ok := entry.Fact.(fact.EditionsAdopted); ok {
			last = f
		}
	}
	return last
}

func (e scheduledEvent) trySave(request *gatewayv1.SaveTradingRequest) error {
	_, err := e.board().SaveTrading(e.T.Context(), request)
	return err
}

func (e scheduledEvent) openStarterPack() []fact.Copy {
	person := eventtest.People(1, 1)[0]
	e.Enrol(e.T, person)
	return eventtest.AppOf(e.T, person).Trader().Pack(1)
}

func firstSeries(f *gatewayv1.Editions) []*gatewayv1.Edition { return f.GetSeries()[0].GetEditions() }

func looksRare(e *gatewayv1.Edition) bool {
	design := profile.DesignFromProto(e.GetDesign())
	return design == design.Rare()
}

func TestPacedLimitsFollowGuests(t *testing.T) {
	t.Parallel()
	e := startExpecting(t, 30)
	e.another()
	b := e.board()
	awaitLimits := func(want string) {
		t.Helper()
		eventtest.Await(t, "the limits "+want, func() bool {
			rare := firstSeries(b.Get(0).GetEditions())[9:]
			return fmt.Sprint(rare[0].GetLimit(), rare[1].GetLimit(), rare[2].GetLimit()) == want
		})
	}
	e.openStarterPack()
	openForm := b.EditPaced(0, func(f *gatewayv1.Editions) { firstSeries(f)[9].SetLimit(7) })
	var rows strings.Builder
	for n := range 300 {
		fmt.Fprintf(&rows, "%[1]d,%[1]d,Guest %[1]d,guest%[1]d@example.org,Attending\n", n+1)
	}
	e.ImportList("*", eventtest.GuestHeader+rows.String(), eventtest.Into("Attendees", false))
	awaitLimits("30 30 30")
	if got := b.Get(0); got.GetAttendees() != 30 || got.GetGuests() != 300 || got.GetLimitsFixed() || got.GetPacedAttendees() != 300 {
		t.Errorf("got %v, want 30 expected and pacing for 300 guests", got)
	}
	e.Must(e.trySave(openForm))
	awaitLimits("7 30 30")
	_, err := e.Host.UndoImport(t.Context(), undoOf(e.latestImport(), false))
	e.Must(err)
	awaitLimits("7 3 3")
	e.Must(e.trySave(openForm)) // a late retry
	awaitLimits("7 3 3")
	b.SavePaced(70)
	b.SavePaced(70)
	sign := b.SavePaced(90, eventtest.AddPlaces(5, "Booth")).GetSigns()[0]
	awaitLimits("7 9 9")

	visitor := eventtest.People(2, 2)[0]
	e.Enrol(t, visitor)
	eventtest.AppOf(t, visitor).Trader().Visit(sign)
	if !b.SavePaced(500).GetLimitsFixed() {
		t.Error("a limited copy does not fix the limits")
	}
	awaitLimits("7 9 9")
}

func TestPacedTrialBlocksNothing(t *testing.T) {
	t.Parallel()
	e := startExpecting(t, 0)
	b := e.board()
	want := func(series int, perDay uint32, first int) *gatewayv1.Editions {
		t.Helper()
		got, pacing := b.Get(0).GetEditions(), e.lastAdoption().Editions.Pacing
		if len(got.GetSeries()) != series || got.GetPacksPerDay() != perDay || pacing.First.String() != e.day(first) {
			t.Fatalf("got %v with %v, want %d series and %d packs from day %d", got, pacing, series, perDay, first)
		}
		return got
	}
	e.send(e.dates(5, 5))
	b.SavePaced(100, func(f *gatewayv1.Editions) { f.Reset(); f.SetOn(true) })
	want(1, 6, 5)
	trial := e.openStarterPack()
	e.send(e.dates(6, 13))
	want(2, 3, 6)
	b.SavePaced(0, func(f *gatewayv1.Editions) { f.GetSeries()[0].SetLastDay(e.day(7)) })
	e.send(e.dates(8, 15))
	keep := e.dates(9, 16)
	keep.SetKeepSchedule(true)
	e.send(keep)
	if got := want(2, 3, 9).GetSeries()[0].GetLastDay(); got != e.day(9) {
		t.Errorf("got the last day %s, want it moved once, to %s", got, e.day(9))
	}
	for _, pin := range b.SavePaced(0, func(f *gatewayv1.Editions) { f.SetSeries(f.GetSeries()[1:]) }).GetEditions().GetSeries()[1].GetEditions() {
		if pin.GetWeight() != 0 || pin.GetIssued() == 0 || profile.DesignFromProto(pin.GetDesign()) != enamel.ForPacedEdition(pin.GetId()) {
			t.Errorf("got %v, want only the pins of %v, withdrawn", pin, trial)
		}
	}
}

func TestPacedOptInAndOut(t *testing.T) {
	t.Parallel()
	e := startExpecting(t, 0)
	b := e.board()
	before := b.Save(eventtest.AddPlaces(5, "Visited", "New"))
	if got := before.GetEditions(); got.HasPaced() || got.GetPlaces()[0].HasCertified() {
		t.Errorf("got %v, want no field that an older gateway rejects", got)
	}
	eventtest.MustSaveBranding(t, e.Host, eventtest.BrandingRequest{Item: "edition/101"}, eventtest.NoisePNG(t, 64))
	weighted := b.EditPaced(400)
	weighted.SetDraw(gatewayv1.Draw_DRAW_WEIGHTED)
	e.Must(e.trySave(weighted))
	if got := e.lastAdoption(); got.After != 0 || got.Editions.Pacing.On() || got.Editions.List[0].Appearance.Recorded() {
		t.Fatalf("got %v, want one adoption without new fields", got)
	}
	visitor := eventtest.People(1, 1)[0]
	e.Enrol(t, visitor)
	eventtest.AppOf(t, visitor).Trader().Visit(before.GetSigns()[0])

	eventtest.WantField(t, e.trySave(b.EditPaced(0)), "attendees")
	got := b.SavePaced(400, func(f *gatewayv1.Editions) { f.GetPlaces()[0].ClearDesign() }).GetEditions()
	if !proto.Equal(got.GetPlaces()[0].GetDesign(), before.GetEditions().GetPlaces()[0].GetDesign()) ||
		!looksRare(got.GetPlaces()[1]) || !looksRare(firstSeries(got)[9]) {
		t.Errorf("got %v, want rare designs only for limited pins without copies", got)
	}
	if !b.Save(eventtest.AddPlaces(0, "Gate")).GetEditions().GetPaced() {
		t.Error("a request without new weights ends the pacing")
	}
	got = b.Save(func(f *gatewayv1.Editions) { firstSeries(f)[9].SetWeight(500) }).GetEditions()
	if got.GetPaced() || !firstSeries(got)[9].GetCertified() {
		t.Errorf("got %v, want weighted draws with hashes", got)
	}
}

func TestPacedDesigns(t *testing.T) {
	t.Parallel()
	e := startExpecting(t, 100)
	b := e.board()
	for field, change := range map[string]func(*gatewayv1.Editions){
		"common": func(f *gatewayv1.Editions) { f.GetSeries()[0].SetEditions(firstSeries(f)[9:]) },
		"twin":   func(f *gatewayv1.Editions) { firstSeries(f)[10].SetDesign(firstSeries(f)[9].GetDesign()) },
	} {
		eventtest.WantField(t, e.trySave(b.EditPaced(0, change)), field)
	}
	pins := firstSeries(b.SavePaced(0, func(f *gatewayv1.Editions) {
		firstSeries(f)[9].SetLimit(0)
		f.SetSeries(f.GetSeries()[:1])
		f.GetSeries()[0].SetEditions(append(firstSeries(f), gatewayv1.Edition_builder{Weight: 1}.Build()))
		eventtest.AddPlaces(1, slices.Repeat([]string{"Booth"}, rules.MaxEditions-13)...)(f)
	}).GetEditions())
	if looksRare(pins[9]) || pins[12].GetDesign().GetShape() != pins[0].GetDesign().GetShape() {
		t.Errorf("got %v, want a common tenth pin, and a new pin in the series' shape", pins)
	}
}

// hookedRewards runs a function once, after the next check of a command.
type hookedRewards struct {
	grpc.ClientConnInterface
	hook atomic.Pointer[func() error]
	down atomic.Bool // fails every call
}

func (r *hookedRewards) install(c *server.Config) {
	c.Within = maps.Clone(c.Within)
	r.ClientConnInterface, c.Within["rewards"] = c.Within["rewards"], r
}

func (r *hookedRewards) afterCheck(hook func() error) { r.hook.Store(&hook) }

func (r *hookedRewards) Invoke(ctx context.Context, method string, request, reply any, options ...grpc.CallOption) error {
	if r.down.Load() {
		return status.Error(codes.Internal, "injected outage")
	}
	err := r.ClientConnInterface.Invoke(ctx, method, request, reply, options...)
	if strings.HasSuffix(method, "/GetOutcome") {
		if hook := r.hook.Swap(nil); hook != nil {
			return (*hook)()
		}
	}
	return err
}

func TestPacedPictures(t *testing.T) {
	t.Parallel()
	rewards := &hookedRewards{}
	e := startExpecting(t, 100, rewards.install)
	b, picture := e.board(), eventtest.NoisePNG(t, 64)
	stored := eventtest.MustSaveBranding(t, e.Host, eventtest.BrandingRequest{Item: "edition/110", DryRun: true}, picture).GetImage()
	upload := func(item string, version uint64) error {
		_, err := eventtest.SaveBranding(t, e.Host, eventtest.BrandingRequest{Item: item, Version: version}, picture)
		return err
	}
	recorded := func(name string, picture []byte) bool {
		var want fact.Appearance
		want.Name, want.Art = enamel.HashEdition(name, enamel.ForPacedEdition(110), picture)
		last := e.lastAdoption()
		return last.Editions.List[9].Appearance == want && last.Operator == "organiser"
	}
	fail := func() error { return status.Error(codes.Internal, "injected fault") }

	t.Log("An upload overtakes a save")
	rewards.afterCheck(func() error { return upload("edition/110", 0) })
	saved := b.SavePaced(0, eventtest.RareLimits(4), func(f *gatewayv1.Editions) {
		pins := firstSeries(f)
		pins[9].SetName("Tram")
		pins[10].SetDesign(proto.CloneOf(pins[9].GetDesign()))
		pins[10].GetDesign().SetMotif("fox")
	})
	if !recorded("Tram", stored) || firstSeries(saved.GetEditions())[9].GetLimit() != 4 {
		t.Fatalf("got %v, want both changes", e.lastAdoption())
	}
	eventtest.WantField(t, upload("edition/111", 0), "twin")

	t.Log("A save stores only its labels, and an upload completes it")
	rewards.afterCheck(func() error { rewards.afterCheck(fail); return nil })
	_ = e.trySave(b.EditPaced(0, eventtest.RareLimits(5))) // the fault may hit the background job instead
	e.Must(upload("edition/101", 0))
	if got := firstSeries(b.Get(0).GetEditions())[9].GetLimit(); got != 5 {
		t.Errorf("got the limit %d, want 5", got)
	}

	t.Log("A removal does not reach the log at first")
	rewards.afterCheck(fail)
	eventtest.MustSaveBranding(t, e.Host, eventtest.BrandingRequest{Item: "edition/110", Version: 1, Change: gatewayv1.BrandingChange_BRANDING_CHANGE_RESET}, nil)
	eventtest.Await(t, "the hash without the picture", func() bool { return recorded("Tram", nil) })

	t.Log("The finish ends all changes")
	e.SetClosing(t, client.Now().Add(-30*24*time.Hour), time.Hour)
	_, _, err := e.OperatorWith(t, "direct").Finish(t.Context())
	e.Must(err)
	eventtest.WantReason(t, "a limit", e.trySave(b.Edit(eventtest.RareLimits(2))), "CLOSED")
	eventtest.WantReason(t, "a picture", upload("edition/110", 2), "CLOSED")
	if !b.Get(0).GetFinished() {
		t.Error("the set-up is not reported as finished")
	}
}

func TestTwinsByNameAndPicture(t *testing.T) {
	t.Parallel()
	e := startExpecting(t, 100)
	b, picture := e.board(), eventtest.NoisePNG(t, 64)
	places := b.SavePaced(0, eventtest.AddPlaces(5, "Tram", "Bus", "tram"), eventtest.AddPlaces(0, "Tram")).GetEditions().GetPlaces()
	upload := func(place int) error {
		_, err := eventtest.SaveBranding(t, e.Host, eventtest.BrandingRequest{Item: fmt.Sprint("edition/", places[place].GetId())}, picture)
		return err
	}
	e.Must(upload(0))
	e.Must(upload(1))
	eventtest.WantField(t, upload(2), "twin")
	e.Must(upload(3))
	eventtest.WantField(t, e.trySave(b.EditPaced(0, func(f *gatewayv1.Editions) { f.GetPlaces()[1].SetName("Tram") })), "twin")
}

func TestRepeatedThemeIsNoTwin(t *testing.T) {
	t.Parallel()
	e := startExpecting(t, 0)
	e.board().Save(func(*gatewayv1.Editions) {})
	request := e.board().Edit(func(f *gatewayv1.Editions) {
		f.SetSeries(append(f.GetSeries(), gatewayv1.Series_builder{Number: 13}.Build()))
	})
	request.SetDraw(gatewayv1.Draw_DRAW_WEIGHTED)
	e.Must(e.trySave(request))
}

func TestUnhashedPicturesNeedNoRewards(t *testing.T) {
	t.Parallel()
	rewards := &hookedRewards{}
	e := startExpecting(t, 0, rewards.install)
	e.board().Save(func(*gatewayv1.Editions) {})
	rewards.down.Store(true)
	for _, item := range []string{"edition/101", "edition/110"} {
		eventtest.MustSaveBranding(t, e.Host, eventtest.BrandingRequest{Item: item}, eventtest.NoisePNG(t, 64))
	}
}

func TestPacedHoursNameOperator(t *testing.T) {
	t.Parallel()
	e := startExpecting(t, 100)
	e.send(e.dates(5, 6))
	overnight := editRules(e.Gateway).edited(func(f *rulesForm) {
		f.SetOpeningTime("20:00")
		f.SetClosingTime("02:00")
	})
	e.send(overnight)
	if got := e.lastAdoption(); got.Editions.Pacing.Last.String() != e.day(5) || got.Operator != "organiser" {
		t.Errorf("got %v by %q, want one day, by the organiser", got.Editions.Pacing, got.Operator)
	}
}

func TestPacedSizeFollowsReleasedClient(t *testing.T) {
	t.Parallel()
	e := startExpecting(t, 30)
	for _, attendees := range []uint32{300, 100} {
		setup := e.board().Get(attendees)
		e.Must(e.trySave(gatewayv1.SaveTradingRequest_builder{Version: setup.GetVersion(), Editions: setup.GetEditions()}.Build()))
		if got := e.lastAdoption().Editions; got.Pacing.Attendees != attendees || got.List[9].Limit != attendees/10 {
			t.Errorf("got %v and the limit %d, want both for %d attendees", got.Pacing, got.List[9].Limit, attendees)
		}
	}
}

func TestPacedTypedDefaultStays(t *testing.T) {
	t.Parallel()
	b := startExpecting(t, 200).board()
	b.SavePaced(0, func(f *gatewayv1.Editions) { firstSeries(f)[9].SetTypedLimit(true) })
	b.SavePaced(0)
	if rare := firstSeries(b.SavePaced(300).GetEditions())[9:]; rare[0].GetLimit() != 20 || rare[1].GetLimit() != 30 {
		t.Errorf("got %v, want the limits 20 and 30", rare)
	}
}
