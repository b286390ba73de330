package organiser_test

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"pinfold/art/enamel"
	"pinfold/internal/testkit/eventtest"
	cardv1 "pinfold/proto/pinfold/card/v1"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	rewardsv1 "pinfold/proto/pinfold/rewards/v1"
)

// wallEntry is a WallPerson or a Consent.
type wallEntry interface {
	GetName() string
	GetOrganisation() string
	GetDesign() *cardv1.Design
	GetTeam() string
}

func describeEntries[E wallEntry](entries []E) (text string) {
	for _, e := range entries {
		text += fmt.Sprintf("[%s|%s|%s|%s]", e.GetName(), e.GetOrganisation(), e.GetDesign().GetMotif(), e.GetTeam())
	}
	return text
}

// TestWallPinConsent follows one attendee's choices on another gateway's wall, and in the list of consents.
func TestWallPinConsent(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), eventtest.Timeout)
	defer cancel()
	dir := t.TempDir()
	e := start(t, branding(dir))
	other, desk := e.Another(), e.OperatorWith(t, "support")
	e.ImportList("*", "Name,Organisation\nAna,Atlantis\nBen,\n", eventtest.Into("Attendees", false))
	ana, ben := e.RedeemInApp(e.Guest("ana").GetLink()), other.RedeemInApp(e.Guest("ben").GetLink())
	ana.Meet(ben)
	restrict := func(to gatewayv1.Restriction) {
		_, err := desk.Restrict(ctx, ana.Wearer(), to)
		eventtest.NoError(t, err)
	}
	auditor := gatewayv1.NewWallServiceClient(e.OperatorWith(t, "audit"))
	stream, err := gatewayv1.NewWallServiceClient(other.GRPC).WatchWall(ctx, &gatewayv1.WatchWallRequest{})
	eventtest.NoError(t, err)
	people := map[uint32]*gatewayv1.WallPerson{}
	expect := func(what, want string) {
		t.Helper()
		for got := ""; ; {
			if got = describeEntries(slices.Collect(maps.Values(people))); got == want {
				break
			}
			m, err := stream.Recv()
			if err != nil || strings.Contains(m.String(), ana.ID()) {
				t.Fatalf("%s: the wall shows %q, want %q and no wearer id: %v, %v", what, got, want, m, err)
			}
			for _, p := range m.GetPeople() {
				people[p.GetNumber()] = p
			}
			for _, number := range m.GetGone() {
				delete(people, number)
			}
		}
		eventtest.Await(t, what+" in the consents", func() bool {
			list, err := auditor.ListConsents(ctx, &gatewayv1.ListConsentsRequest{})
			return err == nil && describeEntries(list.GetConsents()) == want
		})
	}

	ana.EditCard(func(c *cardv1.Card) {
		c.SetName(eventtest.Field("Ana", cardv1.Audience_AUDIENCE_FRIENDS))
		c.SetOrganisation(eventtest.Field("Atlantis", cardv1.Audience_AUDIENCE_FRIENDS))
		c.SetOnWall(true)
	})
	expect("on_wall alone", "[|||]")
	motif := enamel.Default(ana.ID()).Motif
	ana.EditCard(func(c *cardv1.Card) { c.SetPinOnWall(true) })
	expect("the default pin", "[Ana||"+motif+"|]")
	board, err := gatewayv1.NewGatewayServiceClient(ben).ListLeaderboard(ctx, &rewardsv1.ListLeaderboardRequest{})
	if err != nil || strings.Contains(board.String(), "Ana") {
		t.Errorf("got the leaderboard %v, %v, want no name", board, err)
	}

	motifs := enamel.Motifs()
	motif = motifs[(slices.Index(motifs, motif)+1)%len(motifs)]
	_, err = ana.SetDesign(ctx, cardv1.Design_builder{Motif: motif}.Build())
	eventtest.NoError(t, err)
	expect("a new design", "[Ana||"+motif+"|]")
	writeTeams(t, dir, "name\nAtlantis\n")
	all := "[Ana||" + motif + "|atlantis]"
	expect("a new team list", all)

	found, err := desk.FindAccounts(ctx, "Ana", false)
	if err != nil || !strings.Contains(found.String(), ana.ID()) || !strings.Contains(found.String(), "Ana") {
		t.Errorf("the desk's search for a name on the wall: got %v, %v", found, err)
	}
	restrict(gatewayv1.Restriction_RESTRICTION_HIDDEN)
	expect("hidden", "")
	restrict(gatewayv1.Restriction_RESTRICTION_NONE)
	expect("no longer hidden", all)
	ana.EditCard(func(c *cardv1.Card) { c.GetName().SetAudience(cardv1.Audience_AUDIENCE_UNSPECIFIED) })
	expect("a private name", "[||"+motif+"|atlantis]")
	ana.EditCard(func(c *cardv1.Card) { c.SetGhost(true) })
	expect("ghost mode", "")

	// An app that does not know pin_on_wall sends it back unchanged.
	ana.EditCard(func(c *cardv1.Card) { c.SetGhost(false); c.SetOnWall(false) })
	ana.EditCard(func(c *cardv1.Card) { c.SetOnWall(true) })
	expect("withdrawn and given again by an older app", "[|||]")
}
