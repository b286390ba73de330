package trading

import (
	"fmt"
	"slices"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/domain/roster"
)

// Check returns the first violation of the view's invariants:
//
//  1. No copy has two owners, an erased owner, or a number that was not issued.
//  2. Each edition's issued copies are within its limit, and are either owned or retired.
//  3. The sender of an open offer owns its copy, and both indexes list exactly the open offers.
func Check(r kv.Reader) error {
	owned := map[fact.EditionID][]uint32{}
	for key := range r.Scan(bucketCopies, nil, nil) {
		w := fact.WearerID(key)
		if roster.Erased(r, w) {
			return fmt.Errorf("wearer %v: erased, but owns copies", w)
		}
		for _, c := range CopiesOf(r, w) {
			owned[c.Edition] = append(owned[c.Edition], c.Number)
		}
	}
	for _, e := range editionsOf(r) {
		count, numbers := CountOf(r, e.ID), owned[e.ID]
		delete(owned, e.ID)
		slices.Sort(numbers)
		for i, n := range numbers {
			if n == 0 || n > count.Issued || i > 0 && n == numbers[i-1] {
				return fmt.Errorf("copy %v: has two owners, or was never issued", fact.Copy{Edition: e.ID, Number: n})
			}
		}
		if uint32(len(numbers))+count.Retired != count.Issued || e.Limit != 0 && count.Issued > e.Limit {
			return fmt.Errorf("edition %d: %d copies are owned, with counts %+v and limit %d", e.ID, len(numbers), count, e.Limit)
		}
	}
	if len(owned) > 0 {
		return fmt.Errorf("%d editions have copies, but no rules", len(owned))
	}
	return checkOffers(r)
}

func checkOffers(r kv.Reader) error {
	open := 0
	for key := range r.Scan(bucketOffers, nil, nil) {
		o, _ := load[Offer](r, bucketOffers, key)
		if !o.open() {
			continue
		}
		open++
		indexed := slices.Equal(r.Get(bucketSent, pairKey(o.From, o.To)), key) && slices.Equal(r.Get(bucketReceived, pairKey(o.To, o.From)), key)
		if !indexed || !slices.Contains(CopiesOf(r, o.From), o.Copy) {
			return fmt.Errorf("offer %d: not indexed, or its sender does not own copy %v", o.ID, o.Copy)
		}
	}
	if sent, received := len(openOffers(r, bucketSent, nil)), len(openOffers(r, bucketReceived, nil)); sent != open || received != open {
		return fmt.Errorf("%d offers are open, but the indexes have %d and %d", open, sent, received)
	}
	return nil
}
