package e2e

import (
	"context"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pinfold/art/enamel"
	"pinfold/cmd/internal/harness"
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
	ctx, cancel := context.WithTimeout(t.Context(), harness.Timeout)
	defer cancel()
	e := startPinEvent(t)
	ana, ben, admin := e.join("Ana", "Atlantis"), e.join("Ben", ""), e.deskCommand()
	ana.meet(ben)
	auditor := gatewayv1.NewWallServiceClient(e.at[0].OperatorWith(t, "audit"))
	stream, err := gatewayv1.NewWallServiceClient(e.at[1].GRPC).WatchWall(ctx, &gatewayv1.WatchWallRequest{})
	noError(t, err)
	people := map[uint32]*gatewayv1.WallPerson{}
	expect := func(what, want string) {
		t.Helper()
		for got := ""; ; {
			if got = describeEntries(slices.Collect(maps.Values(people))); got == want {
				break
			}
			m, err := stream.Recv()
			if err != nil || strings.Contains(m.String(), ana.id()) {
				t.Fatalf("%s: the wall shows %q, want %q and no wearer id: %v, %v", what, got, want, m, err)
			}
			for _, p := range m.GetPeople() {
				people[p.GetNumber()] = p
			}
			for _, number := range m.GetGone() {
				delete(people, number)
			}
		}
		harness.Await(t, what+" in the consents", func() bool {
			list, err := auditor.ListConsents(ctx, &gatewayv1.ListConsentsRequest{})
			return err == nil && describeEntries(list.GetConsents()) == want
		})
	}

	ana.changeCard(func(c *cardv1.Card) {
		c.SetName(field("Ana", cardv1.Audience_AUDIENCE_FRIENDS))
		c.SetOrganisation(field("Atlantis", cardv1.Audience_AUDIENCE_FRIENDS))
		c.SetOnWall(true)
	})
	expect("on_wall alone", "[|||]")
	motif := enamel.Default(ana.id()).Motif
	ana.changeCard(func(c *cardv1.Card) { c.SetPinOnWall(true) })
	expect("the default pin", "[Ana||"+motif+"|]")
	board, err := gatewayv1.NewGatewayServiceClient(ben).ListLeaderboard(ctx, &rewardsv1.ListLeaderboardRequest{})
	if err != nil || strings.Contains(board.String(), "Ana") {
		t.Errorf("got the leaderboard %v, %v, want no name", board, err)
	}

	motifs := enamel.Motifs()
	motif = motifs[(slices.Index(motifs, motif)+1)%len(motifs)]
	_, err = ana.SetDesign(ctx, cardv1.Design_builder{Motif: motif}.Build())
	noError(t, err)
	expect("a new design", "[Ana||"+motif+"|]")
	harness.WriteFile(t, filepath.Join(e.branding, "teams.csv"), "name\nAtlantis\n")
	all := "[Ana||" + motif + "|atlantis]"
	expect("a new team list", all)

	wantText(t, "the desk's search for a name on the wall", admin("find", "Ana"), ana.id(), "Ana")
	admin("hide", ana.id())
	expect("hidden", "")
	admin("lift", ana.id())
	expect("no longer hidden", all)
	ana.changeCard(func(c *cardv1.Card) { c.GetName().SetAudience(cardv1.Audience_AUDIENCE_UNSPECIFIED) })
	expect("a private name", "[||"+motif+"|atlantis]")
	ana.changeCard(func(c *cardv1.Card) { c.SetGhost(true) })
	expect("ghost mode", "")

	// An app that does not know pin_on_wall sends it back unchanged.
	ana.changeCard(func(c *cardv1.Card) { c.SetGhost(false); c.SetOnWall(false) })
	ana.changeCard(func(c *cardv1.Card) { c.SetOnWall(true) })
	expect("withdrawn and given again by an older app", "[|||]")
}
