package peer

import (
	"bytes"
	"fmt"
	"slices"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/statement"
)

// numbers are the small numbers by which the databases know people: from 1, in the order in which they were registered.
type numbers struct {
	pins    map[fact.PinID]int32
	wearers map[fact.WearerID]int32
}

func numbersOf(people []Person) numbers {
	n := numbers{make(map[fact.PinID]int32, len(people)), make(map[fact.WearerID]int32, len(people))}
	for i, p := range people {
		n.pins[p.Key.PinID()], n.wearers[p.Wearer] = int32(i+1), int32(i+1)
	}
	return n
}

// side says which of a tap's halves there are: that of the person with the lower number, the other one's, or both.
type side int16

const (
	lower side = 1 << iota
	higher
	both = lower | higher
)

// tap is what the halves of one upload tell of a tap.
type tap struct {
	id     fact.TapID
	lo, hi int32 // people, in ascending order
	sides  side
}

// taps sums up halves, and sorts what they tell by tap: transactions that lock in one order never wait for each other.
func (n numbers) taps(halves []fact.Half) ([]tap, error) {
	all := make([]tap, 0, len(halves))
	for _, h := range halves {
		t := tap{id: statement.TapID(h), lo: n.pins[h.Pin], hi: n.pins[h.Peer], sides: lower}
		if t.lo == 0 || t.hi == 0 {
			return nil, fmt.Errorf("a half of pins %v and %v: one is nobody's", h.Pin, h.Peer)
		}
		if t.lo > t.hi {
			t.lo, t.hi, t.sides = t.hi, t.lo, higher
		}
		all = append(all, t)
	}
	slices.SortFunc(all, func(a, b tap) int { return bytes.Compare(a.id[:], b.id[:]) })
	summed := all[:0]
	for _, t := range all {
		if last := len(summed) - 1; last >= 0 && summed[last].id == t.id {
			summed[last].sides |= t.sides
		} else {
			summed = append(summed, t)
		}
	}
	return summed, nil
}
