package audit

import (
	"bytes"
	"context"
	"fmt"
	"iter"
	"slices"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/view"
	"pinfold/services/rewards"
	"pinfold/services/steps"
	"pinfold/services/tap"
)

// Outcome holds the total numbers of friendships, awards and step goals after [WhatIf] has replayed the whole log under one set of rules.
// It is unrelated to the outcome of a half.
type Outcome struct {
	Friendships       uint64 `json:"friendships"`        // friendships that still exist
	FriendshipsFormed uint64 `json:"friendships_formed"` // friendships ever formed, including ended ones
	Bronze            uint64 `json:"bronze"`             // bronze medals held
	Silver            uint64 `json:"silver"`             // silver medals held
	Gold              uint64 `json:"gold"`               // gold medals held
	Backgrounds       uint64 `json:"backgrounds"`        // backgrounds held
	StepGoals         uint64 `json:"step_goals"`         // daily step goals reached, summed over all wearers
}

// Change describes what one wearer would gain and lose under the alternative rules of [WhatIf].
type Change struct {
	Wearer            string   `json:"wearer"`                       // wearer's id
	FriendsBefore     uint32   `json:"friends_before"`               // friend count under the log's own rules
	FriendsAfter      uint32   `json:"friends_after"`                // friend count under the alternative rules
	MedalsGained      []string `json:"medals_gained,omitempty"`      // medals held only under the alternative rules, lowest first
	MedalsLost        []string `json:"medals_lost,omitempty"`        // medals held only under the log's own rules, lowest first
	BackgroundsGained []string `json:"backgrounds_gained,omitempty"` // ids of the backgrounds gained, in the order awarded
	BackgroundsLost   []string `json:"backgrounds_lost,omitempty"`   // ids of the backgrounds lost, in the order awarded
	GoalsGained       int      `json:"goals_gained,omitempty"`       // days whose step goal is reached only under the alternative rules
	GoalsLost         int      `json:"goals_lost,omitempty"`         // days whose step goal is reached only under the log's own rules
}

// WhatIfResult holds the totals of friendships, awards and step goals that [WhatIf] computed under the log's own rules and under the
// alternative rules. [WhatIfResult.Changes] lists the differences for each wearer.
type WhatIfResult struct {
	Facts  uint64  // number of facts in the log
	Before Outcome // totals under the log's own rules, including derived facts that the services had yet to append
	After  Outcome // totals under the alternative rules

	wearers []fact.WearerID // all who were paired with a pin, ascending
	stores  []view.Store
}

// WhatIf shows how friendships, awards and step goals would differ under other rules. It replays the log twice, under the recorded rules
// and under alternative rules, and compares the results.
//
// The function change supplies the alternative rules. WhatIf calls it with the rules of each RulesAdopted fact. The returned rules must be
// valid. They must not change the time zone for any time up to the log's last fact.
//
// Both replays compute the derived facts again, because those facts depend on the rules. The tap and steps folds process the reported
// facts. The tap fold's output is queued for the rewards fold, and the friendship facts in the log only control when the queue advances. At
// each such fact, the rewards fold receives the queued facts that were derived no later than that one. This timing makes the replay under
// the recorded rules reproduce the log's derived facts. That replay also includes derived facts that the services had not yet appended.
//
// Commands refer to friendships and awards by sequence, and these sequences can differ under the alternative rules. WhatIf therefore
// translates each command. A command that ended a friendship applies to the friendship of the same two wearers, whichever tap formed it. A
// command that revoked an award applies to the same medal or background of the same wearer. A translated command is ignored if the original
// had no effect. It is also ignored if its friendship or award does not exist yet under the alternative rules. That friendship or award can
// still be created later. Trading commands need no translation, because they name only reported facts.
//
// WhatIf holds the state of both replays in memory. It returns any error from the iterator, the change function or ctx. It can also fail
// with an [*eventlog.DecodeError] or an error that wraps [ErrLegacySteps].
func WhatIf(ctx context.Context, messages iter.Seq2[eventlog.Message, error], change func(fact.Rules) (fact.Rules, error)) (*WhatIfResult, error) {
	return Replay{}.WhatIf(ctx, messages, change)
}

// WhatIf is like the package-level function [WhatIf], but uses the options in o. The options apply to both replays.
func (o Replay) WhatIf(ctx context.Context, messages iter.Seq2[eventlog.Message, error], change func(fact.Rules) (fact.Rules, error)) (*WhatIfResult, error) {
	w := &whatIf{change: change, before: &chain{made: madeUp}, after: &chain{made: madeUp}, stepRule: stepRule{legacy: o.LegacySteps}}
	var stores []view.Store
	for range 2 * viewsOfChain {
		stores = append(stores, view.NewMemory())
	}
	err := replay(ctx, messages, stores, func(txs []kv.Tx, m eventlog.Message) (bool, error) {
		w.open(txs)
		return true, w.take(m)
	})
	if err != nil {
		return nil, err
	}
	if err := updateAll(stores, nil, func(txs []kv.Tx) error { w.open(txs); w.end(); return nil }); err != nil {
		return nil, err
	}
	slices.SortFunc(w.wearers, func(a, b fact.WearerID) int { return bytes.Compare(a[:], b[:]) })
	result := &WhatIfResult{Facts: w.facts, wearers: slices.Compact(w.wearers), stores: stores}
	err = viewAll(stores, nil, func(views []view.Reader) {
		before, after := sides(views)
		result.Before, result.After = before.outcome(), after.outcome()
	})
	return result, err
}

// Changes yields a [Change] for each wearer who would gain or lose something under the alternative rules, ordered by the bytes of the
// wearer's id.
func (r *WhatIfResult) Changes() iter.Seq[Change] {
	return func(yield func(Change) bool) {
		_ = viewAll(r.stores, nil, func(views []view.Reader) { // the views of memory do not fail
			before, after := sides(views)
			for _, w := range r.wearers {
				if c, any := changeOf(w, before, after); any && !yield(c) {
					return
				}
			}
		})
	}
}

// whatIf is a WhatIf on its way through the log.
type whatIf struct {
	change        func(fact.Rules) (fact.Rules, error)
	before, after *chain
	stepRule      stepRule
	facts         uint64
	last          fact.UnixMilli  // the latest at which a fact was stored
	zone          otherZone       // of the other rules, the first one to be reached
	wearers       []fact.WearerID // each once for each pairing
}

// otherZone is that of rules that were adopted at a sequence and differ from the log's from an instant on. 0 = there is none.
type otherZone struct {
	adopted fact.Seq
	from    fact.UnixMilli
}

func (w *whatIf) open(txs []kv.Tx) {
	w.before.open(txs[:viewsOfChain])
	w.after.open(txs[viewsOfChain:])
}

func (w *whatIf) take(m eventlog.Message) error {
	w.facts++
	w.last = max(w.last, m.Stored)
	if err := w.stepRule.observe(w.before.steps, m); err != nil {
		return err
	}
	if m.Family != fact.Award && m.Family != fact.Goal { // nothing is folded from them
		if err := w.fold(m); err != nil {
			return err
		}
	}
	if w.zone.adopted != 0 && w.last >= w.zone.from {
		return rulesError(w.zone.adopted, errZone)
	}
	return nil
}

func (w *whatIf) fold(m eventlog.Message) error {
	e, err := m.Decode()
	if err != nil {
		return err
	}
	if f, ok := e.Fact.(fact.PinPaired); ok {
		w.wearers = append(w.wearers, f.Wearer)
	}
	other := e
	if other.Fact, err = w.otherwise(e); err != nil {
		return err
	}
	w.before.take(e, w.stepRule.core())
	w.after.take(other, w.stepRule.core())
	return nil
}

func rulesError(adopted fact.Seq, err error) error {
	return fmt.Errorf("rules adopted at sequence %d: %w", adopted, err)
}

func (w *whatIf) end() {
	w.before.drain()
	w.after.drain()
}

// otherwise returns what stands in the place of a fact on the other side.
func (w *whatIf) otherwise(e fact.Entry) (fact.Fact, error) {
	switch f := e.Fact.(type) {
	case fact.RulesAdopted:
		other, from, differ, err := otherRules(f.Rules, w.change)
		if err != nil {
			return nil, rulesError(e.Seq, err)
		}
		if differ && (w.zone.adopted == 0 || from < w.zone.from) {
			w.zone = otherZone{e.Seq, from}
		}
		f.Rules = other
		return f, nil
	case fact.Unfriended:
		f.Friendship = w.sameFriendship(f.Friendship)
		return f, nil
	case fact.FriendshipRevoked:
		f.Friendship = w.sameFriendship(f.Friendship)
		return f, nil
	case fact.AwardRevoked:
		same := w.sameAward(rewards.AwardID{Cause: f.Cause, Index: f.Index})
		f.Cause, f.Index = same.Cause, same.Index
		return f, nil
	}
	return e.Fact, nil
}

// sameFriendship returns the other side's friendship of the pair that has this one; 0, which names none, if either is
// not current.
func (w *whatIf) sameFriendship(cause fact.Seq) fact.Seq {
	f, known := tap.FriendshipByCause(w.before.tap, cause)
	if !known || !f.Current() {
		return 0
	}
	same, _ := tap.FriendshipOf(w.after.tap, f.Lo, f.Hi)
	return same.Cause
}

// sameAward returns the other side's award of the wearer who holds this one; zero, which names none, if either is not
// held.
func (w *whatIf) sameAward(id rewards.AwardID) rewards.AwardID {
	wearer, known := rewards.AwardedTo(w.before.rewards, id)
	if !known {
		return rewards.AwardID{}
	}
	mine, others := rewards.AwardsOf(w.before.rewards, wearer), rewards.AwardsOf(w.after.rewards, wearer)
	for _, m := range mine.Medals {
		if i := slices.IndexFunc(others.Medals, func(o rewards.Medal) bool { return o.Medal == m.Medal }); m.Award == id && i >= 0 {
			return others.Medals[i].Award
		}
	}
	for _, b := range mine.Backgrounds {
		same := func(o rewards.Background) bool { return o.Sport == b.Sport && !o.Revoked }
		if i := slices.IndexFunc(others.Backgrounds, same); b.Award == id && !b.Revoked && i >= 0 {
			return others.Backgrounds[i].Award
		}
	}
	return rewards.AwardID{}
}

// chain is one side: the folds, rewards fed by tap.
type chain struct {
	tap, rewards, steps kv.Tx // of the transaction that is open

	waiting []fact.Record // of tap, which rewards was not given yet
	made    fact.Seq      // the last sequence that was made up
}

const (
	viewsOfChain = 3
	// madeUp stands before the sequences of derived facts that were not recorded, behind those of any log.
	madeUp fact.Seq = 1 << 63
)

func (c *chain) open(txs []kv.Tx) { c.tap, c.rewards, c.steps = txs[0], txs[1], txs[2] }

// take folds a fact of the log.
func (c *chain) take(e fact.Entry, stepsCore steps.Core) {
	if e.Fact.Family() == fact.Friendship {
		c.meet(e)
		return
	}
	derived := feed(tap.Core{}, c.tap, e)
	for i, f := range derived {
		d := fact.Derivation{Cause: e.Seq, Index: uint32(i), Count: uint32(len(derived))}
		c.waiting = append(c.waiting, fact.Record{Fact: f, Derivation: d})
	}
	feed(rewards.Core{}, c.rewards, e)
	feed(stepsCore, c.steps, e)
}

// meet gives rewards what was derived up to the place of the recorded fact. The fact itself keeps its sequence, by which
// commands name the awards that follow from it.
func (c *chain) meet(recorded fact.Entry) {
	for len(c.waiting) > 0 && !c.waiting[0].Derivation.After(recorded.Derivation) {
		next := fact.Entry{Seq: recorded.Seq, Stored: recorded.Stored, Record: c.waiting[0]}
		if next.Record != recorded.Record {
			next.Seq = c.makeUp()
		}
		c.waiting = c.waiting[1:]
		feed(rewards.Core{}, c.rewards, next)
	}
}

// drain gives rewards what has no recorded fact at or behind its place.
func (c *chain) drain() {
	for _, r := range c.waiting {
		feed(rewards.Core{}, c.rewards, fact.Entry{Seq: c.makeUp(), Record: r})
	}
	c.waiting = nil
}

func (c *chain) makeUp() fact.Seq {
	c.made++
	return c.made
}

// side reads one side.
type side struct{ tap, rewards, steps view.Reader }

func sides(views []view.Reader) (before, after side) {
	return side{views[0], views[1], views[2]}, side{views[3], views[4], views[5]}
}

func (s side) outcome() Outcome {
	friends, given := tap.Totals(s.tap), rewards.Totals(s.rewards)
	return Outcome{
		Friendships: friends.Friendships, FriendshipsFormed: friends.FriendshipsFormed,
		Bronze: given.Bronze, Silver: given.Silver, Gold: given.Gold, Backgrounds: given.Backgrounds,
		StepGoals: steps.Totals(s.steps).Goals,
	}
}

// changeOf returns what the wearer would gain and lose, and whether that is anything.
func changeOf(w fact.WearerID, before, after side) (Change, bool) {
	old, other := rewards.AwardsOf(before.rewards, w), rewards.AwardsOf(after.rewards, w)
	c := Change{Wearer: w.String(), FriendsBefore: old.Friends, FriendsAfter: other.Friends}
	c.MedalsGained, c.MedalsLost = gains(medalsHeld(old), medalsHeld(other))
	c.BackgroundsGained, c.BackgroundsLost = gains(backgroundsHeld(old), backgroundsHeld(other))
	gained, lost := gains(goalsReached(before.steps, w), goalsReached(after.steps, w))
	c.GoalsGained, c.GoalsLost = len(gained), len(lost)
	same := c.FriendsBefore == c.FriendsAfter && len(c.MedalsGained)+len(c.MedalsLost) == 0 &&
		len(c.BackgroundsGained)+len(c.BackgroundsLost)+c.GoalsGained+c.GoalsLost == 0
	return c, !same
}

// gains returns what is in after only, and what is in before only.
func gains[T comparable](before, after []T) (gained, lost []T) {
	without := func(list, not []T) (rest []T) {
		for _, x := range list {
			if !slices.Contains(not, x) {
				rest = append(rest, x)
			}
		}
		return rest
	}
	return without(after, before), without(before, after)
}

func medalsHeld(a rewards.Awards) (names []string) {
	for _, m := range a.Medals {
		names = append(names, m.Medal.String())
	}
	return names
}

func backgroundsHeld(a rewards.Awards) (sports []string) {
	for _, b := range a.Backgrounds {
		if !b.Revoked {
			sports = append(sports, b.Sport)
		}
	}
	return sports
}

func goalsReached(r kv.Reader, w fact.WearerID) (days []fact.Day) {
	for _, d := range allDays(r, w) {
		if d.GoalReached {
			days = append(days, d.Day)
		}
	}
	return days
}
