package watch

import (
	"testing"

	"pinfold/internal/domain/fact"
	"pinfold/internal/security/access"
	"pinfold/internal/vault"
	"pinfold/internal/vault/badgestore"
	"pinfold/internal/vault/cardstore"
	"pinfold/internal/vault/designstore"
	"pinfold/internal/vault/sessionstore"
)

// TestRouting checks that a change marks only the affected topics of the affected streams.
func TestRouting(t *testing.T) {
	u, author := newSubscriptions(), fact.WearerID{9}
	var streams [3]*Subscription // one lists the author's request, one is reading its requests, and one has none
	for i, state := range []RequestState{HasRequests, ReadingRequests, NoRequests} {
		id := byte(i + 1)
		streams[i] = u.Add(&access.Token{Wearer: fact.WearerID{id}, Pin: fact.PinID{id}, Session: fact.SessionID{id}}, Session-1)
		streams[i].SetRequests(state)
		streams[i].Take(0)
	}
	streams[0].Follow(author)
	first, third := fact.WearerID{1}, fact.WearerID{3}
	check := func(change string, want ...Topics) {
		t.Helper()
		for i, s := range streams {
			if got, _ := s.Take(0); got != want[i] {
				t.Errorf("%s: stream %d got topics %b, want %b", change, i, got, want[i])
			}
		}
	}
	read := func(f fact.Fact, wearers ...fact.WearerID) {
		var e fact.Entry
		e.Fact = f
		u.factRead(e, wearers)
	}

	read(fact.TimePassed{})
	check("time", Requests, Requests, 0)
	read(fact.FriendshipFormed{}, first, third)
	check("a friendship", Face|Awards|Friends|Requests|Scans|Packs, 0, Face|Awards|Friends|Scans|Packs)
	for _, f := range []fact.Fact{
		fact.CopyOffered{Wearer: first, Friend: third}, fact.CopiesTraded{From: first, To: third}, fact.OfferEnded{From: first, To: third},
	} {
		read(f)
		check("an offer or its end", Holdings, 0, Holdings)
	}
	read(fact.PackOpened{Wearer: first})
	read(fact.PlaceVisited{Wearer: third})
	check("a pack and a visit", Holdings, 0, Holdings)
	read(fact.EditionsAdopted{})
	check("editions", Editions|Holdings, Editions|Holdings, Editions|Holdings)
	read(fact.StepsReported{}, third)
	check("steps", 0, 0, Face|Days)
	read(fact.Blocked{Wearer: first, Other: third})
	check("a block", Account|Requests|Scans, 0, 0)
	read(fact.PinRetired{}, author)
	check("a retired author", Friends|Requests, Requests, 0)
	u.requestRead(fact.PinID{3}, 1)
	check("a request", 0, 0, Requests)
	u.VaultChanged(vault.Change{Kind: cardstore.Changed, Wearer: author})
	check("a card", Friends|Requests, 0, 0)
	u.VaultChanged(vault.Change{Kind: designstore.Changed, Wearer: third})
	u.VaultChanged(vault.Change{Kind: designstore.Changed, Wearer: author})
	check("two designs", Friends|Requests, 0, Design)
	u.VaultChanged(vault.Change{Kind: badgestore.Changed, Wearer: first})
	u.VaultChanged(vault.Change{Kind: badgestore.Changed, Wearer: third})
	check("two badges", Account|Requests, 0, Account)
	streams[1].FollowScanned(third)
	u.VaultChanged(vault.Change{Kind: badgestore.Changed, Wearer: third})
	check("a scanned badge", 0, Scans, Account)
	streams[1].UnfollowScanned(third)
	u.TeamsChanged()
	check("the teams", Friends|Account, Friends|Account, Friends|Account)
	if !streams[2].TakePeople().Has(author) || streams[2].TakePeople().Has(author) {
		t.Error("a change of teams must mark every friend once")
	}
	u.VaultChanged(vault.Change{Kind: sessionstore.Used, Wearer: first, Session: fact.SessionID{1}})
	check("the stream's own renewal", 0, 0, 0)

	streams[0].Unfollow(author)
	for _, s := range streams {
		s.Postpone(Card)
		s.Close()
	}
	if len(u.all)+len(u.byWearer)+len(u.byPin)+len(u.followers)+len(u.scanners)+len(u.postponed) != 0 {
		t.Errorf("closed subscriptions remain in %+v", u)
	}
}
