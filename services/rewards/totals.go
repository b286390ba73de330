package rewards

import (
	"encoding/binary"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
)

// Tally holds the totals of the rewards service over all wearers, including erased wearers.
type Tally struct {
	Friendships uint64 // number of current friendships, computed as half the sum of all friend counts
	Befriended  uint64 // wearers with at least one friend
	Bronze      uint64 // wearers who hold a bronze medal
	Silver      uint64 // wearers who hold a silver medal
	Gold        uint64 // wearers who hold a gold medal
	Backgrounds uint64 // backgrounds that were granted and have not been revoked
	Complete    uint64 // wearers who hold the background of every sport; see rule 9 of Core
}

// totals are the numbers of a Tally in the order of its fields, but for the first, which is the sum of the friend counts.
type totals [7]uint64

var all = []byte("all")

// Totals returns the view's counts of friendships and awards. It reads a single key.
func Totals(r kv.Reader) Tally {
	t := totalsOf(r)
	return Tally{
		Friendships: t[0] / 2,
		Befriended:  t[1],
		Bronze:      t[2],
		Silver:      t[3],
		Gold:        t[4],
		Backgrounds: t[5],
		Complete:    t[6],
	}
}

// share returns what one wearer adds to the totals.
func (h head) share() totals {
	one := func(yes bool) uint64 {
		if yes {
			return 1
		}
		return 0
	}
	return totals{
		uint64(h.friends),
		one(h.friends > 0),
		one(h.medals.has(fact.Bronze)),
		one(h.medals.has(fact.Silver)),
		one(h.medals.has(fact.Gold)),
		uint64(h.held),
		one(h.complete),
	}
}

func totalsOf(r kv.Reader) totals {
	var t totals
	if v := r.Get(sums, all); v != nil {
		for i := range t {
			t[i] = binary.BigEndian.Uint64(v[8*i:])
		}
	}
	return t
}

// moveTotals replaces a wearer's share in the totals.
func moveTotals(tx kv.Tx, old, new head) {
	was, is := old.share(), new.share()
	if was == is {
		return
	}
	v := make([]byte, 0, 8*len(was))
	for i, sum := range totalsOf(tx) {
		v = binary.BigEndian.AppendUint64(v, sum-was[i]+is[i])
	}
	tx.Put(sums, all, v)
}

// Sports returns the number of sports that the current rules list, or 0 if no rules have been adopted. Each sport has one background, so
// this is also the number of backgrounds that a wearer can collect.
func Sports(r kv.Reader) int { return len(inForce(r).Sports) }
