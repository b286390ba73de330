package watch

import (
	"cmp"

	"pinfold/internal/domain/fact"
	"pinfold/internal/vault"
	"pinfold/internal/vault/badgestore"
	"pinfold/internal/vault/cardstore"
	"pinfold/internal/vault/choicestore"
	"pinfold/internal/vault/designstore"
	"pinfold/internal/vault/invitationstore"
	"pinfold/internal/vault/notestore"
	"pinfold/internal/vault/restrictionstore"
	"pinfold/internal/vault/scanstore"
	"pinfold/internal/vault/sessionstore"
)

// factRead marks the topics that a fact may change. wearers are those whose face it may change.
func (u *Subscriptions) factRead(e fact.Entry, wearers []fact.WearerID) {
	u.mu.Lock()
	defer u.mu.Unlock()
	own := Face | Awards
	switch f := e.Fact.(type) {
	case fact.FriendshipFormed, fact.FriendshipEnded:
		own |= Friends | Packs | heldRequests
		u.markRelation(wearers[0], wearers[1], e.Seq)
		u.markRelation(wearers[1], wearers[0], e.Seq)
	case fact.StepsReported, fact.StepGoalReached:
		own = Face | Days
	case fact.PinPaired:
		own |= Account
	case fact.PinRetired, fact.WearerErased:
		own |= Account | Session
		u.withdrew(wearers[0], e.Seq)
	case fact.Blocked:
		u.byWearer.mark(f.Wearer, Account|heldRequests, e.Seq)
		u.byWearer.mark(f.Other, heldRequests, e.Seq)
		u.markRelation(f.Wearer, f.Other, e.Seq)
	case fact.Unblocked:
		u.byWearer.mark(f.Wearer, Account, e.Seq)
		u.markRelation(f.Wearer, f.Other, e.Seq)
	case fact.AwardRevoked:
		u.markAll(Face|Awards, e.Seq)
	case fact.RulesAdopted:
		u.markAll(Face|Awards|Days|Requests|Games|Brand|Holdings, e.Seq)
	case fact.TimePassed: // only the tap service knows when a request expires
		u.markAll(heldRequests, e.Seq)
	case fact.TimeCorrected: // it can reopen the Games
		u.markAll(Requests, e.Seq)
	case fact.EditionsAdopted:
		u.markAll(Editions|Holdings, e.Seq)
	}
	for _, w := range traders(e.Fact) {
		u.byWearer.mark(w, Holdings, cmp.Or(e.Derivation.Cause, e.Seq)) // the view changes with the cause
	}
	for _, w := range wearers {
		u.byWearer.mark(w, own, e.Seq)
	}
}

// traders returns the wearers whose holdings a trading fact may change.
func traders(f fact.Fact) []fact.WearerID {
	switch f := f.(type) {
	case fact.PackOpened:
		return []fact.WearerID{f.Wearer}
	case fact.PlaceVisited:
		return []fact.WearerID{f.Wearer}
	case fact.CopyOffered:
		return []fact.WearerID{f.Wearer, f.Friend}
	case fact.CopiesTraded:
		return []fact.WearerID{f.From, f.To}
	case fact.OfferEnded:
		return []fact.WearerID{f.From, f.To}
	}
	return nil
}

// withdrew marks the lists that may contain a wearer who was erased or restricted, or whose pin was retired.
func (u *Subscriptions) withdrew(w fact.WearerID, seq fact.Seq) {
	u.markFollowers(w, seq)
	for s := range u.all {
		if s.requests == ReadingRequests {
			s.mark(Requests, seq)
		}
	}
}

func (u *Subscriptions) markFollowers(w fact.WearerID, seq fact.Seq) {
	u.Profiles.forget(w)
	for _, s := range u.followers[w] {
		s.markPerson(w, Friends|heldRequests, seq)
	}
	u.scanners.mark(w, Scans, seq)
}

// markRelation marks a wearer's scans after their relation to another wearer has changed. A scan of that wearer may have no known owner yet.
func (u *Subscriptions) markRelation(w, other fact.WearerID, seq fact.Seq) {
	for _, s := range u.byWearer[w] {
		if s.topics&Scans != 0 {
			s.markPerson(other, Scans, seq)
		}
	}
}

// requestRead marks the requests of the pin that a QR half names.
func (u *Subscriptions) requestRead(peer fact.PinID, seq fact.Seq) {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.byPin.mark(peer, Requests, seq)
}

// VaultChanged marks the topics that show a vault record.
func (u *Subscriptions) VaultChanged(c vault.Change) {
	u.mu.Lock()
	defer u.mu.Unlock()
	switch c.Kind {
	case cardstore.Changed:
		u.byWearer.mark(c.Wearer, Card, 0)
		u.markFollowers(c.Wearer, 0)
	case designstore.Changed:
		u.byWearer.mark(c.Wearer, Design, 0)
		u.markFollowers(c.Wearer, 0)
	case choicestore.Changed:
		u.byWearer.mark(c.Wearer, Holdings, 0)
		u.markFollowers(c.Wearer, 0)
	case badgestore.Changed:
		u.byWearer.mark(c.Wearer, Account|heldRequests, 0)
		u.scanners.mark(c.Wearer, Scans, 0)
	case invitationstore.Changed: // it has badges, and decides the team
		u.byWearer.mark(c.Wearer, Account|heldRequests, 0)
		u.markFollowers(c.Wearer, 0)
	case restrictionstore.Changed:
		u.byWearer.mark(c.Wearer, Account|heldRequests, 0)
		u.withdrew(c.Wearer, 0)
	case restrictionstore.SuspensionImposed: // it hides the wearer's offers
		u.markAll(Holdings, 0)
	case restrictionstore.SuspensionLifted: // no stream follows the author of a hidden request or offer
		u.markAll(Requests|Holdings, 0)
	case notestore.Changed:
		for _, s := range u.byWearer[c.Wearer] {
			s.markPerson(c.About, Friends|heldRequests, 0)
		}
	case scanstore.Changed:
		u.byWearer.mark(c.Wearer, Scans, 0)
	case sessionstore.Used:
		for _, s := range u.byWearer[c.Wearer] {
			if s.token.Session != c.Session {
				s.mark(Account, 0)
			}
		}
	case vault.AccountChanged:
		u.byWearer.mark(c.Wearer, Account|Session, 0)
	}
}
