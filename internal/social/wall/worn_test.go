package wall_test

import (
	"math/rand/v2"
	"testing"

	"pinfold/art/enamel"
	"pinfold/internal/domain/fact"
	"pinfold/internal/social/wall"
)

func TestWornPin(t *testing.T) {
	t.Parallel()
	w, id := wall.New(rand.New(rand.NewPCG(1, 2))), fact.WearerID{1}
	withPin := wall.Card{Design: enamel.Design{Motif: "fox"}}
	var shown fact.EditionID
	check := func(when string, want fact.EditionID) {
		t.Helper()
		if change, _ := w.Next(); len(change.People) > 0 {
			shown = change.People[0].Worn.Edition
		}
		if shown != want {
			t.Errorf("%s: got edition %d, want %d", when, shown, want)
		}
	}
	w.Step(fact.Entry{Record: fact.Record{Fact: fact.PinPaired{Wearer: id}}})
	w.Allow(id, withPin)
	w.ListWorn(map[fact.WearerID]wall.WornPin{id: {Edition: 110, Since: 1000}})
	w.Pass(90_999)
	check("during the delay", 0)
	w.Pass(91_000)
	check("after the delay", 110)
	w.Allow(id, wall.Card{})
	check("without consent to show a pin", 0)
	w.Allow(id, withPin)
	check("with consent again", 110)
	w.ListWorn(nil)
	check("taken off", 0)
}
