package attendee_test

import (
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/testkit/eventtest"
	cardv1 "pinfold/proto/pinfold/card/v1"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	logv1 "pinfold/proto/pinfold/log/v1"
	tapv1 "pinfold/proto/pinfold/tap/v1"
)

// onlyFriend returns the app's one friend from ListFriends with details.
func onlyFriend(a eventtest.App, minSeq uint64) *tapv1.Friend {
	a.T.Helper()
	for f, err := range a.FriendsWithDetails(a.T.Context(), minSeq) {
		eventtest.NoError(a.T, err)
		return f
	}
	a.T.Fatal("the list of friends is empty")
	return nil
}

func TestDesigns(t *testing.T) {
	t.Parallel()
	e, ctx := startPinEvent(t), t.Context()
	ana, ben := e.join("Ana", ""), e.join("Ben", "")
	a, b := ana.Follow(), ben.Follow()
	initial := a.Design.GetDesign()
	if a.Design.GetChosen() || initial.GetMotif() == "" {
		t.Fatalf("got %v, want a complete default design", a.Design)
	}
	parts, err := e.at[0].Parts(ctx)
	eventtest.NoError(t, err)
	type design = cardv1.Design_builder
	for name, c := range map[string]struct {
		design design
		reason string
	}{
		"an unknown motif":    {design{Motif: "no-such-motif"}, "MALFORMED"},
		"a rare frame":        {design{Shape: "laurel"}, "MALFORMED"},
		"the rare finish":     {design{Metal: "prism"}, "MALFORMED"},
		"a rare motif":        {design{Motif: "unicorn"}, "MALFORMED"},
		"an unknown ribbon":   {design{Ribbon: "platinum"}, "MALFORMED"},
		"an unearned ribbon":  {design{Ribbon: "bronze"}, "NOT_EARNED"},
		"a locked background": {design{Background: "archery"}, "NOT_EARNED"},
	} {
		_, err := ana.SetDesign(ctx, c.design.Build())
		eventtest.WantReason(t, name, err, c.reason)
	}

	// With one friend per background, meeting Ben earns a background and a medal.
	rules, err := e.director.Rules(ctx)
	eventtest.NoError(t, err)
	rules.GetRules().SetFriendsPerBackground(1)
	_, err = e.director.AdoptRules(ctx, rules.GetRules(), rules.GetSeq())
	eventtest.NoError(t, err)
	seq := ana.Meet(ben)
	b.Await("Ana", func() bool { return b.Friends[ana.ID()].GetMetMs() != 0 })
	neverChosen := b.Friends[ana.ID()]
	awards, err := ana.Awards(ctx, seq)
	eventtest.NoError(t, err)
	background, motif := awards.GetBackgrounds()[0].GetBackground(), parts.GetMotifs()[len(parts.GetMotifs())-1]
	own, err := ana.SetDesign(ctx, design{Motif: motif, Background: background, Ribbon: "bronze"}.Build())
	chosen := own.GetDesign()
	if err != nil || chosen.GetMotif() != motif || chosen.GetShape() != initial.GetShape() || chosen.GetRibbon() != "bronze" {
		t.Fatalf("got %v, %v, want the chosen parts, and the others from %v", own, err, initial)
	}
	a.Await("her design", func() bool { return proto.Equal(a.Design, own) })
	b.Await("her design", func() bool { return proto.Equal(b.Friends[ana.ID()].GetDesign(), chosen) })
	if got := onlyFriend(ben, seq); !proto.Equal(got, b.Friends[ana.ID()]) {
		t.Errorf("ListFriends has %v, and the stream %v", got, b.Friends[ana.ID()])
	}
	for f, err := range ben.Friends(ctx, seq) {
		if err != nil || f.HasDesign() {
			t.Errorf("without details: got %v, %v, want no design", f, err)
		}
	}
	withPicture, err := ben.DrawPin(ctx, ana.Wearer(), chosen)
	eventtest.NoError(t, err)
	plain, err := ben.DrawPin(ctx, ana.Wearer(), nil)
	eventtest.NoError(t, err)
	if !strings.Contains(withPicture, "data:image/png") || !strings.HasPrefix(plain, "<svg") || strings.Contains(plain, "data:image") {
		t.Errorf("got %.200s and %.200s, want a picture only for the background", withPicture, plain)
	}
	if rare, err := ben.DrawPin(ctx, ana.Wearer(), design{Shape: "laurel"}.Build()); err != nil || rare == plain {
		t.Errorf("got %.200s and %v, want a pin with a rare frame", rare, err)
	}

	// A ghost looks like someone who never chose a design. Replacing the whole card, as released apps do, keeps the design.
	ana.EditCard(func(c *cardv1.Card) { c.SetGhost(true) })
	b.Await("the ghost", func() bool { return proto.Equal(b.Friends[ana.ID()], neverChosen) })
	if got := onlyFriend(ben, seq); !proto.Equal(got, neverChosen) {
		t.Errorf("got the ghost %v, want %v", got, neverChosen)
	}
	_, err = ana.SetCard(ctx, &cardv1.Card{}, 1)
	eventtest.NoError(t, err)
	b.Await("the design again", func() bool { return proto.Equal(b.Friends[ana.ID()].GetDesign(), chosen) })

	// Revoked awards leave the design.
	_, err = e.director.RevokeMedal(ctx, ana.Wearer(), logv1.Medal_MEDAL_BRONZE, logv1.Revocation_REVOCATION_ERROR)
	eventtest.NoError(t, err)
	_, err = e.director.RevokeBackground(ctx, ana.Wearer(), background, logv1.Revocation_REVOCATION_ERROR)
	eventtest.NoError(t, err)
	b.Await("the design without awards", func() bool {
		d := b.Friends[ana.ID()].GetDesign()
		return d.GetMotif() == motif && d.GetRibbon() == "" && d.GetBackground() == ""
	})
	_, err = ana.SetDesign(ctx, design{Background: background}.Build())
	eventtest.WantReason(t, "a revoked background", err, "NOT_EARNED")
	wantCleanAudit(e.at[0])
}

func TestTeams(t *testing.T) {
	t.Parallel()
	e, ctx := startPinEvent(t), t.Context()
	ana := e.join("Ana", "Lemuria")
	a := ana.Follow()
	friend := func(name, invited, typed string, audience cardv1.Audience) eventtest.App {
		app := e.join(name, invited)
		app.EditCard(func(c *cardv1.Card) {
			c.SetName(eventtest.Field(name, cardv1.Audience_AUDIENCE_FRIENDS))
			c.SetOrganisation(eventtest.Field(typed, audience))
		})
		ana.Meet(app)
		a.Await(name, func() bool { return a.Friends[app.ID()].HasCard() })
		return app
	}
	const shared = cardv1.Audience_AUDIENCE_FRIENDS
	member, alias := friend("Member", "Atlantis", "Atlantis", shared), friend("Alias", "ATL", "atlantis", shared)
	friend("Typist", "Freelance", "Atlantis", shared)
	friend("Defector", "Lemuria", "Atlantis", shared)
	private := friend("Private", "Lemuria", "Lemuria", cardv1.Audience_AUDIENCE_UNSPECIFIED)
	if album, err := ana.Album(ctx, 0); err != nil || len(album) != 0 {
		t.Errorf("without teams: got the album %v, %v", album, err)
	}

	// expect waits until the stream and the album both have exactly these teams by friend's name.
	expect := func(what string, want map[string]string) {
		t.Helper()
		a.Await(what, func() bool {
			got := map[string]string{}
			for _, f := range a.Friends {
				if f.GetTeam() != "" {
					got[f.GetCard().GetName()] = f.GetTeam()
				}
			}
			return maps.Equal(got, want)
		})
		counts := map[string]uint32{}
		for _, team := range want {
			counts[team]++
		}
		album, err := ana.Album(ctx, a.Seq)
		if err != nil || len(album) != 2 || album[0].GetName() != "Atlantis" ||
			album[0].GetFriends() != counts["atlantis"] || album[1].GetFriends() != counts["lemuria"] {
			t.Errorf("%s: got the album %v, %v, want %v", what, album, err, counts)
		}
	}
	brand, teams := a.Versions["brand"], filepath.Join(e.branding, "teams.csv")
	eventtest.NoError(t, os.WriteFile(teams, []byte("name,aliases\nAtlantis,ATL\nLemuria,\n"), 0o600))
	expect("the new teams", map[string]string{"Member": "atlantis", "Alias": "atlantis"})
	a.Await("the branding", func() bool { return a.Versions["brand"] != brand })
	a.Await("her own team", func() bool { return a.Account.GetTeam() == "lemuria" })
	if album, err := ana.Album(ctx, 0); err != nil || album[0].GetOwn() || !album[1].GetOwn() {
		t.Errorf("got the album %v, %v, want Lemuria as her own team", album, err)
	}
	if svg, err := ana.DrawTeamPin(ctx, "lemuria"); err != nil || !strings.HasPrefix(svg, "<svg") {
		t.Errorf("got the team's pin %.80s, %v", svg, err)
	}
	_, err := ana.DrawTeamPin(ctx, "mu")
	eventtest.WantReason(t, "an unknown team", err, "MALFORMED")

	private.EditCard(func(c *cardv1.Card) { c.SetOrganisation(eventtest.Field("Lemuria", shared)) })
	member.EditCard(func(c *cardv1.Card) { c.SetGhost(true) })
	expect("the changed cards", map[string]string{"Alias": "atlantis", "Private": "lemuria"})
	invitation, _ := e.at[0].Invite("Private", "Lemuria")
	_, err = gatewayv1.NewInvitationServiceClient(e.desk).RevokeInvitation(ctx, gatewayv1.RevokeInvitationRequest_builder{Id: invitation}.Build())
	eventtest.NoError(t, err)
	expect("the revoked invitation", map[string]string{"Alias": "atlantis"})
	_, err = ana.Unfriend(ctx, a.Friends[alias.ID()].GetFriendship(), ana.Device.Counter())
	eventtest.NoError(t, err)
	expect("the ended friendship", nil)
}
