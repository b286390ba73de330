package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"google.golang.org/grpc/codes"

	"pinfold/internal/rules"
	cardv1 "pinfold/proto/pinfold/card/v1"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	rewardsv1 "pinfold/proto/pinfold/rewards/v1"
)

func (w *world) setCard(t testing.TB, p *person, card cardv1.Card_builder) {
	t.Helper()
	own, err := gatewayv1.NewGatewayServiceClient(p.session).GetMyCard(t.Context(), &gatewayv1.GetMyCardRequest{})
	if err != nil {
		t.Fatal(err)
	}
	set := gatewayv1.SetCardRequest_builder{Card: card.Build(), Replaces: own.GetVersion()}.Build()
	if _, err := gatewayv1.NewGatewayServiceClient(p.session).SetCard(t.Context(), set); err != nil {
		t.Fatal(err)
	}
}

// TestFinish: Games that have closed are finished by two commands of a person, and then nothing is left that names anybody. A wearer who
// has no app is erased before.
func TestFinish(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	file, token := filepath.Join(dir, "rules.json"), filepath.Join(dir, "token")
	closed := strings.Replace(string(rules.Default()), "{", `{ "opens": "2021-07-23T00:00:00+09:00", "closes": "2021-08-08T00:00:00+09:00",`, 1)
	if err := os.WriteFile(file, []byte(closed), 0o600); err != nil {
		t.Fatal(err)
	}
	w := startUp(t, t.TempDir(), func(up *upCommand) { up.Rules = rulesFile(file) })
	alice, bob := newPerson(1), newPerson(2)
	w.enrol(t, alice, bob)
	for _, p := range []*person{alice, bob} {
		w.setCard(t, p, cardv1.Card_builder{Name: cardv1.Field_builder{Text: "Somebody", Audience: cardv1.Audience_AUDIENCE_EVERYONE}.Build()})
	}
	if err := os.WriteFile(token, []byte(w.operatorToken(t, "direct", "support")), 0o600); err != nil {
		t.Fatal(err)
	}
	admin := func(args ...string) string {
		return mustRun(t, append(append([]string{"admin"}, args...), "--yes", "--gateway", w.at.Gateway, "--token", token)...)
	}
	admin("erase", bob.wearer.String())
	_, err := bob.session.Face(t.Context(), 0)
	wantRefused(t, "who was erased", err, codes.Unauthenticated, "SESSION_ENDED")
	if said := admin("wind-down", "--finish"); !strings.Contains(said, "1 sessions") || !strings.Contains(said, "1 cards") {
		t.Errorf("got %q, want one session ended and one card destroyed", said)
	}
	_, err = gatewayv1.NewGatewayServiceClient(alice.session).GetMyCard(t.Context(), &gatewayv1.GetMyCardRequest{})
	wantRefused(t, "the card", err, codes.FailedPrecondition, "SESSION_ENDED")
	if _, err := os.Stat(filepath.Join(w.data, "keys", "vault-000001.key")); err == nil {
		t.Error("the key of the cards is still there")
	}
}

// TestNamesOnLeaderboards: a line has what its wearer shows to everyone. Of who does not want to be listed it has nothing but a rank,
// for all others.
func TestNamesOnLeaderboards(t *testing.T) {
	t.Parallel()
	w := startUp(t, t.TempDir())
	alice, bob := newPerson(1), newPerson(2)
	w.enrol(t, alice, bob)
	seq := w.befriend(t, alice, bob)
	card := cardv1.Card_builder{
		Name:         cardv1.Field_builder{Text: "Alice", Audience: cardv1.Audience_AUDIENCE_EVERYONE}.Build(),
		Organisation: cardv1.Field_builder{Text: "Atlantis", Audience: cardv1.Audience_AUDIENCE_FRIENDS}.Build(),
	}
	unlisted, ghost := card, card
	unlisted.Unlisted, ghost.Ghost = true, true
	line := func(p *person) *rewardsv1.Place {
		list, err := gatewayv1.NewGatewayServiceClient(p.session).ListLeaderboard(t.Context(), rewardsv1.ListLeaderboardRequest_builder{MinSeq: seq}.Build())
		if err != nil || len(list.GetPlaces()) != 2 {
			t.Fatalf("got %v, %v, want two places", list, err)
		}
		for _, place := range list.GetPlaces() {
			if place.GetWearer() != bob.wearer.String() {
				return place
			}
		}
		return nil
	}
	for _, tt := range []struct {
		name   string
		card   cardv1.Card_builder
		hidden bool
	}{{"listed", card, false}, {"unlisted", unlisted, true}, {"a ghost", ghost, true}, {"listed again", card, false}} {
		w.setCard(t, alice, tt.card)
		seen, own := line(bob), line(alice)
		if seen.GetHidden() != tt.hidden || seen.GetRank() != 1 || seen.GetOrganisation() != "" || own.GetWearer() != alice.wearer.String() || own.GetFriends() != 1 {
			t.Errorf("%s: bob sees %v, alice %v", tt.name, seen, own)
		}
		if says := seen.GetWearer() + seen.GetName(); tt.hidden && (says != "" || seen.GetFriends() != 0) || !tt.hidden && says != alice.wearer.String()+"Alice" {
			t.Errorf("%s: bob sees %v", tt.name, seen)
		}
	}
}
