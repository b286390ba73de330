// Package rewards is the functional core of the rewards service. Its fold counts each wearer's friends, grants medals and backgrounds as
// the count grows, and ranks the wearers by friend count.
//
// [Core] is the fold, and its comment lists the rules. [AwardsOf], [Leaderboard], [Rank] and [Totals] query the fold's view through a
// [kv.Reader]. [Check] verifies the view's invariants.
package rewards

import (
	"math"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/domain/roster"
	"pinfold/internal/domain/rules"
	"pinfold/services/rewards/trading"
)

// Core is the fold of the rewards service. The zero value is ready to use, and all state is in the view. The fold follows these rules:
//
//  1. FriendshipFormed increments the friend counts of both wearers. FriendshipEnded decrements them, but never below 0. HalfRefused has no
//     effect.
//  2. The fold runs an "award check" (rule 3) for a wearer after each change to their friend count, and when a pin is paired with them (see
//     [roster.Apply]). If a fact changes two counts, the fold handles the wearer with the lower ID first.
//  3. An award check grants the awards that are due for the wearer's friend count under the current rules. It grants backgrounds first,
//     until the wearer has received the number that is due. Each sport in the rules has one background. Backgrounds are granted in the
//     order of the sports, skipping any that the wearer has already received. The check then grants the medals that are due and not yet
//     granted, lowest first. Nothing is due before the first RulesAdopted fact.
//  4. A lower friend count removes no award, and no award is granted twice.
//  5. AwardRevoked takes away the award with the given [AwardID]. The award still counts as granted, so the wearer cannot earn it again.
//     The fact has no effect if the award does not exist or is already revoked.
//  6. BackgroundChosen takes effect only if the wearer holds that background and is not erased. If the chosen background is revoked, the
//     wearer is left without a chosen background.
//  7. After WearerErased, the wearer gets no more awards and is not ranked. The fold keeps updating their friend count, and their awards
//     stay in the totals. Other wearers' friend counts and awards do not change.
//  8. RulesAdopted replaces the rules and derives no facts. The new rules apply at each wearer's next award check. A wearer keeps the
//     backgrounds from earlier rules, and they count towards the number that is due. A sport in the new rules is the same as an earlier
//     sport if their IDs are equal.
//  9. A wearer's collection is complete if they hold the background of every sport in the rules. The fold updates this status only during
//     an award check or when it revokes one of the wearer's awards, and uses the rules in force at that time.
//  10. Package [trading] folds the ownership of trading pins. Its derived facts come after the awards of the same cause.
type Core struct{}

// Name returns the name of the service, "rewards".
func (Core) Name() string { return "rewards" }

// ActsOn returns the fact families that the fold processes: friendship, wearer and roster.
func (Core) ActsOn() []fact.Family { return []fact.Family{fact.Friendship, fact.Wearer, fact.Roster} }

// Derives returns the family of the facts that the fold derives, [fact.Award].
func (Core) Derives() fact.Family { return fact.Award }

// Step applies one fact to the view in tx and returns a derived fact for each award that it grants, followed by those of trading. It returns
// at most 256 facts. That limit holds because a fact gives awards to at most two wearers, each wearer can get three medals and one
// background per sport, and [rules.Check] limits the number of sports. Such a fact ends at most two offers.
func (Core) Step(tx kv.Tx, e fact.Entry) []fact.Fact {
	s := step{tx: tx, cause: e.Seq, rules: inForce(tx)}
	switch f := e.Fact.(type) {
	case fact.FriendshipFormed:
		s.count(f.Lo, oneMore)
		s.count(f.Hi, oneMore)
	case fact.FriendshipEnded:
		s.count(f.Lo, oneLess)
		s.count(f.Hi, oneLess)
	case fact.BackgroundChosen:
		s.choose(f)
	case fact.AwardRevoked:
		s.revoke(f)
	case fact.RulesAdopted:
		adopt(tx, f.Rules)
	case fact.PinRegistered, fact.PinRetired:
		roster.Apply(tx, e)
	case fact.PinPaired:
		if roster.Apply(tx, e) {
			s.pair(f.Wearer)
		}
	case fact.WearerErased:
		if roster.Apply(tx, e) {
			board.Move(tx, f.Wearer, recordOf(tx, f.Wearer).friends, 0)
		}
	}
	return append(s.facts, trading.Step(tx, e)...)
}

// step is one call of Step: what it works with, and what it has derived so far.
type step struct {
	tx    kv.Tx
	cause fact.Seq
	rules ruling
	facts []fact.Fact
}

// count changes a wearer's friend count and does what follows from that.
func (s *step) count(w fact.WearerID, change func(friends uint32) uint32) {
	old := recordOf(s.tx, w)
	rec := old
	rec.friends = change(old.friends)
	if rec.friends == old.friends {
		return
	}
	if !roster.Erased(s.tx, w) {
		board.Move(s.tx, w, old.friends, rec.friends)
		s.check(w, &rec)
		trading.CountFriends(s.tx, w, old.friends, rec.friends)
	}
	s.store(w, old, rec)
}

// oneMore and oneLess stop at the ends. The tap fold never leads beyond them, but a step is total.
func oneMore(friends uint32) uint32 {
	if friends == math.MaxUint32 {
		return friends
	}
	return friends + 1
}

func oneLess(friends uint32) uint32 {
	if friends == 0 {
		return friends
	}
	return friends - 1
}

// pair gives a wearer who was paired with a pin what is due without a friend: the starter backgrounds.
func (s *step) pair(w fact.WearerID) {
	old := recordOf(s.tx, w)
	rec := old
	s.check(w, &rec)
	s.store(w, old, rec)
}

// check gives the wearer all that is due and was not yet given.
func (s *step) check(w fact.WearerID, rec *record) {
	if !s.rules.adopted() {
		return
	}
	if missing := rules.BackgroundsDue(s.rules.Rules, rec.friends) - int(rec.given); missing > 0 {
		s.unlock(w, rec, missing)
	}
	for _, m := range fact.Medals() {
		if m > rec.medal && rules.MedalDue(s.rules.Rules, m, rec.friends) {
			s.give(w, rec, award{medal: m}, fact.MedalAwarded{Wearer: w, Medal: m, Friends: rec.friends})
		}
	}
	rec.complete = s.rules.completedBy(*rec)
}

// unlock gives the wearer n backgrounds. There are as many left: no more are ever due than there are sports.
func (s *step) unlock(w fact.WearerID, rec *record, n int) {
	for sp := range s.rules.notIn(rec.sportsGiven()) {
		s.give(w, rec, award{sport: sp},
			fact.BackgroundUnlocked{Wearer: w, Background: sportID(s.tx, sp), Friends: rec.friends})
		if n--; n == 0 {
			return
		}
	}
}

// give enters an award into the wearer's record, and its fact among those derived.
func (s *step) give(w fact.WearerID, rec *record, a award, f fact.Fact) {
	a.cause, a.index = s.cause, uint8(len(s.facts))
	rec.add(a)
	s.tx.Put(awards, awardKey(a.cause, a.index), w[:])
	s.facts = append(s.facts, f)
}

func (s *step) choose(f fact.BackgroundChosen) {
	if roster.Erased(s.tx, f.Wearer) {
		return
	}
	old := recordOf(s.tx, f.Wearer)
	for _, a := range old.all() {
		if a.medal == 0 && !a.revoked && sportID(s.tx, a.sport) == f.Background {
			rec := old
			rec.chosen = a.sport
			s.store(f.Wearer, old, rec)
			return
		}
	}
}

func (s *step) revoke(f fact.AwardRevoked) {
	w, ok := awardedTo(s.tx, f.Cause, f.Index)
	if !ok {
		return
	}
	old := recordOf(s.tx, w)
	for i, a := range old.all() {
		if a.cause == f.Cause && uint32(a.index) == f.Index && !a.revoked {
			rec := old
			rec.revoke(i, a)
			rec.complete = s.rules.completedBy(rec)
			s.store(w, old, rec)
			return
		}
	}
}

// store replaces the wearer's record and brings the totals up to date.
func (s *step) store(w fact.WearerID, old, rec record) {
	if rec.head == old.head {
		return // nor did the awards change, which are counted in the head
	}
	s.tx.Put(wearers, w[:], rec.encode())
	moveTotals(s.tx, old.head, rec.head)
}
