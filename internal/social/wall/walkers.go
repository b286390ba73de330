package wall

import "pinfold/internal/domain/fact"

// walkers is how many places of the leaderboard by steps the wall shows.
const walkers = 3

// Walked is a place of today's leaderboard by steps, as the steps service has it.
type Walked struct {
	Rank, Steps uint32
	Wearer      fact.WearerID
}

// Walker is such a place of somebody on the wall.
type Walker struct{ Rank, Steps, Place uint32 }

// Walkers are the first of them, and behind those zero ones.
type Walkers [walkers]Walker

// Walk tells the wall the head of today's leaderboard by steps, best first, which it keeps. It folds no steps itself.
func (w *Wall) Walk(places []Walked) { w.walked = places }

func (w *Wall) walkers() (first Walkers) {
	n := 0
	for _, p := range w.walked {
		if x := w.wearers[p.Wearer]; x != nil && x.place != 0 && n < walkers {
			first[n] = Walker{p.Rank, p.Steps, x.place}
			n++
		}
	}
	return first
}
