package wall

import (
	"iter"
	"math/rand/v2"

	"pinfold/internal/domain/fact"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// What one message holds at most: few, since thousands may come at once, and each has one on the way.
const (
	peopleAtOnce      = 200
	friendshipsAtOnce = 1000
)

// Viewing is what one who looks is shown: people have other numbers in each. It is used by one goroutine.
type Viewing struct {
	numbers map[uint32]uint32 // by place
	given   uint32
}

// Messages returns the change as it is told in this viewing. The first one begins with the whole.
func (v *Viewing) Messages(c Change) iter.Seq[*gatewayv1.WatchWallResponse] {
	if c.Whole {
		v.numbers, v.given = make(map[uint32]uint32, len(c.People)), 0
	}
	return func(yield func(*gatewayv1.WatchWallResponse) bool) {
		people, friendships := v.shuffled(c), c.Friendships
		for first := true; first || len(people)+len(friendships) > 0; first = false {
			b := gatewayv1.WatchWallResponse_builder{Time: int64(c.Time)}
			if first {
				b.Anew, b.Sparks, b.Ended = c.Whole, uint32(c.Sparks), v.friendships(c.Ended)
				b.Gone = v.forget(c.Gone)
			}
			n := min(len(people), peopleAtOnce)
			for _, p := range people[:n] {
				b.People = append(b.People, v.person(p))
			}
			people = people[n:]
			if len(people) == 0 {
				n := min(len(friendships), friendshipsAtOnce)
				b.Friendships = v.friendships(friendships[:n])
				friendships = friendships[n:]
			}
			if len(people)+len(friendships) == 0 {
				b.Totals, b.Leaders, b.Walkers = totals(c.Totals), v.leaders(c.Leaders), v.walkers(c.Walkers)
				b.Rare = v.rare(c.Rare)
			}
			if !yield(b.Build()) {
				return
			}
		}
	}
}

// shuffled returns the people of the change. In a whole they come in any order, from which their numbers follow.
func (v *Viewing) shuffled(c Change) []Person {
	if !c.Whole {
		return c.People
	}
	people := make([]Person, len(c.People))
	for i, from := range rand.Perm(len(people)) {
		people[i] = c.People[from]
	}
	return people
}

// number returns that of a place; 0 of none.
func (v *Viewing) number(place uint32) uint32 {
	n, known := v.numbers[place]
	if !known && place != 0 {
		v.given++
		n = v.given
		v.numbers[place] = n
	}
	return n
}

// forget returns the numbers of who has gone, but of those who were never shown.
func (v *Viewing) forget(places []uint32) (numbers []uint32) {
	for _, place := range places {
		if n, known := v.numbers[place]; known {
			numbers = append(numbers, n)
			delete(v.numbers, place)
		}
	}
	return numbers
}

func (v *Viewing) person(p Person) *gatewayv1.WallPerson {
	b := gatewayv1.WallPerson_builder{
		Number: v.number(p.Place), Name: p.Name, Organisation: p.Organisation, Background: p.Background, Friends: p.Friends,
		Design: p.DesignMessage(), Team: p.Team, WornEdition: uint32(p.Worn.Edition), WornDesign: Card{Design: p.Worn.Design}.DesignMessage(),
	}
	if p.Medal != 0 {
		b.Medal = p.Medal.String()
	}
	return b.Build()
}

func (v *Viewing) friendships(list []Friendship) (all []*gatewayv1.WallFriendship) {
	for _, f := range list {
		all = append(all, gatewayv1.WallFriendship_builder{A: v.number(f.A), B: v.number(f.B), Time: int64(f.Since)}.Build())
	}
	return all
}

func totals(t *Totals) *gatewayv1.WallTotals {
	if t == nil {
		return nil
	}
	return gatewayv1.WallTotals_builder{
		Friendships: t.Friendships, Bronze: t.Medals[fact.Bronze-1], Silver: t.Medals[fact.Silver-1], Gold: t.Medals[fact.Gold-1],
	}.Build()
}

func (v *Viewing) walkers(first *Walkers) *gatewayv1.WallWalkers {
	if first == nil {
		return nil
	}
	var b gatewayv1.WallWalkers_builder
	for _, w := range first {
		if w.Place != 0 {
			b.Places = append(b.Places, gatewayv1.WallWalker_builder{Rank: w.Rank, Steps: w.Steps, Number: v.number(w.Place)}.Build())
		}
	}
	return b.Build()
}

func (v *Viewing) leaders(list []Leader) (all []*gatewayv1.WallPlace) {
	for _, l := range list {
		all = append(all, gatewayv1.WallPlace_builder{Rank: l.Rank, Friends: uint64(l.Friends), Number: v.number(l.Place)}.Build())
	}
	return all
}
