package organiser_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc/codes"

	"pinfold/client"
	"pinfold/internal/domain/rules"
	"pinfold/internal/testkit/eventtest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	rewardsv1 "pinfold/proto/pinfold/rewards/v1"
	"pinfold/services/gateway/internal/apitest"
	"pinfold/services/gateway/server"
)

type rulesForm = gatewayv1.RulesForm

// rulesEditor is an organiser on the page "Dates and awards".
type rulesEditor struct {
	gatewayv1.RulesServiceClient
	t        *testing.T
	operator *client.Operator
}

func editRules(g *apitest.Gateway) rulesEditor {
	o := g.FullOrganiser(g.T)
	return rulesEditor{gatewayv1.NewRulesServiceClient(o), g.T, o}
}

// edited returns a request with the current form after an edit.
func (e rulesEditor) edited(edit func(*rulesForm)) *gatewayv1.ChangeRulesRequest {
	e.t.Helper()
	now, err := e.GetRulesForm(e.t.Context(), &gatewayv1.GetRulesFormRequest{})
	if err != nil {
		e.t.Fatal(err)
	}
	edit(now.GetForm())
	return gatewayv1.ChangeRulesRequest_builder{Form: now.GetForm(), Version: now.GetVersion()}.Build()
}

func (e rulesEditor) form() *rulesForm { return e.edited(func(*rulesForm) {}).GetForm() }

func (e rulesEditor) adoptedAt() uint64 {
	e.t.Helper()
	now, err := e.operator.Rules(e.t.Context())
	if err != nil {
		e.t.Fatal(err)
	}
	return now.GetSeq()
}

// change reviews and applies an edit, and checks that both report these problems or consequences. It returns the rules' sequence.
func (e rulesEditor) change(want string, edit func(*rulesForm)) uint64 {
	e.t.Helper()
	request, before := e.edited(edit), e.adoptedAt()
	for _, dryRun := range []bool{true, false} {
		request.SetDryRun(dryRun)
		r, err := e.ChangeRules(e.t.Context(), request)
		var told []string
		for _, p := range r.GetProblems() {
			told = append(told, p.GetField()+":"+p.GetCode())
		}
		for _, c := range r.GetConsequences() {
			told = append(told, strings.TrimSuffix(strings.Join(strings.Fields(fmt.Sprintln(c.GetCode(), c.GetMedal(), c.GetCount())), " "), " 0"))
		}
		if got := strings.Join(told, ", "); err != nil || got != want {
			e.t.Fatalf("dry run %v: got %q and %v, want %q", dryRun, got, err, want)
		}
		if (dryRun || len(r.GetProblems()) > 0) && e.adoptedAt() != before {
			e.t.Fatal("a dry run or a form with problems changed the rules")
		}
	}
	return e.adoptedAt()
}

func dayIn(days int) string { return time.Now().AddDate(0, 0, days).Format(time.DateOnly) }

func setMedals(f *rulesForm, bronze, silver, gold string) {
	f.SetBronze(bronze)
	f.SetSilver(silver)
	f.SetGold(gold)
}

// TestRulesFormAwards checks that awards then follow what the review said.
func TestRulesFormAwards(t *testing.T) {
	t.Parallel()
	w := apitest.Start(t)
	e, people := editRules(w), eventtest.People(1, 6)
	drawn, err := e.ListDrawnCollectibles(t.Context(), &gatewayv1.ListDrawnCollectiblesRequest{})
	if err != nil || len(drawn.GetCollectibles()) != 12+33 {
		t.Fatalf("got %v, %v", drawn, err)
	}
	e.change("", func(f *rulesForm) { // nobody has joined yet
		f.SetCollectibles(drawn.GetCollectibles()[:4])
		f.SetStarterCollectibles("1")
		f.SetFriendsPerCollectible("10")
	})
	w.Enrol(t, people...)
	ana := people[0]
	has := func(seq uint64, medals int, collectibles string) {
		t.Helper()
		awards, err := w.API.GetAwards(t.Context(), rewardsv1.GetAwardsRequest_builder{Wearer: ana.Wearer.String(), MinSeq: seq}.Build())
		var ids []string
		for _, b := range awards.GetBackgrounds() {
			ids = append(ids, b.GetBackground())
		}
		if got := strings.Join(ids, " "); err != nil || len(awards.GetMedals()) != medals || got != collectibles {
			t.Fatalf("got %d medals, %q and %v, want %d and %q", len(awards.GetMedals()), got, err, medals, collectibles)
		}
	}
	meets := func(i, medals int, collectibles string) {
		t.Helper()
		seq := w.Befriend(t, ana, people[i])
		eventtest.Await(t, "the friend", func() bool {
			awards, _ := w.API.GetAwards(t.Context(), rewardsv1.GetAwardsRequest_builder{Wearer: ana.Wearer.String()}.Build())
			return int(awards.GetFriends()) == i
		})
		has(seq, medals, collectibles)
	}
	meets(1, 0, "spark")
	meets(2, 0, "spark")

	has(e.change("medal_lowered bronze 3, medal_lowered silver 1", func(f *rulesForm) { setMedals(f, "1", "2", "9") }), 0, "spark")
	meets(3, 2, "spark")
	has(e.change("medal_raised bronze 2, medal_raised silver 1", func(f *rulesForm) { setMedals(f, "7", "8", "9") }), 2, "spark")

	has(e.change("translation_kept, collectibles_sooner, collectibles_reordered", func(f *rulesForm) {
		c := f.GetCollectibles()
		c[0].SetName("Acme")
		f.SetCollectibles([]*gatewayv1.RulesCollectible{gatewayv1.RulesCollectible_builder{Name: "Café Olé"}.Build(), c[2], c[1], c[0], c[3]})
		f.SetFriendsPerCollectible("2")
	}), 2, "spark")
	meets(4, 2, "spark cafe-ole wave")
	has(e.change("collectibles_later", func(f *rulesForm) { f.SetFriendsPerCollectible("50") }), 2, "spark cafe-ole wave")

	e.change("collectibles_sooner, collectibles_removed 6", func(f *rulesForm) {
		f.SetCollectibles(slices.Delete(f.GetCollectibles(), 3, 4))
		f.SetFriendsPerCollectible("1")
	})
	meets(5, 2, "spark cafe-ole wave leaf")                                         // the removed one takes the place of the compass
	e.change("", func(f *rulesForm) { f.SetCollectibles(f.GetCollectibles()[:3]) }) // nobody has the compass
}

// TestRulesFormDates checks that joining and tapping then follow what the review said.
func TestRulesFormDates(t *testing.T) {
	t.Parallel()
	w := apitest.Start(t)
	e, people := editRules(w), eventtest.People(1, 2)
	w.Enrol(t, people...)
	var invitations gatewayv1.CreateInvitationsRequest_builder
	links := []string{client.NewCode(), client.NewCode(), client.NewCode()}
	for _, code := range links {
		invitations.Invitations = append(invitations.Invitations, gatewayv1.NewInvitation_builder{Identity: code, Code: code}.Build())
	}
	_, err := gatewayv1.NewInvitationServiceClient(e.operator).CreateInvitations(t.Context(), invitations.Build())
	w.Must(err)
	taps := func(want gatewayv1.Reason) {
		t.Helper()
		half, _ := eventtest.TapPins(t, people[0], people[1])
		r, err := w.Deliver(t.Context(), people[0].Pin, half)
		if err != nil || r.GetAnswers()[0].GetReason() != want {
			t.Fatalf("got %v, %v, want %v", r, err, want)
		}
	}
	const accepted, closed = gatewayv1.Reason_REASON_UNSPECIFIED, gatewayv1.Reason_REASON_CLOSED

	e.change("pauses, opens_later", func(f *rulesForm) { f.SetFirstDay(dayIn(3)) })
	taps(closed)
	w.RedeemOnNewPhone(links[0])
	firstDay := dayIn(-9)
	e.change("first_day_moves, opens_now", func(f *rulesForm) { f.SetFirstDay(firstDay) })
	taps(accepted)

	e.change("", func(f *rulesForm) { f.SetLastDay(dayIn(5)) })
	e.change("closes_sooner", func(f *rulesForm) { f.SetLastDay(dayIn(2)) })
	e.change("closes_now 2", func(f *rulesForm) { f.SetLastDay(dayIn(-3)) }) // the default grace period is a week
	w.Refuses("an invitation", client.NewPin(), links[1], closed)
	taps(accepted)
	e.change("uploads_end, results_stay", func(f *rulesForm) { f.SetGraceHours("1"); f.SetGold("999") })
	taps(closed)
	e.change("uploads_resume", func(f *rulesForm) { f.SetGraceHours("200") })
	taps(accepted)
	e.change("reopens 2, never_closes", func(f *rulesForm) { f.SetLastDay("") })
	w.RedeemOnNewPhone(links[1])

	e.change("zone_moves, qr_off, renamed", func(f *rulesForm) { f.SetTimeZone("lisbon"); f.SetQrTaps(false); f.SetName("Harbour Days") })
	games, err := w.API.GetGames(t.Context(), &gatewayv1.GetGamesRequest{})
	if err != nil || games.GetQrTaps() || games.GetName() != "Harbour Days" || e.form().GetFirstDay() != firstDay {
		t.Errorf("got %v and %v, with the form %v", games, err, e.form())
	}
	_, err = w.Deliver(t.Context(), people[0].Pin, people[0].Pin.Count(eventtest.SlotOfToday(), []uint16{100}))
	w.Must(err)
	e.change("timeZone:zone_locked", func(f *rulesForm) { f.SetTimeZone("Europe/Paris") })

	e.change("closes_now 1, uploads_end", func(f *rulesForm) { f.SetLastDay(dayIn(-3)); f.SetGraceHours("0") })
	_, err = gatewayv1.NewOperatorServiceClient(e.operator).FinishGames(t.Context(), &gatewayv1.FinishGamesRequest{})
	w.Must(err)
	e.change("lastDay:finished", func(f *rulesForm) { f.SetLastDay(dayIn(3)) })

	_, err = gatewayv1.NewRulesServiceClient(w.Organiser(t)).ChangeRules(t.Context(), e.edited(func(f *rulesForm) { f.SetGold("998") }))
	eventtest.WantRefused(t, "without the role direct", err, codes.PermissionDenied, "NOT_ALLOWED")
}

// TestRulesFormOnTwoGateways has two organisers edit through different gateways, which were started with the same rules file.
func TestRulesFormOnTwoGateways(t *testing.T) {
	t.Parallel()
	file, err := rules.Parse([]byte(strings.Replace(string(rules.Default()), "Asia/Tokyo", "Europe/Berlin", 1)))
	eventtest.NoError(t, err)
	g := apitest.Start(t, func(c *server.Config) { c.Rules, c.ZoneName = &file, "Europe/Berlin" })
	ana, ben := editRules(g), editRules(g.Another())
	if zone := ben.form().GetTimeZone(); zone != "Europe/Berlin" {
		t.Errorf("got %s, want the zone of the rules file", zone)
	}
	first := ana.adoptedAt()
	if ana.change("", func(*rulesForm) {}) != first {
		t.Error("an unchanged form was written")
	}

	for _, edit := range []func(*rulesForm){
		func(f *rulesForm) { f.SetTimeZone("Europe/Rome") }, // only the name changes
		func(f *rulesForm) { f.SetGold("200") },
	} {
		outdated, request := ana.edited(func(f *rulesForm) { f.SetStepGoal("5") }), ana.edited(edit)
		for _, organiser := range []rulesEditor{ana, ben} { // the second call is a retry
			if _, err := organiser.ChangeRules(t.Context(), request); err != nil {
				t.Fatal(err)
			}
		}
		_, err := ben.ChangeRules(t.Context(), outdated)
		eventtest.WantRefused(t, "an outdated form", err, codes.FailedPrecondition, "STALE")
	}
	for _, e := range []rulesEditor{ben, editRules(g.Another())} {
		if f := e.form(); f.GetTimeZone() != "Europe/Rome" || f.GetGold() != "200" {
			t.Errorf("got %v", f)
		}
	}
}
