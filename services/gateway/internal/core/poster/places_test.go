package poster

import (
	"testing"

	"pinfold/internal/domain/fact"
	"pinfold/internal/vault/codestore"
)

func TestAbandonedPlaceIsFreed(t *testing.T) {
	const ends fact.UnixMilli = 1_000_000
	ana, ben, cleo := fact.PinID{1}, fact.PinID{2}, fact.PinID{3}
	x := newPlaces()
	x.add(codestore.Place{Number: 0, Pin: ana, Ends: ends, Revision: 7}, codestore.Place{Number: 1, Pin: ben, Ends: ends, Revision: 8})
	delete(x.unpaired, 0) // Ana has joined

	if p, ok := x.free(2, ends); ok {
		t.Errorf("got %+v while Ben's write may be in flight", p)
	}
	if p, ok := x.of(ben); !ok || p.Number != 1 {
		t.Errorf("Ben's retry: got %+v, %v, want the same place", p, ok)
	}
	later := ends.Add(placeMargin)
	if p, ok := x.free(1, later); ok {
		t.Errorf("got %+v above a lowered cap", p)
	}
	if p, ok := x.free(2, later); !ok || p.Number != 1 || p.Revision != 8 {
		t.Fatalf("got %+v, %v, want Ben's place", p, ok)
	}
	x.add(codestore.Place{Number: 1, Pin: cleo, Ends: later.Add(placeLife), Revision: 9})
	if p, ok := x.of(ben); ok {
		t.Errorf("Ben still has %+v", p)
	}
	if p, ok := x.free(2, later); ok {
		t.Errorf("got %+v, want no third place", p)
	}
}

// A restore that lacks a gateway's withdrawals list leaves gaps.
func TestGapsAreFilledFirst(t *testing.T) {
	x := newPlaces()
	x.add(codestore.Place{Number: 1, Pin: fact.PinID{1}, Revision: 7})
	clear(x.unpaired)
	if p, ok := x.free(2, 1); !ok || p != (codestore.Place{}) {
		t.Errorf("got %+v, %v, want place 0", p, ok)
	}
	if p, ok := x.free(1, 1); ok {
		t.Errorf("got %+v, want the place beyond the gap to count", p)
	}
}
