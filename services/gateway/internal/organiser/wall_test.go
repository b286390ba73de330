package organiser_test

import (
	"context"
	"testing"

	"pinfold/client"
	"pinfold/internal/testkit/eventtest"
	cardv1 "pinfold/proto/pinfold/card/v1"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	rewardsv1 "pinfold/proto/pinfold/rewards/v1"
	"pinfold/services/gateway/internal/apitest"
)

// TestWallWalkers: of those who walked most, the wall shows who stands on it, for as long as they do.
func TestWallWalkers(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), eventtest.Timeout)
	defer cancel()
	w, shy, shown := apitest.Start(t), eventtest.NewPerson(0), eventtest.NewPerson(1)
	w.Enrol(t, shy, shown)
	for i, p := range []*eventtest.Person{shy, shown} { // in two slots, of which one is today whenever midnight is
		steps := uint16(200 - i)
		if _, err := w.Deliver(ctx, p.Pin, p.Pin.Count(client.SlotAt(client.Now())-1, []uint16{steps, steps})); err != nil {
			t.Fatal(err)
		}
	}
	stream, err := gatewayv1.NewWallServiceClient(w.GRPC).WatchWall(ctx, &gatewayv1.WatchWallRequest{})
	if err != nil {
		t.Fatal(err)
	}
	walkers := func(onWall bool, version uint64) []*gatewayv1.WallWalker {
		_, err := shown.Session.SetCard(ctx, cardv1.Card_builder{OnWall: onWall}.Build(), version)
		var m *gatewayv1.WatchWallResponse
		for err == nil && !m.HasWalkers() {
			m, err = stream.Recv()
		}
		if err != nil {
			t.Fatal(err)
		}
		return m.GetWalkers().GetPlaces()
	}
	if got := walkers(true, 0); len(got) != 1 || got[0].GetRank() != 2 || got[0].GetNumber() == 0 || got[0].GetSteps() < 199 {
		t.Errorf("got %v, want the second alone", got)
	}
	if got := walkers(false, 1); len(got) != 0 {
		t.Errorf("got %v, want nobody once that was taken back", got)
	}
}

// TestWall: whoever looks at any gateway sees those who allow it, and their friends among each other, until they allow it no more.
func TestWall(t *testing.T) {
	t.Parallel()
	g, alice, bob, carol := apitest.Start(t), eventtest.NewPerson(1), eventtest.NewPerson(2), eventtest.NewPerson(3)
	gateways := []*apitest.Gateway{g, g.Another()}
	g.Enrol(t, alice, bob, carol)
	changeAlice := func(change func(*cardv1.Card)) {
		_, err := alice.Session.ChangeCard(t.Context(), change)
		g.Must(err)
	}
	var screens []<-chan string
	for range 5 {
		for _, at := range gateways {
			screens = append(screens, eventtest.LookAt(t, at.GRPC))
		}
	}
	everyone := cardv1.Audience_AUDIENCE_EVERYONE
	for p, card := range map[*eventtest.Person]*cardv1.Card{
		bob:   cardv1.Card_builder{Name: eventtest.Field("Bob", everyone), OnWall: true}.Build(),
		carol: cardv1.Card_builder{Name: eventtest.Field("Carol", everyone)}.Build(),
	} {
		if _, err := p.Session.SetCard(t.Context(), card, 0); err != nil {
			t.Fatal(err)
		}
	}
	g.Befriend(t, alice, carol)
	friendship := g.Befriend(t, alice, bob)
	changeAlice(func(c *cardv1.Card) { c.SetName(eventtest.Field("Alice", everyone)); c.SetOnWall(true) })
	eventtest.AwaitScreens(t, screens, "both allow it", "Alice Alice-Bob Bob", "Carol")
	screens = append(screens, eventtest.LookAt(t, gateways[1].GRPC))
	if _, err := alice.Session.Unfriend(t.Context(), friendship, alice.Pin.Counter()); err != nil {
		t.Fatal(err)
	}
	eventtest.AwaitScreens(t, screens, "they are friends no more", "Alice Bob", "Carol")
	for what, change := range map[string]func(c *cardv1.Card, on bool){
		"a ghost":               (*cardv1.Card).SetGhost,
		"one who is unlisted":   (*cardv1.Card).SetUnlisted,
		"one who takes it back": func(c *cardv1.Card, on bool) { c.SetOnWall(!on) },
	} {
		changeAlice(func(c *cardv1.Card) { change(c, true) })
		eventtest.AwaitScreens(t, screens, what, "Bob", "Carol")
		changeAlice(func(c *cardv1.Card) { change(c, false) })
		eventtest.AwaitScreens(t, screens, what+" no more", "Alice Bob", "Carol")
	}
	if err := alice.Session.EraseMe(t.Context()); err != nil {
		t.Fatal(err)
	}
	eventtest.AwaitScreens(t, screens, "one who was erased", "Bob", "Carol")
}

// TestNamesOnLeaderboards: a line has what its wearer shows to everyone. Of who does not want to be listed it has nothing but a rank,
// for all others.
func TestNamesOnLeaderboards(t *testing.T) {
	t.Parallel()
	w := apitest.Start(t)
	alice, bob := eventtest.NewPerson(1), eventtest.NewPerson(2)
	w.Enrol(t, alice, bob)
	seq := w.Befriend(t, alice, bob)
	card := cardv1.Card_builder{
		Name:         cardv1.Field_builder{Text: "Alice", Audience: cardv1.Audience_AUDIENCE_EVERYONE}.Build(),
		Organisation: cardv1.Field_builder{Text: "Atlantis", Audience: cardv1.Audience_AUDIENCE_FRIENDS}.Build(),
	}
	unlisted, ghost := card, card
	unlisted.Unlisted, ghost.Ghost = true, true
	line := func(p *eventtest.Person) *rewardsv1.Place {
		list, err := gatewayv1.NewGatewayServiceClient(p.Session).ListLeaderboard(t.Context(), rewardsv1.ListLeaderboardRequest_builder{MinSeq: seq}.Build())
		if err != nil || len(list.GetPlaces()) != 2 {
			t.Fatalf("got %v, %v, want two places", list, err)
		}
		for _, place := range list.GetPlaces() {
			if place.GetWearer() != bob.Wearer.String() {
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
		w.SetCard(t, alice, tt.card)
		seen, own := line(bob), line(alice)
		if seen.GetHidden() != tt.hidden || seen.GetRank() != 1 || seen.GetOrganisation() != "" || own.GetWearer() != alice.Wearer.String() || own.GetFriends() != 1 {
			t.Errorf("%s: bob sees %v, alice %v", tt.name, seen, own)
		}
		if says := seen.GetWearer() + seen.GetName(); tt.hidden && (says != "" || seen.GetFriends() != 0) || !tt.hidden && says != alice.Wearer.String()+"Alice" {
			t.Errorf("%s: bob sees %v", tt.name, seen)
		}
	}
}
