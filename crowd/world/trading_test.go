package world

import (
	"encoding/binary"
	"fmt"
	"maps"
	"slices"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/storage/view"
	"pinfold/services/rewards/trading"
)

// The places among the simulation's editions.
const openPlace, rarePlace fact.EditionID = 4, 5

// editions returns rules under which copies run out within a run.
func editions(rare uint32) fact.Editions {
	return fact.Editions{Packs: fact.Packs{Size: 2, Waiting: 2, PerDay: 2}, List: []fact.Edition{
		{ID: 1, Series: 1, Weight: 3},
		{ID: 2, Series: 1, Weight: 2},
		{ID: 3, Series: 1, Weight: 2, Limit: rare},
		{ID: openPlace},
		{ID: rarePlace, Limit: rare},
	}}
}

// trade writes a few trading commands. They are based on the view of one rewards replica, which may be far behind, so they often repeat or
// contradict each other. A gateway's trading handlers need the vault, and do not run here.
func (w *world) trade() {
	var commands []fact.Fact
	_ = w.services["rewards"][w.rng.IntN(2)].disk.View(func(r view.Reader) error { // it fails where f does
		for range 1 + w.rng.IntN(4) {
			commands = append(commands, w.tradingCommand(r, w.anyone().wearer))
		}
		return nil
	})
	w.say("trading: %+v", commands)
	w.write(commands...)
}

func (w *world) tradingCommand(r kv.Reader, p fact.WearerID) fact.Fact {
	day := fact.Day(w.steps / 500)
	copies, offers := trading.CopiesOf(r, p), trading.OffersOf(r, p)
	_, adopted := trading.InForce(r)
	switch n := w.rng.IntN(20); {
	case n == 0 || adopted == 0 && n < 4:
		return fact.EditionsAdopted{Editions: editions(1 + w.rng.Uint32N(3)), After: adopted}
	case n < 15 && len(offers) > 0:
		o := offers[w.rng.IntN(len(offers))]
		return fact.OfferAnswered{Wearer: o.To, Offer: o.ID, Accept: n > 2}
	case n < 15 && len(copies) > 0:
		return fact.CopyOffered{Wearer: p, Friend: w.anyone().wearer, Copy: copies[w.rng.IntN(len(copies))], Wanted: fact.EditionID(w.rng.IntN(3))}
	case n%3 == 0:
		return fact.PlaceVisited{Wearer: p, Edition: []fact.EditionID{openPlace, rarePlace}[w.rng.IntN(2)], Day: day}
	}
	f := fact.PackOpened{Wearer: p, Day: day}
	_, _, f.Pack = trading.PacksOf(r, p, day)
	binary.BigEndian.PutUint64(f.Random[:], w.rng.Uint64())
	return f
}

// ledger checks conservation from the log's derived facts alone.
type ledger struct {
	owners map[fact.Copy]fact.WearerID
	issued map[fact.EditionID]uint32
	erased map[fact.WearerID]bool
}

func newLedger() ledger {
	return ledger{owners: map[fact.Copy]fact.WearerID{}, issued: map[fact.EditionID]uint32{}, erased: map[fact.WearerID]bool{}}
}

func (l ledger) enter(e fact.Entry) error {
	switch f := e.Fact.(type) {
	case fact.WearerErased:
		l.erased[f.Wearer] = true
	case fact.CopyIssued:
		if l.issued[f.Copy.Edition]++; f.Copy.Number != l.issued[f.Copy.Edition] || f.Limit != 0 && f.Copy.Number > f.Limit {
			return fmt.Errorf("sequence %d issues copy %v out of order, or beyond the limit of %d", e.Seq, f.Copy, f.Limit)
		}
		l.owners[f.Copy] = f.Wearer
	case fact.CopiesTraded:
		swap := f.Returned != fact.Copy{}
		if l.owners[f.Given] != f.From || swap && l.owners[f.Returned] != f.To {
			return fmt.Errorf("sequence %d moves a copy that its giver does not own: %+v", e.Seq, f)
		}
		if l.owners[f.Given] = f.To; swap {
			l.owners[f.Returned] = f.From
		}
	}
	return nil
}

// compare checks that the wearers in a final view have exactly the ledger's copies.
func (l ledger) compare(r kv.Reader, people []*person) error {
	want, got := maps.Clone(l.owners), map[fact.Copy]fact.WearerID{}
	maps.DeleteFunc(want, func(_ fact.Copy, owner fact.WearerID) bool { return l.erased[owner] })
	var all []fact.Copy
	for _, p := range people {
		for _, c := range trading.CopiesOf(r, p.wearer) {
			got[c], all = p.wearer, append(all, c)
		}
	}
	if len(all) != len(want) || !maps.Equal(got, want) {
		return fmt.Errorf("wearers own the copies %v, but the log gives them %v", all, slices.Collect(maps.Keys(want)))
	}
	return nil
}
