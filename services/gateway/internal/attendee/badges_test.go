package attendee_test

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"pinfold/client"
	"pinfold/internal/testkit/eventtest"
	"pinfold/internal/vault/badgestore"
	cardv1 "pinfold/proto/pinfold/card/v1"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

type resolved = *gatewayv1.ResolveBadgeResponse

func newBadge(id client.BadgeID, invitation string) *gatewayv1.NewBadge {
	return gatewayv1.NewBadge_builder{Id: id.String(), Invitation: invitation}.Build()
}

func (e *pinEvent) print(id client.BadgeID, invitation string, want gatewayv1.BadgeOutcome) {
	e.t.Helper()
	if got, err := e.desk.CreateBadges(e.t.Context(), newBadge(id, invitation)); err != nil || got[0] != want {
		e.t.Fatalf("printing a badge: got %v, %v, want %v", got, err, want)
	}
}

// TestBadgeJourney follows one printed badge from before its owner joins until it is disabled, and its replacement until her erasure.
func TestBadgeJourney(t *testing.T) {
	t.Parallel()
	e, ctx := startPinEvent(t), t.Context()
	invitation, slip := e.at[0].Invite("Ana Silva", "Atlantis")
	id, err := client.ParseBadge(client.NewBadgeID().Link("https://pins.example.org"))
	eventtest.NoError(t, err)
	e.print(id, invitation, gatewayv1.BadgeOutcome_BADGE_OUTCOME_CREATED)
	e.print(id, invitation, gatewayv1.BadgeOutcome_BADGE_OUTCOME_UNCHANGED)
	ben, carol, dan := e.join("Ben", ""), e.join("Carol", ""), e.join("Dan", "")

	// Before Ana joins, the badge reveals only what it prints.
	waiting := gatewayv1.ResolveBadgeResponse_builder{State: gatewayv1.BadgeState_BADGE_STATE_WAITING, Name: "Ana Silva", Organisation: "Atlantis"}.Build()
	if got, err := ben.ResolveBadge(ctx, id); err != nil || !proto.Equal(got, waiting) {
		t.Fatalf("got %v, %v, want %v", got, err, waiting)
	}
	if _, err := ben.Device.ConnectBadge(waiting, client.Now()); !errors.Is(err, client.ErrBadgeWaiting) {
		t.Errorf("connecting before the owner has joined: got %v", err)
	}
	eventtest.WantReason(t, "claiming an invitation's badge", ben.ClaimBadge(ctx, id), "BADGE_TAKEN")

	// An app without badge support receives no badge requests.
	ana := e.redeem(slip)
	eventtest.FollowAll(t, e.at[1].GRPC, ana.Session)
	if got := ben.AwaitBadge(id, "the owner", func(r resolved) bool { return r.GetWearer() == ana.ID() }); got.GetState() != waiting.GetState() {
		t.Errorf("got %v, want to wait for an app that supports badges", got)
	}
	a := ana.Follow()
	if badges := a.Account.GetBadges(); len(badges) != 1 || badges[0].GetId() != id.String() {
		t.Errorf("got the badges %v, want %v", badges, id)
	}
	if _, err := ana.Device.ConnectBadge(ana.OfferOf(id, ana), client.Now()); err == nil {
		t.Error("Ana could connect to her own badge")
	}

	ben.ScanBadge(id, ana)
	a.Await("Ben's request", func() bool { return a.Requests[ben.ID()].GetBadge() })
	if _, err := ana.Device.Accept(a.Requests[ben.ID()], client.Now()); err == nil {
		t.Error("Accept signed a nonce that the pin did not issue")
	}
	ana.Send(ana.Device.AcceptBadge(a.Requests[ben.ID()], client.Now()))
	a.Await("Ben", func() bool { return a.Friends[ben.ID()] != nil })

	// The card replaces the printed name only for those who may see it. A ghost has no name at all.
	ana.Rename("Ana")
	ben.AwaitBadge(id, "the card's name", func(r resolved) bool {
		return r.GetName() == "Ana" && r.GetRelation() == gatewayv1.Relation_RELATION_FRIEND
	})
	if got := carol.OfferOf(id, ana); got.GetName() != "Ana Silva" {
		t.Errorf("a stranger got %v, want the printed name", got)
	}
	ana.EditCard(func(c *cardv1.Card) { c.SetGhost(true) })
	if got := carol.OfferOf(id, ana); got.GetName() != "" || got.GetOrganisation() != "" {
		t.Errorf("got %v, want no details of a ghost", got)
	}

	// Only the nonce that the gateway gave to this scanner makes a badge request.
	for name, nonce := range map[string]client.Nonce{"an invented nonce": {1}, "Carol's nonce": client.Nonce(carol.OfferOf(id, ana).GetNonce())} {
		seq := dan.Scan(client.Offer{Pin: ana.Device.ID(), Nonce: nonce})
		a.Await(name, func() bool { return a.Requests[dan.ID()].GetSeq() == seq })
		listed := ana.WantRequests(seq, 1)[0]
		if _, err := ana.Device.AcceptBadge(listed, client.Now()); err == nil || listed.GetBadge() || a.Requests[dan.ID()].GetBadge() {
			t.Errorf("%s made a badge request", name)
		}
	}

	// Dan cannot tell a block from silence.
	ignored := dan.OfferOf(id, ana)
	pair, err := ana.Block(ctx, dan.Wearer(), 0, ana.Device.Counter())
	eventtest.NoError(t, err)
	_, err = dan.Face(ctx, pair.GetSeq())
	eventtest.NoError(t, err)
	if blocked := dan.OfferOf(id, ana); !proto.Equal(blocked, ignored) {
		t.Errorf("Dan got %v while ignored and %v while blocked", ignored, blocked)
	}
	ana.WantRequests(dan.ScanBadge(id, ana), 0)

	// The badge follows the phone that was opened last, and leaves a phone that is reported lost.
	code, _, err := ana.DeviceCode(ctx)
	eventtest.NoError(t, err)
	tablet := e.redeem(code)
	onTablet := tablet.Follow()
	carol.ScanBadge(id, tablet)
	onTablet.Await("Carol's request", func() bool { return onTablet.Requests[carol.ID()].GetBadge() })
	eventtest.NoError(t, ana.ReportLost(ctx, tablet.Device.ID()))
	if got, err := carol.ResolveBadge(ctx, id); err != nil || got.GetPin() != ana.Device.ID().String() {
		t.Errorf("after the loss of a phone: got %v, %v, want the remaining one", got, err)
	}
	seq := carol.ScanBadge(id, ana)
	a.Await("Carol's second request", func() bool { return a.Requests[carol.ID()].GetBadge() })
	if !ana.WantRequests(seq, 1)[0].GetBadge() {
		t.Error("ListTapRequests does not mark the badge request")
	}

	// Disabling at the desk reaches the open stream, and printing again does not undo it.
	for range 2 {
		eventtest.NoError(t, e.desk.DisableBadge(ctx, id))
	}
	a.Await("the disabled badge", func() bool { return len(a.Account.GetBadges()) == 0 && !a.Requests[carol.ID()].GetBadge() })
	_, err = carol.ResolveBadge(ctx, id)
	eventtest.WantReason(t, "a disabled badge", err, "UNKNOWN_BADGE")
	eventtest.WantReason(t, "claiming a disabled badge", carol.ClaimBadge(ctx, id), "UNKNOWN_BADGE")
	e.print(id, invitation, gatewayv1.BadgeOutcome_BADGE_OUTCOME_DISABLED)

	replacement, err := e.desk.IssueBadge(ctx, client.BadgeOwner{Invitation: invitation})
	eventtest.NoError(t, err)
	a.Await("the replacement", func() bool { return len(a.Account.GetBadges()) == 1 })
	carol.OfferOf(replacement, ana)
	if file, err := ana.ExportMe(ctx); err != nil || !strings.Contains(string(file), replacement.String()) || !strings.Contains(string(file), `"motif"`) {
		t.Errorf("got the export %s, %v, want the badge and the design in it", file, err)
	}
	eventtest.NoError(t, ana.EraseMe(ctx))
	_, err = carol.ResolveBadge(ctx, replacement)
	eventtest.WantReason(t, "an erased wearer's badge", err, "UNKNOWN_BADGE")
	eventtest.WantReason(t, "claiming an erased wearer's badge", carol.ClaimBadge(ctx, replacement), "UNKNOWN_BADGE")
	wantCleanAudit(e.at[0])
}

// TestOwnBadges covers blank and self-made badges, two people who scan each other, and an outage of the vault.
func TestOwnBadges(t *testing.T) {
	t.Parallel()
	e, ctx := startPinEvent(t), t.Context()
	ana, ben, carol := e.join("Ana Silva", "Atlantis"), e.join("Ben", ""), e.join("Carol", "")
	a, b := ana.Follow(), ben.Follow()
	blank, err := e.desk.IssueBadge(ctx, client.BadgeOwner{})
	eventtest.NoError(t, err)
	if got, err := ana.ResolveBadge(ctx, blank); err != nil || got.GetState() != gatewayv1.BadgeState_BADGE_STATE_BLANK {
		t.Fatalf("got %v, %v, want a blank badge", got, err)
	}
	for range 2 {
		eventtest.NoError(t, ana.ClaimBadge(ctx, blank))
	}
	a.Await("the claimed badge", func() bool { return len(a.Account.GetBadges()) == 1 })
	eventtest.WantReason(t, "a second claimant", ben.ClaimBadge(ctx, blank), "BADGE_TAKEN")
	eventtest.WantReason(t, "disabling another's badge", ben.DisableBadge(ctx, blank), "BADGE_TAKEN")
	eventtest.WantReason(t, "claiming an unknown badge", ben.ClaimBadge(ctx, client.NewBadgeID()), "UNKNOWN_BADGE")
	if got := ben.OfferOf(blank, ana); got.GetName() != "" || got.GetOrganisation() != "" {
		t.Errorf("got %v, want none of the invitation's details from a badge that does not print them", got)
	}

	// Both scan, and both phones answer.
	tag := ben.NewBadge()
	ana.ScanBadge(tag, ben)
	ben.ScanBadge(blank, ana)
	a.Await("Ben's request", func() bool { return a.Requests[ben.ID()].GetBadge() })
	b.Await("Ana's request", func() bool { return b.Requests[ana.ID()].GetBadge() })
	ana.Send(ana.Device.AcceptBadge(a.Requests[ben.ID()], client.Now()))
	seq := ben.Send(ben.Device.AcceptBadge(b.Requests[ana.ID()], client.Now()))
	if face, err := ana.Face(ctx, seq); err != nil || face.GetFriends() != 1 {
		t.Errorf("got %v, %v, want one friend", face, err)
	}

	// A request that arrives during an outage is marked afterwards, and a phone that opens during it is recorded afterwards.
	offer, carols := carol.OfferOf(blank, ana), carol.NewBadge()
	repair := eventtest.BreakVault(t, e.at[0].NATS())
	carol.AwaitVaultOutage(blank)
	carol.Send(carol.Device.ConnectBadge(offer, client.Now()))
	a.Await("Carol's request", func() bool { return a.Requests[carol.ID()] != nil })
	for _, err := range carol.UpdatesWithBadges(ctx, client.State{}, client.TopicFace) {
		eventtest.NoError(t, err)
		repair()
		ben.OfferOf(carols, carol)
		break
	}
	a.Await("the mark", func() bool { return a.Requests[carol.ID()].GetBadge() })

	for range badgestore.MaxBadges - 1 {
		ben.NewBadge()
	}
	_, err = ben.CreateBadge(ctx)
	eventtest.WantReason(t, "one badge too many", err, "TOO_MANY_BADGES")
	eventtest.NoError(t, ben.DisableBadge(ctx, tag))
	if own, err := ben.Badges(ctx); err != nil || len(own) != badgestore.MaxBadges-1 {
		t.Errorf("got %v, %v, want all but the disabled badge", own, err)
	}
	wantCleanAudit(e.at[0])

	// Resolving has its own rate limit.
	for err = nil; client.ReasonOf(err) != gatewayv1.Reason_REASON_RATE_LIMITED; {
		if _, err = ben.ResolveBadge(ctx, client.NewBadgeID()); err == nil {
			t.Fatal("an unknown badge resolved")
		}
	}
	_, err = ben.Badges(ctx)
	eventtest.NoError(t, err)

	e.setQRTaps(false, 0)
	_, err = carol.ResolveBadge(ctx, blank)
	eventtest.WantReason(t, "resolving while QR taps are off", err, "QR_TAPS_OFF")
	e.setQRTaps(true, client.Now().Add(-90*24*time.Hour))
	_, err = e.desk.IssueBadge(ctx, client.BadgeOwner{})
	eventtest.WantReason(t, "a badge after the event", err, "CLOSED")
	eventtest.NoError(t, ana.DisableBadge(ctx, blank))
}

// TestDeskBadges covers the operators' calls, and a printed badge whose account moves to another browser.
func TestDeskBadges(t *testing.T) {
	t.Parallel()
	e, ctx := startPinEvent(t), t.Context()
	invitation, slip := e.at[0].Invite("Ana", "Atlantis")
	printed, ben := client.NewBadgeID(), e.join("Ben", "")
	e.print(printed, invitation, gatewayv1.BadgeOutcome_BADGE_OUTCOME_CREATED)
	e.print(printed, "", gatewayv1.BadgeOutcome_BADGE_OUTCOME_TAKEN)
	e.print(client.NewBadgeID(), strings.Repeat("1", 32), gatewayv1.BadgeOutcome_BADGE_OUTCOME_NO_INVITATION)
	for name, batch := range map[string][]*gatewayv1.NewBadge{
		"a repeated id": {newBadge(printed, ""), newBadge(printed, "")}, "a zero id": {newBadge(client.BadgeID{}, "")},
		"no id": {{}}, "a bad invitation": {newBadge(printed, "Ana")},
	} {
		_, err := e.desk.CreateBadges(ctx, batch...)
		eventtest.WantReason(t, name, err, "MALFORMED")
	}
	_, err := e.desk.CreateBadges(ctx, slices.Repeat([]*gatewayv1.NewBadge{{}}, client.MaxCreateBadges+1)...)
	eventtest.WantReason(t, "a large batch", err, "UPLOAD_TOO_LARGE")
	_, err = e.desk.Badges(ctx, client.BadgeOwner{})
	eventtest.WantReason(t, "a search for nobody", err, "MALFORMED")
	_, err = e.desk.IssueBadge(ctx, client.BadgeOwner{Invitation: invitation, Wearer: ben.Wearer()})
	eventtest.WantReason(t, "two owners", err, "MALFORMED")
	_, err = e.desk.IssueBadge(ctx, client.BadgeOwner{Wearer: client.WearerID{1}})
	eventtest.WantReason(t, "an unknown wearer", err, "UNPAIRED_PIN")

	spare, err := e.desk.IssueBadge(ctx, client.BadgeOwner{Invitation: invitation})
	eventtest.NoError(t, err)
	badgesByName := map[string]string{}
	for holder, err := range e.desk.BadgeHolders(ctx) {
		eventtest.NoError(t, err)
		badgesByName[holder.GetName()] = holder.GetBadge()
	}
	if len(badgesByName) != 2 || badgesByName["Ana"] != printed.String() || badgesByName["Ben"] != "" {
		t.Errorf("got the holders %v, want Ana with her first badge and Ben without one", badgesByName)
	}
	eventtest.NoError(t, e.desk.DisableBadge(ctx, spare))
	page := gatewayv1.ListBadgeHoldersRequest_builder{PageSize: 1}
	for _, more := range []bool{true, false} {
		r, err := gatewayv1.NewBadgeServiceClient(e.desk).ListBadgeHolders(ctx, page.Build())
		if page.PageToken = r.GetNextPageToken(); err != nil || len(r.GetHolders()) != 1 || r.GetTotal() != 2 || (page.PageToken != "") != more {
			t.Errorf("got %v, %v, want one of two holders", r, err)
		}
	}

	// A move keeps the printed badge, and the design, and drops the first browser's own badge and its choice to print the pin.
	first := e.redeem(slip)
	first.Follow()
	tag := first.NewBadge()
	_, err = gatewayv1.NewCollectionServiceClient(first).SetDesign(ctx, gatewayv1.SetDesignRequest_builder{Design: &cardv1.Design{}, PrintOnBadge: new(true)}.Build())
	eventtest.NoError(t, err)
	ben.OfferOf(printed, first)
	move := client.NewCode()
	eventtest.NoError(t, e.at[0].MoveAccount(ctx, slip, move))
	ana := e.redeem(move)
	if got, err := ben.ResolveBadge(ctx, printed); err != nil || got.GetState() != gatewayv1.BadgeState_BADGE_STATE_WAITING {
		t.Errorf("after a move: got %v, %v, want to wait for the new browser", got, err)
	}
	if a := ana.Follow(); !a.Design.GetChosen() || a.Design.GetPrintOnBadge() {
		t.Errorf("after a move: got the design %v, want the chosen one, and not printed", a.Design)
	}
	ben.OfferOf(printed, ana)
	if got, err := e.desk.FindBadge(ctx, tag); err != nil || got != nil {
		t.Errorf("got %v, %v, want the first browser's badge disabled", got, err)
	}
	for _, owner := range []client.BadgeOwner{{Invitation: invitation}, {Wearer: ana.Wearer()}} {
		if got, err := e.desk.Badges(ctx, owner); err != nil || len(got) != 1 || got[0].GetId() != printed.String() || got[0].GetWearer() != ana.ID() {
			t.Errorf("badges of %v: got %v, %v, want the printed one", owner, got, err)
		}
	}

	// A hardware pin cannot accept badge requests.
	worn := eventtest.NewPerson(1)
	e.at[0].Enrol(t, worn)
	eventtest.AppOf(t, worn).Follow()
	issued, err := e.desk.IssueBadge(ctx, client.BadgeOwner{Wearer: worn.Wearer})
	eventtest.NoError(t, err)
	if got, err := ben.ResolveBadge(ctx, issued); err != nil || got.GetPin() != "" || got.GetWearer() != worn.Wearer.String() {
		t.Errorf("got %v, %v, want the owner without a pin", got, err)
	}
}
