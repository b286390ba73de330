package cells

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/domain/statement"
	"pinfold/internal/storage/fold"
	"pinfold/internal/storage/view"
	"pinfold/services/rewards"
	"pinfold/services/tap"
)

// check holds the cells, to which nothing more comes, against each other and against one log.
func (w *world) check() error {
	held := map[receipt]bool{}
	for _, c := range w.pairs {
		for e := range c.entries(0, c.last(), fact.Tap) {
			if f, ok := e.Fact.(fact.HalfReported); ok {
				held[receipt{c, f.Half}] = true
			}
		}
	}
	for _, r := range w.receipts {
		if !held[r] {
			return fmt.Errorf("a phone was told that a half is stored, and %s does not hold it", r.at.name)
		}
	}
	for _, to := range w.wearers {
		for _, from := range w.pairs {
			if err := crossed(from, to); err != nil {
				return err
			}
		}
	}
	one := w.inOneLog()
	for _, p := range w.people {
		if err := w.compare(p, one); err != nil {
			return fmt.Errorf("%s: %w", p.name, err)
		}
	}
	return errors.Join(w.checkViews(), w.checkRetired())
}

// crossed checks that a cell of wearers holds of a cell of pairs all friendships that concern it, each once, in their order, and as
// they stand there. An audit needs no more than the two logs to do so.
func crossed(from, to *cell) error {
	want := from.boundFor(to, 0, math.MaxInt)
	for e := range to.entries(0, to.last(), fact.Friendship) {
		if e.Derivation.Index != uint32(from.number) {
			continue
		}
		if len(want) == 0 || want[0] != e.Record {
			return fmt.Errorf("sequence %d of %s is not what follows next from %s", e.Seq, to.name, from.name)
		}
		want = want[1:]
	}
	if len(want) > 0 {
		return fmt.Errorf("%d friendships of %s never came to %s", len(want), from.name, to.name)
	}
	return nil
}

// oneLog is what one log makes of what the cells were told.
type oneLog struct {
	tap, rewards *view.Memory
	last         fact.Seq
	changes      map[[2]fact.WearerID][]fact.Fact // friendships formed and ended, by pair
	ended        bool                             // one of them at least
}

// add folds a fact that was reported, and what follows from it, and returns its sequence.
func (o *oneLog) add(f fact.Fact) fact.Seq {
	o.last++
	reported := fact.Entry{Seq: o.last, Record: fact.Record{Fact: f}}
	entries := []fact.Entry{reported}
	for _, d := range step(o.tap, tap.Core{}, reported) {
		o.last++
		entries = append(entries, fact.Entry{Seq: o.last, Record: fact.Record{Fact: d}})
		if lo, hi, changes := pairIn(d); changes {
			pair := [2]fact.WearerID{lo, hi}
			o.changes[pair] = append(o.changes[pair], d)
			_, ended := d.(fact.FriendshipEnded)
			o.ended = o.ended || ended
		}
	}
	for _, e := range entries {
		step(o.rewards, rewards.Core{}, e)
	}
	return reported.Seq
}

func step(v *view.Memory, core fold.Core, e fact.Entry) (derived []fact.Fact) {
	_ = v.Update(func(tx kv.Tx) error { derived = core.Step(tx, e); return nil }) // a memory takes what a core writes
	return derived
}

// place is where a fact stands in the cells of pairs.
type place struct {
	cell *cell
	seq  fact.Seq
}

// told is a fact that was reported to a cell of pairs.
type told struct {
	place
	stored fact.UnixMilli
	fact   fact.Fact
	round  int // 0 with all others, 1 what ends the service of a pin, 2 what was refused for that
}

// inOneLog tells one log what the cells of pairs were told, in the order in which they stored it, but for this: a pin is retired and a
// wearer erased behind all that some cell still took of them, and what a cell refused for that comes behind it.
func (w *world) inOneLog() *oneLog {
	one := &oneLog{tap: view.NewMemory(), rewards: view.NewMemory(), changes: map[[2]fact.WearerID][]fact.Fact{}}
	one.add(fact.RulesAdopted{Rules: ruling()})
	for _, p := range w.people {
		for _, f := range p.introduction() {
			one.add(f)
		}
	}
	var all []told
	for _, c := range w.pairs {
		all = append(all, c.told()...)
	}
	slices.SortFunc(all, func(a, b told) int { return cmp.Or(a.round-b.round, cmp.Compare(a.stored, b.stored)) })
	seqs := map[place]fact.Seq{}
	for _, f := range all {
		seqs[f.place] = one.add(renamed(f.fact, func(seq fact.Seq) fact.Seq {
			if there, ok := seqs[place{f.cell, seq}]; ok || seq == 0 {
				return there
			}
			return math.MaxUint64 // what it named is not there any more
		}))
	}
	return one
}

// told returns what was reported to the cell.
func (c *cell) told() (all []told) {
	type author struct {
		tap fact.TapID
		pin fact.PinID
	}
	authorOf := func(h fact.Half) author { return author{statement.TapID(h), h.Pin} }
	halves, refused := map[fact.Seq]author{}, map[author]bool{}
	for e := range c.entries(0, c.last(), fact.Tap, fact.Roster, fact.Friendship) {
		one := told{place: place{c, e.Seq}, stored: e.Stored, fact: e.Fact}
		switch f := e.Fact.(type) {
		case fact.HalfReported:
			halves[e.Seq] = authorOf(f.Half)
		case fact.PinRetired, fact.WearerErased:
			one.round = 1
		case fact.HalfRefused:
			// Where the wearer was erased before the pin was introduced, the pin counts as unpaired.
			if f.Refusal == fact.RefusedRetiredPin || f.Refusal == fact.RefusedUnpairedPin {
				refused[halves[f.Half]] = true
			}
		}
		if !e.Fact.Family().Derived() {
			all = append(all, one)
		}
	}
	for i := range all {
		if f, ok := all[i].fact.(fact.HalfReported); ok && refused[authorOf(f.Half)] {
			all[i].round = 2
		}
	}
	return all
}

// renamed returns a command that names what it changes by other sequences.
func renamed(f fact.Fact, name func(fact.Seq) fact.Seq) fact.Fact {
	switch f := f.(type) {
	case fact.Unfriended:
		f.Friendship = name(f.Friendship)
		return f
	case fact.FriendshipRevoked:
		f.Friendship = name(f.Friendship)
		return f
	case fact.Blocked:
		f.After = name(f.After)
		return f
	case fact.Unblocked:
		f.After = name(f.After)
		return f
	}
	return f
}

// compare holds what a wearer has at home against one log. The same friendships must have been formed and ended, each pair's in the same
// order, and the awards be what these changes give in the order in which they came home. Where none was ended, that order makes no
// difference: then they must be those that the one log gives.
func (w *world) compare(p *person, one *oneLog) error {
	home, alone := w.home(p.wearer), &oneLog{tap: view.NewMemory(), rewards: view.NewMemory()}
	tell := func(f fact.Fact) {
		alone.last++
		step(alone.rewards, rewards.Core{}, fact.Entry{Seq: alone.last, Record: fact.Record{Fact: f}})
	}
	tell(fact.RulesAdopted{Rules: ruling()})
	for _, f := range p.introduction() {
		tell(f)
	}
	arrived, erased := map[[2]fact.WearerID]int{}, false
	for e := range home.entries(0, home.last(), fact.Friendship, fact.Roster) {
		if f, ok := e.Fact.(fact.WearerErased); ok && f.Wearer == p.wearer {
			tell(f)
			erased = true
		}
		lo, hi, changes := pairIn(e.Fact)
		if !changes || lo != p.wearer && hi != p.wearer {
			continue
		}
		pair := [2]fact.WearerID{lo, hi}
		n := arrived[pair]
		if n == len(one.changes[pair]) || !same(e.Fact, one.changes[pair][n]) {
			return fmt.Errorf("one log does not lead to %T, sequence %d of %s", e.Fact, e.Seq, home.name)
		}
		tell(one.changes[pair][n])
		arrived[pair]++
	}
	for pair, changes := range one.changes {
		if (pair[0] == p.wearer || pair[1] == p.wearer) && arrived[pair] != len(changes) {
			return fmt.Errorf("%d changes of a friendship came home, and one log has %d", arrived[pair], len(changes))
		}
	}
	got, want := awardsIn(home.services[0].view, p), awardsIn(alone.rewards, p)
	if got != want {
		return fmt.Errorf("has %s, and one log would have given %s", got, want)
	}
	if want = awardsIn(one.rewards, p); got != want && !one.ended && !erased {
		return fmt.Errorf("has %s, and the one log of all gives %s", got, want)
	}
	return nil
}

// same reports whether two changes of a friendship are the same but for sequences.
func same(a, b fact.Fact) bool {
	switch a := a.(type) {
	case fact.FriendshipFormed:
		b, ok := b.(fact.FriendshipFormed)
		return ok && a.Tap == b.Tap
	case fact.FriendshipEnded:
		b, ok := b.(fact.FriendshipEnded)
		return ok && a.Ending == b.Ending
	}
	return false
}

// awardsIn tells what a wearer has.
func awardsIn(v *view.Memory, p *person) (text string) {
	_ = v.View(func(r view.Reader) error { // it fails where f does
		a := rewards.AwardsOf(r, p.wearer)
		text = fmt.Sprintf("%d friends", a.Friends)
		for _, m := range a.Medals {
			text += fmt.Sprint(", ", m.Medal)
		}
		for _, b := range a.Backgrounds {
			text += ", " + b.Sport
		}
		return nil
	})
	return text
}

// checkViews checks that each view holds together.
func (w *world) checkViews() error {
	var errs []error
	for i := range w.pairs {
		errs = append(errs, w.pairs[i].services[0].view.View(func(r view.Reader) error { return tap.Check(r) }),
			w.wearers[i].services[0].view.View(func(r view.Reader) error { return rewards.Check(r) }))
	}
	return errors.Join(errs...)
}

// checkRetired checks that no cell forms a friendship by a half that came behind the retirement of its pin.
func (w *world) checkRetired() error {
	for _, c := range w.pairs {
		retired, authors := map[fact.PinID]bool{}, map[fact.Seq]fact.PinID{}
		for e := range c.entries(0, c.last(), fact.Tap, fact.Roster, fact.Friendship) {
			switch f := e.Fact.(type) {
			case fact.PinRetired:
				retired[f.Pin] = true
			case fact.HalfReported:
				if retired[f.Half.Pin] {
					authors[e.Seq] = f.Half.Pin
				}
			case fact.FriendshipFormed:
				if pin, late := authors[e.Derivation.Cause]; late {
					return fmt.Errorf("sequence %d of %s is a friendship by pin %v, which was retired before", e.Seq, c.name, pin)
				}
			}
		}
	}
	return nil
}
