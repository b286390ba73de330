package wall

import (
	"bytes"
	"cmp"
	"maps"
	"slices"

	"pinfold/internal/domain/fact"
)

// Change is what is new on the wall. The places in it are the wall's own, and not for those who look: see Viewing.
type Change struct {
	Time        fact.UnixMilli
	Whole       bool     // it is all that there is, and nothing was before
	People      []Person // who came, or is another one now
	Gone        []uint32 // whose friendships go with them
	Friendships []Friendship
	Ended       []Friendship
	Sparks      int
	Totals      *Totals  // nil = as before
	Leaders     []Leader // none = as before; one of rank 0 = there are none any more
	Walkers     *Walkers // nil = as before
	Rare        Rare
}

// Person is somebody on the wall.
type Person struct {
	Place uint32
	Card
	Medal      fact.Medal // the best; 0 = none
	Background string     // the id of the sport; "" = none
	Friends    uint32
	Worn       WornPin
}

// Friendship is one between two on the wall, the lower place first.
type Friendship struct {
	A, B  uint32
	Since fact.UnixMilli // 0 of one that ended
}

// Totals are those of the Games, so far as the wall may say them.
type Totals struct {
	Friendships uint64
	Medals      [fact.Gold]uint64 // wearers who hold each, from bronze on
}

func (t *Totals) hold(m fact.Medal, more int) {
	if m >= fact.Bronze && m <= fact.Gold {
		t.Medals[m-1] += uint64(more)
	}
}

// Leader is a place of the leaderboard by friends. Who has the same number shares the rank.
type Leader struct {
	Rank    uint32
	Friends uint32 // 0 = it is not said, since it is somebody who is not on the wall
	Place   uint32 // 0 = such a one
}

// leaders is how many places of the leaderboard the wall shows.
const leaders = 10

// changes are what the last Change did not tell.
type changes struct {
	touched map[*wearer]bool // who may show something else
	gone    []uint32
	edges   edges
	ranked  bool     // the leaderboard may be another one
	summed  Totals   // as it told them
	leading []Leader // the same
	walking Walkers  // the same
}

func newChanges() changes { return changes{touched: map[*wearer]bool{}, edges: newEdges()} }

// edges are friendships that began and ended, by the places of both, the lower one first. Of one that did both nothing is left.
type edges struct {
	begun map[[2]uint32]fact.UnixMilli
	ended map[[2]uint32]bool
}

func newEdges() edges { return edges{map[[2]uint32]fact.UnixMilli{}, map[[2]uint32]bool{}} }

func (e edges) begin(at [2]uint32, since fact.UnixMilli) {
	if e.ended[at] {
		delete(e.ended, at)
		return
	}
	e.begun[at] = since
}

func (e edges) end(at [2]uint32) {
	if _, ok := e.begun[at]; ok {
		delete(e.begun, at)
		return
	}
	e.ended[at] = true
}

// addTo adds them to the change, but for those of people who have gone.
func (e edges) addTo(c *Change, gone func(place uint32) bool) {
	for at, since := range e.begun {
		if !gone(at[0]) && !gone(at[1]) {
			c.Friendships = append(c.Friendships, Friendship{at[0], at[1], since})
		}
	}
	for at := range e.ended {
		if !gone(at[0]) && !gone(at[1]) {
			c.Ended = append(c.Ended, Friendship{A: at[0], B: at[1]})
		}
	}
}

// join notes a friendship, if both are on the wall.
func (w *Wall) join(a, b *wearer, since fact.UnixMilli) {
	if a.place != 0 && b.place != 0 {
		w.edges.begin(between(a, b), since)
	}
}

// leave notes that a friendship ended, if both are on the wall.
func (w *Wall) leave(a, b *wearer) {
	if a.place != 0 && b.place != 0 {
		w.edges.end(between(a, b))
	}
}

func between(a, b *wearer) [2]uint32 { return [2]uint32{min(a.place, b.place), max(a.place, b.place)} }

// Next returns what has changed since it was asked last, and whether anything has.
func (w *Wall) Next() (c Change, news bool) {
	w.seat()
	w.showWorn()
	c.Time, c.Gone, c.Sparks, c.Rare = w.now, w.gone, w.spark(), w.nextRare()
	for x := range w.touched {
		if p := x.person(); x.place != 0 && (x.told == nil || *x.told != p) {
			x.told = &p
			c.People = append(c.People, p)
		}
	}
	w.edges.addTo(&c, func(place uint32) bool { return w.standing[place] == nil })
	if w.totals != w.summed {
		w.summed = w.totals
		totals := w.totals
		c.Totals = &totals
	}
	if w.ranked {
		if now := w.lead(); !slices.Equal(now, w.leading) {
			w.leading, c.Leaders = now, now
			if len(now) == 0 {
				c.Leaders = []Leader{{}}
			}
		}
	}
	if now := w.walkers(); now != w.walking {
		w.walking, c.Walkers = now, &now
	}
	next := newChanges()
	next.summed, next.leading, next.walking = w.summed, w.leading, w.walking
	w.changes = next
	c.sort()
	return c, len(c.People)+len(c.Gone)+len(c.Friendships)+len(c.Ended)+c.Sparks+len(c.Leaders) > 0 || c.Totals != nil || c.Walkers != nil ||
		!c.Rare.isEmpty()
}

// Merge returns changes that follow each other as one: nothing of what was taken back meanwhile is in it.
func Merge(all ...Change) Change {
	if len(all) == 1 {
		return all[0]
	}
	c := Change{Whole: all[0].Whole}
	people, gone, edges := map[uint32]Person{}, map[uint32]bool{}, newEdges()
	for _, next := range all {
		for _, p := range next.People {
			people[p.Place] = p
		}
		for _, place := range next.Gone {
			delete(people, place)
			gone[place] = true
		}
		for _, f := range next.Friendships {
			edges.begin([2]uint32{f.A, f.B}, f.Since)
		}
		for _, f := range next.Ended {
			edges.end([2]uint32{f.A, f.B})
		}
		c.Time = next.Time
		c.Sparks += next.Sparks
		c.Rare.merge(next.Rare)
		c.Totals, c.Walkers = cmp.Or(next.Totals, c.Totals), cmp.Or(next.Walkers, c.Walkers)
		if next.Leaders != nil {
			c.Leaders = next.Leaders
		}
	}
	c.People, c.Gone = slices.Collect(maps.Values(people)), slices.Collect(maps.Keys(gone))
	edges.addTo(&c, func(place uint32) bool { return gone[place] })
	c.sort()
	return c
}

// Whole returns all that the last Next knew of, if nothing was folded since.
func (w *Wall) Whole() Change {
	totals := w.summed
	c := Change{Time: w.now, Whole: true, Totals: &totals, Leaders: w.leading, Rare: Rare{Anew: len(w.rare.told) > 0, Pins: w.rare.told}}
	if w.walking != (Walkers{}) {
		c.Walkers = new(w.walking)
	}
	for _, x := range w.standing {
		c.People = append(c.People, x.person())
		for _, f := range x.friends {
			if x.place < f.place {
				c.Friendships = append(c.Friendships, Friendship{x.place, f.place, f.since})
			}
		}
	}
	c.sort()
	return c
}

// seat gives the places that have become free.
func (w *Wall) seat() {
	if !w.crowded || len(w.standing) == MaxPeople {
		return
	}
	w.crowded = false
	for _, x := range w.wearers {
		if x.place == 0 {
			w.settle(x)
		}
	}
}

// spark counts the sparks that show now.
func (w *Wall) spark() (n int) {
	before := len(w.sparks)
	w.sparks = slices.DeleteFunc(w.sparks, func(due fact.UnixMilli) bool { return due <= w.now })
	return before - len(w.sparks)
}

func (x *wearer) person() Person {
	p := Person{Place: x.place, Friends: x.counted, Worn: x.worn}
	if x.card != nil {
		p.Card = *x.card
	}
	for _, a := range x.awards {
		p.Medal = max(p.Medal, a.medal)
	}
	var last Person
	if x.told != nil {
		last = *x.told
	}
	p.Background, p.Design.Background = x.shown(x.chosen, last.Background), x.shown(p.Design.Background, last.Design.Background)
	return p
}

// shown returns the background to show. The last one stays until the wanted one counts, because any change would reveal a new unlock early.
func (x *wearer) shown(wanted, last string) string {
	for _, id := range []string{wanted, last} {
		if id == "" || slices.ContainsFunc(x.awards, func(a award) bool { return a.medal == 0 && a.background == id }) {
			return id
		}
	}
	return ""
}

// lead returns the first places of the leaderboard. As in the rewards service, who was erased has none, and who has the same number is
// ordered by id.
func (w *Wall) lead() []Leader {
	var first []*wearer
	for _, x := range w.wearers {
		if x.erased || x.counted == 0 || len(first) == leaders && x.counted < first[leaders-1].counted {
			continue
		}
		at, _ := slices.BinarySearchFunc(first, x, func(a, b *wearer) int {
			return cmp.Or(-cmp.Compare(a.counted, b.counted), bytes.Compare(a.id[:], b.id[:]))
		})
		if at < leaders {
			first = slices.Insert(first, at, x)
			first = first[:min(len(first), leaders)]
		}
	}
	list := make([]Leader, 0, len(first))
	for i, x := range first {
		l := Leader{Rank: uint32(i + 1)}
		if i > 0 && x.counted == first[i-1].counted {
			l.Rank = list[i-1].Rank
		}
		if x.place != 0 {
			l.Place, l.Friends = x.place, x.counted
		}
		list = append(list, l)
	}
	return list
}

// sort gives everything an order that follows from it.
func (c *Change) sort() {
	slices.SortFunc(c.People, func(a, b Person) int { return cmp.Compare(a.Place, b.Place) })
	slices.Sort(c.Gone)
	for _, list := range [][]Friendship{c.Friendships, c.Ended} {
		slices.SortFunc(list, func(a, b Friendship) int {
			return cmp.Or(cmp.Compare(a.Since, b.Since), cmp.Compare(a.A, b.A), cmp.Compare(a.B, b.B))
		})
	}
}
