package wall_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"pinfold/art/enamel"
	"pinfold/internal/domain/fact"
	"pinfold/internal/social/wall"
)

const packPin, placePin fact.EditionID = 110, 1_000_001

// rareWall has Ann with her pin, Ben with the narrower consent, and Cho without any.
type rareWall struct {
	*testing.T
	*player
}

func newRareWall(t *testing.T) rareWall {
	w := rareWall{t, newPlayer()}
	w.wall.Allow(id("ann"), wall.Card{Name: "ann", Design: enamel.Default("ann")})
	w.wall.ListRare([]wall.RarePin{{Edition: packPin, Limit: 40}, {Edition: placePin, AtPlace: true, Limit: 200}})
	w.do("pair ann", "wait 1")
	w.want("list 110:40 1000001:200")
	w.do("pair ben cho", "allow ben")
	w.want("")
	return w
}

func (w rareWall) do(commands ...string) {
	w.Helper()
	for _, command := range commands {
		if err := w.play(strings.Fields(command)); err != nil {
			w.Fatal(err)
		}
	}
}

func (w rareWall) find(name string, edition fact.EditionID) {
	w.step(fact.CopyIssued{Wearer: id(name), Copy: fact.Copy{Edition: edition}, Series: map[fact.EditionID]uint32{packPin: 1}[edition], Limit: 40})
}

func (w rareWall) next() wall.Change {
	c, _ := w.wall.Next()
	return c
}

func (w rareWall) want(want string) {
	w.Helper()
	if got := rareText(&w.viewing, w.next()); got != want {
		w.Errorf("at %d s: got %q, want %q", w.now/1000, got, want)
	}
}

// rareText lists editions with their copies left. Ann has the number 1.
func rareText(v *wall.Viewing, c wall.Change) string {
	var parts []string
	for m := range v.Messages(c) {
		if m.GetRare().GetAnew() {
			parts = append(parts, "list")
		}
		for _, p := range m.GetRare().GetPins() {
			parts = append(parts, fmt.Sprintf("%d:%d", p.GetEdition(), p.GetLeft()))
		}
		for _, f := range m.GetRare().GetFinds() {
			parts = append(parts, fmt.Sprintf("found %d:%d by %d", f.GetEdition(), f.GetLeft(), f.GetNumber()))
		}
	}
	return strings.Join(parts, " ")
}

func TestAnonymousFindIsDelayed(t *testing.T) {
	for _, c := range []struct {
		finder  string
		edition fact.EditionID
		want    string
	}{{"ben", packPin, "found 110:39 by 0"}, {"cho", packPin, "found 110:39 by 0"}, {"ann", placePin, "found 1000001:199 by 0"}} {
		w := newRareWall(t)
		w.find(c.finder, c.edition)
		w.wall.Allow(id(c.finder), wall.Card{Design: enamel.Default("")}) // a later consent does not cover it
		w.do("wait 29")
		w.want("")
		if got := rareText(&wall.Viewing{}, w.wall.Whole()); got != "list 110:40 1000001:200" {
			t.Errorf("%s: a new viewer gets %q during the delay", c.finder, got)
		}
		w.do("wait 61")
		w.want(c.want)
	}
}

func TestNamedFind(t *testing.T) {
	w := newRareWall(t)
	w.find("cho", packPin)
	w.find("ann", packPin)
	w.want("found 110:39 by 1") // without Cho's copy
	w.do("wait 90")
	w.want("found 110:38 by 0")

	w.do("friends ann cho") // a find must not reveal this meeting
	w.find("ann", packPin)
	w.do("wait 89")
	w.want("")
	w.do("wait 1")
	w.want("found 110:37 by 1")
}

func TestWithdrawnFinder(t *testing.T) {
	for _, withdrawal := range []string{"withdraw ann", "erase ann", "allow ann"} {
		w := newRareWall(t)
		w.do("friends ann cho")
		w.find("ann", packPin)
		w.do(withdrawal, "wait 90")
		w.want("list 110:39 1000001:200")
	}

	w := newRareWall(t)
	w.find("ann", packPin)
	found := w.next()
	w.do("withdraw ann")
	if got := rareText(&w.viewing, wall.Merge(found, w.next())); got != "found 110:39 by 0" {
		t.Errorf("a slow viewer gets %q", got)
	}
}

func TestBurstOfFinds(t *testing.T) {
	w := newRareWall(t)
	var changes []wall.Change
	for range 200 {
		w.find("cho", placePin)
	}
	for range 90 {
		w.do("wait 1")
		changes = append(changes, w.next())
	}
	if got := rareText(&w.viewing, wall.Merge(changes...)); got != "found 1000001:0 by 0" {
		t.Errorf("a slow viewer gets %q", got)
	}
	if got := rareText(&wall.Viewing{}, w.wall.Whole()); got != "list 110:40 1000001:0" {
		t.Errorf("a new viewer gets %q, want no finds", got)
	}
}

func TestRareListChanges(t *testing.T) {
	w := newRareWall(t)
	w.find("ann", packPin)
	found := w.next()
	w.wall.ListRare(nil)
	if got := rareText(&w.viewing, wall.Merge(found, w.next())); got != "list" {
		t.Errorf("with trading off, a slow viewer gets %q", got)
	}
	w.find("ann", packPin)
	w.step(fact.CopyIssued{Wearer: id("ann"), Copy: fact.Copy{Edition: 101}, Series: 1})
	if c, news := w.wall.Next(); news {
		t.Errorf("with trading off: got %+v", c)
	}
	w.wall.ListRare([]wall.RarePin{{Edition: 101, Limit: 5}, {Edition: packPin, Limit: 2}})
	w.want("list 101:4 110:0")
}

func TestFindSurvivesCorrectedClock(t *testing.T) {
	w := newRareWall(t)
	w.do("wait 3600")
	w.find("cho", packPin)
	w.now = w.now.Add(-time.Hour)
	w.do("wait 0", "wait 29")
	w.want("")
	w.do("wait 61")
	w.want("found 110:39 by 0")
}
