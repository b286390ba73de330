package main

import (
	"crypto/sha256"
	"fmt"
	"runtime"
	"sync"

	"pinfold/bench/peer"
	"pinfold/client"
	"pinfold/crowd"
	"pinfold/internal/domain/fact"
)

// crew are people whose pins have signed beforehand all that they will tap: pins have processors of their own. The same people with
// the same taps come to each system that is measured.
type crew struct {
	pins []*client.Pin
	taps []tap
}

// tap is one of two people who were no friends before.
type tap struct {
	people [2]int
	halves [2]client.Signed
}

// half is one of a tap's two. The second one makes the friendship.
type half struct {
	*tap
	side int
}

func (h half) author() int           { return h.people[h.side] }
func (h half) signed() client.Signed { return h.halves[h.side] }

// between is how many other taps begin between the two halves of one: phones do not deliver in step.
const between = 256

// newCrew makes an even number of people, the same each time, and lets them tap: in each round, everybody meets somebody new.
func newCrew(people, taps int) *crew {
	c := &crew{}
	for i := range people {
		c.pins = append(c.pins, client.RestorePin(sha256.Sum256(fmt.Appendf(nil, "bench %d", i)), 0))
	}
	var sides [][2]*client.Side
	n := people - 1
	for round := 0; len(c.taps) < taps; round++ {
		for i := range people / 2 {
			met := tap{people: [2]int{(round + i) % n, (round + n - i) % n}}
			if i == 0 {
				met.people[1] = n
			}
			c.taps = append(c.taps, met)
			sides = append(sides, [2]*client.Side{c.pins[met.people[0]].Approach(), c.pins[met.people[1]].Approach()})
		}
	}
	c.taps = c.taps[:taps]
	onAllCores(func(core, cores int) {
		for i := core; i < taps; i += cores {
			for side := range 2 {
				// It refuses only a pin that meets itself, and one whose id is not of its key.
				c.taps[i].halves[side], _ = sides[i][side].Sign(sides[i][1-side].Hello(), crowd.Midnight)
			}
		}
	})
	return c
}

// onAllCores runs f on each core at once, with which of how many it is.
func onAllCores(f func(core, cores int)) {
	var all sync.WaitGroup
	cores := runtime.GOMAXPROCS(0)
	for core := range cores {
		all.Go(func() { f(core, cores) })
	}
	all.Wait()
}

// delivered returns the halves of the taps in the order in which phones bring them.
func delivered(taps []tap) (halves []half) {
	for i := range len(taps) + between {
		if i < len(taps) {
			halves = append(halves, half{&taps[i], 0})
		}
		if i >= between {
			halves = append(halves, half{&taps[i-between], 1})
		}
	}
	return halves
}

// persons are the people as databases know them, which name their wearers themselves.
func (c *crew) persons() (list []peer.Person) {
	for _, p := range c.pins {
		key := p.Key()
		id := sha256.Sum256(key[:])
		list = append(list, peer.Person{Key: key, Wearer: fact.WearerID(id[16:])})
	}
	return list
}
