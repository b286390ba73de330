package cells

import (
	"fmt"
	"math"
	"os"
	"slices"
	"strings"
	"testing"

	"pinfold/internal/domain/fact"
)

// written is how much of one kind of fact was written.
type written struct{ facts, bytes float64 }

func (a written) plus(b written) written        { return written{a.facts + b.facts, a.bytes + b.bytes} }
func (a written) times(n float64) written       { return written{a.facts * n, a.bytes * n} }
func (a written) of(friendships float64) string { return fmt.Sprintf("%.2f", a.facts/friendships) }

// cost is what a crowd of friends made its cells write, and how much the cell knows that knows most.
type cost struct {
	cells                                   int // in all
	halves, introductions, formed, arrivals written
	shareOfFriendships, shareOfWearers      float64
}

// friendsOfOne is an even number, near that of a conference (docs/development.md, "Synthetic crowds").
const friendsOfOne = 46

// measure lets people meet who each make so many friends, in so many cells of each kind, and nothing go wrong.
func measure(t *testing.T, cells int) cost {
	t.Helper()
	const people = 200
	w := newWorld(1, cells, people, sound, nil)
	w.calm = true
	begun := map[*cell]fact.Seq{}
	for _, c := range slices.Concat(w.pairs, w.wearers) {
		begun[c] = c.last()
	}
	for i := range w.people {
		for next := 1; next <= friendsOfOne/2; next++ {
			w.meet(w.people[i], w.people[(i+next)%people])
		}
	}
	if err := w.settle(); err != nil {
		t.Fatal(err)
	}
	c := cost{cells: 2 * cells}
	for _, of := range slices.Concat(w.pairs, w.wearers) {
		formed, lives := 0.0, 0.0
		for _, m := range messages(of.log)[begun[of]:] {
			one := written{1, float64(len(m.Payload))}
			switch {
			case m.Half():
				c.halves = c.halves.plus(one)
			case m.Family == fact.Roster:
				c.introductions = c.introductions.plus(one)
			case m.Family == fact.Friendship && of == w.pairs[of.number]:
				c.formed = c.formed.plus(one)
				formed++
			case m.Family == fact.Friendship:
				c.arrivals = c.arrivals.plus(one)
			}
		}
		for _, p := range w.people {
			if w.home(p.wearer) == of {
				lives++
			}
		}
		c.shareOfFriendships = max(c.shareOfFriendships, formed)
		c.shareOfWearers = max(c.shareOfWearers, lives/people)
	}
	c.shareOfFriendships /= c.formed.facts
	return c
}

// row is a line of a table in Markdown.
func row(first string, columns ...string) string {
	return "| " + first + " | " + strings.Join(columns, " | ") + " |"
}

// column returns what f says of each cost.
func column(all []cost, f func(cost) string) (list []string) {
	for _, c := range all {
		list = append(list, f(c))
	}
	return list
}

// TestCost prints what a friendship costs that crosses cells, how much one cell knows, and what that comes to for a billion wearers,
// and checks that docs/sharding.md says the same.
func TestCost(t *testing.T) {
	all := []cost{measure(t, 1), measure(t, 4), measure(t, 32)}
	each := func(f func(cost) written) func(cost) string {
		return func(c cost) string { return f(c).of(c.formed.facts) }
	}
	whole := func(c cost) written { return c.halves.plus(c.introductions).plus(c.formed).plus(c.arrivals) }
	percent := func(f func(cost) float64) func(cost) string {
		return func(c cost) string { return fmt.Sprintf("%.0f%%", 100*f(c)) }
	}
	bytes := func(c cost) string { return fmt.Sprintf("%.0f", whole(c).bytes/c.formed.facts) }
	alone := all[0].halves.plus(all[0].formed)
	first := func(one string, f func(cost) string) []string { return append([]string{one}, column(all, f)...) }
	lines := []string{
		row("Per friendship", first("One log", func(c cost) string { return fmt.Sprint(c.cells, " shards") })...),
		row("Halves", first("2.00", each(func(c cost) written { return c.halves }))...),
		row("Copied pin facts", first("", each(func(c cost) written { return c.introductions }))...),
		row("FriendshipFormed", first("1.00", each(func(c cost) written { return c.formed }))...),
		row("Forwarded copies", first("", each(func(c cost) written { return c.arrivals }))...),
		row("**Total facts**", first(alone.of(all[0].formed.facts), each(whole))...),
		row("**Total bytes**", first(fmt.Sprintf("%.0f", alone.bytes/all[0].formed.facts), bytes)...),
		row("Largest shard's share of friendships", first("100%", percent(func(c cost) float64 { return c.shareOfFriendships }))...),
		row("Largest shard's share of wearers", first("100%", percent(func(c cost) float64 { return c.shareOfWearers }))...),
	}
	lines = append(lines, billion(all[2])...)
	text, err := os.ReadFile("../../docs/sharding.md")
	if err != nil {
		t.Fatal(err)
	}
	t.Log("\n" + strings.Join(lines, "\n"))
	for _, line := range lines {
		if !strings.Contains(string(text), line+"\n") {
			t.Errorf("docs/sharding.md lacks the line: %s", line)
		}
	}
}

// The workload of docs/performance.md, "Sizing", scaled to a billion wearers, and the assumed capacity of one shard.
const (
	wearersInAll  = 1e9
	days          = 17
	tapsADay      = 10
	newFriends    = 5    // of those ten
	halvesASecond = 2000 // rounded down from the single-call throughput on two cores
	bytesOnDisk   = 309  // of a log, for each fact
)

// billion returns the figures for a billion wearers, by what one fact of each kind takes.
func billion(c cost) []string {
	halves := wearersInAll * days * tapsADay
	friendships := wearersInAll * days * newFriends / 2
	busiest := wearersInAll / 60 // halves a second, in a minute in which each taps once
	cells := math.Ceil(busiest/halvesASecond/100) * 100

	// A wearer is introduced in the cell beside their home, and, of so many cells, in another one for each second friend.
	introduced := wearersInAll * (1 + days*newFriends/2.0)
	pairs := c.halves.times(halves / c.halves.facts).
		plus(c.introductions.times(2 * introduced / c.introductions.facts)).
		plus(c.formed.times(friendships / c.formed.facts))
	arrivals := c.arrivals.times(2 * friendships / c.arrivals.facts)
	steps := wearersInAll * days * tapsADay
	crossing := 2 * busiest * friendships / halves
	each := pairs.plus(arrivals).times(1 / friendships)
	log := func(facts float64) string {
		return amount(facts/cells) + " facts, " + amount(facts/cells*bytesOnDisk/1e9) + " GB"
	}
	return []string{
		row("Halves", amount(halves)),
		row("Friendships", amount(friendships)),
		row("Peak halves per second", amount(busiest)),
		row("Shards of each kind", amount(cells)),
		row("Written per friendship", fmt.Sprintf("%.1f facts, %.0f bytes", each.facts, each.bytes)),
		row("Peak forwarded copies per second, per home shard", amount(crossing/cells)),
		row("Log of one pair shard", log(pairs.facts)),
		row("Log of one home shard", log(arrivals.facts+steps)),
	}
}

// amount writes a number with two digits that count.
func amount(n float64) string {
	for _, unit := range []struct {
		size float64
		name string
	}{{1e9, " billion"}, {1e6, " million"}} {
		if n >= unit.size {
			return round(n/unit.size) + unit.name
		}
	}
	return round(n)
}

func round(n float64) string {
	if n >= 10 {
		step := math.Pow(10, math.Floor(math.Log10(n))-1)
		n = math.Round(n/step) * step
		if n >= 1000 {
			return fmt.Sprintf("%.0f,%03.0f", math.Floor(n/1000), math.Mod(n, 1000))
		}
		return fmt.Sprintf("%.0f", n)
	}
	return fmt.Sprintf("%.1f", n)
}
