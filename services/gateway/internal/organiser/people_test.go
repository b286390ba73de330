package organiser_test

import (
	"cmp"
	"slices"
	"strings"
	"testing"
	"time"

	"pinfold/client"
	"pinfold/internal/security/access"
	"pinfold/internal/testkit/eventtest"
	cardv1 "pinfold/proto/pinfold/card/v1"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// wantPeople waits for the rows that the board lists, in any order: each one's name, or else its origin.
func (e *event) wantPeople(query string, want ...string) {
	e.T.Helper()
	slices.Sort(want)
	var got []string
	defer func() {
		if !slices.Equal(got, want) {
			e.T.Errorf("%q: got %q, want %q", query, got, want)
		}
	}()
	eventtest.Await(e.T, "the people", func() bool {
		got = nil
		for token, first := "", true; first || token != ""; first = false {
			page, err := e.Host.GuestPage(e.T.Context(), gatewayv1.ListGuestsRequest_builder{
				Selection: gatewayv1.GuestSelection_builder{Query: query}.Build(), Everyone: true, PageSize: 2, PageToken: token,
			}.Build())
			e.Must(err)
			for _, g := range page.GetGuests() {
				got = append(got, cmp.Or(g.GetAttendee().GetName(), g.GetPublicName(), strings.TrimPrefix(g.GetOrigin().String(), "GUEST_ORIGIN_")))
			}
			token = page.GetNextPageToken()
		}
		slices.Sort(got)
		return slices.Equal(got, want)
	})
}

func (e *event) printed(b gatewayv1.PrintGuestsRequest_builder) (string, *gatewayv1.PrintGuestsResponse) {
	e.T.Helper()
	var content strings.Builder
	summary, err := e.Host.PrintGuests(e.T.Context(), b.Build(), func(_ string, data []byte) error {
		_, err := content.Write(data)
		return err
	})
	e.Must(err)
	return content.String(), summary
}

func TestOneListOfPeople(t *testing.T) {
	t.Parallel()
	e := start(t)
	other, ctx := e.another(), t.Context()
	e.ImportList("*", eventtest.GuestHeader+eventtest.AnaRow+eventtest.BenRow, eventtest.Into("Attendees", false))
	e.RedeemInApp(e.Guest("ana").GetLink()).Publish("Annie")
	_, anonymous := e.Invite("anonymous", "")
	e.RedeemInApp(anonymous)
	e.ImportList("*", "", gatewayv1.ImportOptions_builder{List: "Door", Count: 1}.Build())
	e.RedeemInApp(e.Guests(gatewayv1.GuestSelection_builder{List: "Door"})[0].GetLink()).Publish("Dai Sato")
	poster := eventtest.NewPoster(t, e.Apps, e.GRPC)
	code := poster.Set(eventtest.OpenPoster, 5)
	winner, shy := e.RedeemInApp(code), e.RedeemInApp(code)
	winner.Publish("Wanda Winner")
	shy.Rename("Only For Friends")
	e.RedeemOnNewPhone(e.DeviceCode(e.RedeemOnNewPhone(e.JoinCode())))
	e.Enrol(t, eventtest.NewPerson(0))
	wantWinner := func(name string) {
		t.Helper()
		for _, at := range []*event{e, other} {
			at.wantPeople("", "Ana Díaz", "Ben Okri", "anonymous", "Dai Sato", name, "POSTER", "CODE", "HARDWARE_PIN")
		}
	}
	wantTotals := func() {
		t.Helper()
		joined := gatewayv1.GuestSelection_builder{States: []gatewayv1.GuestState{gatewayv1.GuestState_GUEST_STATE_JOINED}}.Build()
		list, summary := e.printed(gatewayv1.PrintGuestsRequest_builder{Kind: gatewayv1.PrintKind_PRINT_KIND_LIST, Selection: joined, Everyone: true})
		overview, err := gatewayv1.NewOverviewServiceClient(e.Host).GetOverview(ctx, &gatewayv1.GetOverviewRequest{})
		e.Must(err)
		var reported uint64
		for m, err := range e.OperatorWith(t, "audit").Report(ctx, &gatewayv1.BuildReportRequest{}) {
			e.Must(err)
			reported = max(reported, m.GetTotals().GetJoined())
		}
		if summary.GetPrinted() != 7 || strings.Count(list, ",joined") != 7 || overview.GetJoined() != 7 || reported != 7 {
			t.Errorf("want 7 who have joined: the overview has %d, the report %d, and the export is\n%s", overview.GetJoined(), reported, list)
		}
	}
	wantWinner("Wanda Winner")
	wantTotals()
	e.wantPeople("winner wanda", "Wanda Winner")
	e.wantPeople("friends")
	if list, _ := e.printed(gatewayv1.PrintGuestsRequest_builder{Kind: gatewayv1.PrintKind_PRINT_KIND_LIST, Everyone: true}); !strings.Contains(list, "Wanda Winner,,,,,,joined by poster,no address") {
		t.Errorf("the export lacks the winner:\n%s", list)
	}
	badges, summary := e.printed(gatewayv1.PrintGuestsRequest_builder{Kind: gatewayv1.PrintKind_PRINT_KIND_BADGES, Everyone: true})
	if strings.Contains(badges, "Wanda") || strings.Contains(badges, "Sato") || summary.GetPrinted() != 3 || summary.GetLeftOut() != 5 || summary.GetUninvited() != 4 {
		t.Errorf("got %v, want badges only with the names of invitations", summary)
	}

	t.Log("A caller that does not ask for everyone gets only invitations")
	_, summary = e.printed(gatewayv1.PrintGuestsRequest_builder{Kind: gatewayv1.PrintKind_PRINT_KIND_LIST})
	if all := e.Guests(gatewayv1.GuestSelection_builder{}); len(all) != 4 || all[0].GetPublicName() != "" || summary.GetPrinted() != 4 {
		t.Errorf("got %v and %v", all, summary)
	}

	t.Log("The name follows consent, moderation and erasure")
	for _, withdraw := range []func(*cardv1.Card){
		func(c *cardv1.Card) { c.SetUnlisted(true) },
		func(c *cardv1.Card) { c.SetGhost(true) },
		func(c *cardv1.Card) { c.GetName().SetAudience(cardv1.Audience_AUDIENCE_FRIENDS) },
	} {
		winner.EditCard(withdraw)
		wantWinner("POSTER")
		winner.EditCard(func(c *cardv1.Card) { c.SetUnlisted(false); c.SetGhost(false) })
		winner.Publish("Wanda W.")
		wantWinner("Wanda W.")
	}
	staff := e.OperatorWith(t, "support", "direct")
	_, err := staff.Restrict(ctx, winner.Wearer(), gatewayv1.Restriction_RESTRICTION_HIDDEN)
	e.Must(err)
	wantWinner("POSTER")
	e.wantPeople("wanda")
	_, err = staff.Restrict(ctx, winner.Wearer(), gatewayv1.Restriction_RESTRICTION_NONE)
	e.Must(err)
	wantWinner("Wanda W.")
	_, err = staff.Erase(ctx, winner.Wearer())
	e.Must(err)
	wantWinner("ERASED")
	_, err = gatewayv1.NewInvitationServiceClient(staff).RevokeInvitation(ctx, gatewayv1.RevokeInvitationRequest_builder{Id: e.Guest("ana").GetId()}.Build())
	e.Must(err)
	e.wantPeople("", "Annie", "Ben Okri", "anonymous", "Dai Sato", "ERASED", "POSTER", "CODE", "HARDWARE_PIN")
	wantTotals()

	e.SetClosing(t, client.Now().Add(-31*24*time.Hour), time.Hour)
	_, _, err = staff.Finish(ctx)
	e.Must(err)
	e.wantPeople("")
}

func TestHandedOutLinkIsNoProblem(t *testing.T) {
	t.Parallel()
	e := start(t)
	e.ImportList("*", eventtest.GuestHeader+eventtest.AnaRow, eventtest.Into("Attendees", false))
	e.Invite("Old Import", "")
	token := e.SignOperator(t, access.Operator{Name: "desk-9"}, "register", "support")
	desk := gatewayv1.NewInvitationServiceClient(e.Operator(func() (string, error) { return token, nil }))
	walkIn := gatewayv1.NewInvitation_builder{Identity: "walk-in 1", Code: client.NewCode(), Attendee: gatewayv1.Attendee_builder{Name: "Wanda"}.Build()}.Build()
	_, err := desk.CreateInvitations(t.Context(), gatewayv1.CreateInvitationsRequest_builder{Invitations: []*gatewayv1.NewInvitation{walkIn}}.Build())
	e.Must(err)
	_, err = desk.ReissueInvitation(t.Context(), gatewayv1.ReissueInvitationRequest_builder{Id: e.Guest("ana").GetId()}.Build())
	e.Must(err)
	e.WantStates("Ana no_link, Old no_link, Wanda no_link")
	if got := e.Guests(gatewayv1.GuestSelection_builder{Problems: true}); len(got) != 1 || got[0].GetHandedOut() || !e.Guest("wanda").GetHandedOut() {
		t.Errorf("got the problems %v, want only the old import", got)
	}
	e.WantOverview(t, "OPEN invited=3 mailed=0 joined=0 met=0: links_missing=1 no_backup")

	t.Log("Revoking the desk voids the links that it handed out")
	e.Deny(access.Denial{Name: "desk-9", Until: time.Now().Add(time.Minute)})
	eventtest.Await(t, "three problems", func() bool { return len(e.Guests(gatewayv1.GuestSelection_builder{Problems: true})) == 3 })
}

func TestCorrectName(t *testing.T) {
	t.Parallel()
	e := start(t)
	const file = "Name,Email\nAna Sliva,ana@example.org\nJan van der Borg,jan@example.org\nAl Zimmer,al@example.org\n"
	e.ImportList("*", file, eventtest.Into("Attendees", false))
	badges := gatewayv1.PrintGuestsRequest_builder{Kind: gatewayv1.PrintKind_PRINT_KIND_BADGES, BySurname: true}
	e.printed(badges)
	ana, jan, desk := e.Guest("sliva"), e.Guest("jan"), e.OperatorWith(t, "support")
	app := e.RedeemInApp(ana.GetLink())
	app.Publish("Annie")
	correct := func(id, was, name string) error {
		_, err := gatewayv1.NewOrganiserServiceClient(desk).CorrectName(t.Context(), gatewayv1.CorrectNameRequest_builder{Id: id, Was: was, Name: name}.Build())
		return err
	}
	for range 2 {
		e.Must(correct(ana.GetId(), "Ana Sliva", " Ana  Silv "))
		e.Must(correct(jan.GetId(), "Jan van der Borg", "Jan van der Berg"))
	}
	e.Must(correct(ana.GetId(), "Ana Silv", "Ana Silva"))
	eventtest.WantReason(t, "a second desk", correct(ana.GetId(), "Ana Sliva", "Ana Other"), "STALE")
	eventtest.WantField(t, correct(ana.GetId(), "Ana Silva", " "), "name")
	eventtest.WantField(t, correct(ana.GetId(), "Ana Silva", strings.Repeat("x", 257)), "name")
	eventtest.WantField(t, correct(strings.Repeat("ab", 16), "", "Nobody"), "id")

	e.ImportList("", file, eventtest.Into("Attendees", true))
	e.ImportList("", strings.Replace(file, "Sliva", "Silva", 1), eventtest.Into("Attendees", true))
	if g := e.Guest("silva"); g.GetBadge() != ana.GetBadge() || g.GetWearer() != app.ID() || g.GetAttendee().GetEmail() != "ana@example.org" {
		t.Errorf("got %v, want only a new name in %v", g, ana)
	}
	if g := e.Guest("berg"); g.GetLink() != jan.GetLink() {
		t.Errorf("got %v, want the same link", g)
	}
	found, err := gatewayv1.NewInvitationServiceClient(e.OperatorWith(t, "support")).FindInvitations(t.Context(), gatewayv1.FindInvitationsRequest_builder{Wearer: app.ID()}.Build())
	if e.Must(err); found.GetInvitations()[0].GetAttendee().GetName() != "Ana Silva" {
		t.Errorf("the desk finds %v", found)
	}
	sheet, _ := e.printed(badges)
	if order := []int{0, strings.Index(sheet, "Berg"), strings.Index(sheet, "Silva"), strings.Index(sheet, "Zimmer")}; !slices.IsSorted(order) {
		t.Errorf("the badges have Berg, Silva and Zimmer at %v", order[1:])
	}
	id, err := client.ParseBadge(ana.GetBadge())
	e.Must(err)
	e.RedeemInApp(jan.GetLink()).AwaitBadge(id, "Ana's own name", func(r *gatewayv1.ResolveBadgeResponse) bool { return r.GetName() == "Annie" })
}

func TestCorrectedNameStaysErased(t *testing.T) {
	t.Parallel()
	e, options := start(t), eventtest.Into("Attendees", false)
	e.ImportList("*", "Order,Name\nH1,Ana Sliva\nH2,Ben Okri\n", options)
	ana := e.Guest("ana")
	phone := e.RedeemOnNewPhone(ana.GetLink())
	_, err := gatewayv1.NewOrganiserServiceClient(e.OperatorWith(t, "support")).CorrectName(t.Context(),
		gatewayv1.CorrectNameRequest_builder{Id: ana.GetId(), Was: "Ana Sliva", Name: "Ana Silva"}.Build())
	e.Must(err)
	e.Must(phone.Session.EraseMe(t.Context()))
	e.ImportList("removed", "Order,Name\nH1,Ana Silva\nH2,Ben Okri\n", options)
}
