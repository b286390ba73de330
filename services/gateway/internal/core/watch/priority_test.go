package watch

import (
	"testing"
	"testing/synctest"
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/rules"
	"pinfold/internal/security/access"
	"pinfold/internal/vault"
	"pinfold/internal/vault/cardstore"
	"pinfold/services/gateway/internal/gatewaytest"
)

func TestUrgentTopics(t *testing.T) {
	u, own, friend := newSubscriptions(), fact.WearerID{1}, fact.WearerID{2}
	s := u.Add(&access.Token{Wearer: own}, Session-1)
	befriend := func() {
		u.factRead(fact.Entry{Record: fact.Record{Fact: fact.FriendshipFormed{}}}, []fact.WearerID{own, friend})
	}
	check := func(change string, wantChanged, wantUrgent Topics) {
		t.Helper()
		if changed, urgent := s.Pending(); changed != wantChanged || urgent != wantUrgent {
			t.Errorf("%s: got %b with %b urgent, want %b with %b", change, changed, urgent, wantChanged, wantUrgent)
		}
		s.Take(0)
	}
	befriend()
	check("a tap while catching up", Session-1, Face|Requests)
	befriend()
	check("a tap", Face|Awards|Friends|Scans|Packs, Face|Awards|Friends|Scans|Packs)
	s.Follow(friend)
	u.MarkAll(Brand, 0)
	u.VaultChanged(vault.Change{Kind: cardstore.Changed, Wearer: friend})
	check("the branding and a withdrawal", Brand|Friends, Friends)
}

func TestProfileDigests(t *testing.T) {
	u, w := newSubscriptions(), fact.WearerID{1}
	var content byte
	changeCard := func() { u.VaultChanged(vault.Change{Kind: cardstore.Changed, Wearer: w}) }
	check := func(what string, during func(), want byte) {
		t.Helper()
		got, err := u.Profiles.Get(w, func() (Digest, error) {
			content++
			during()
			return Digest{content}, nil
		})
		if err != nil || got != (Digest{want}) {
			t.Errorf("%s: got %v, %v, want digest %d", what, got, err, want)
		}
	}
	check("a change during the first read", changeCard, 1)
	check("after that change", func() {}, 2)
	check("no change", func() {}, 2)
	u.factRead(fact.Entry{Record: fact.Record{Fact: fact.WearerErased{}}}, []fact.WearerID{w})
	check("an erasure", func() {}, 3)
	u.TeamsChanged()
	check("other teams", func() {}, 4)
}

func TestMidnightIsGradual(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := startHub(t, evening, stepsToday(t), fact.RulesAdopted{Rules: rules.Tokyo2020()}, fact.TimePassed{Time: evening})
		streams := make([]*Subscription, 1000)
		for i := range streams {
			streams[i] = w.hub.Updates.Add(&access.Token{}, Face)
			streams[i].Take(0)
		}
		woken := func() (n int) {
			synctest.Wait()
			for _, s := range streams {
				if changed, _ := s.Take(0); changed != 0 {
					n++
				}
			}
			return n
		}
		w.passed(t, evening.Add(3*time.Minute))
		total := 0
		for range 5 {
			gatewaytest.Advance(time.Second)
			n := woken()
			if total += n; n > 300 {
				t.Errorf("%d streams were woken within a second", n)
			}
		}
		if total != len(streams) {
			t.Errorf("%d of %d streams were woken", total, len(streams))
		}
	})
}
