package wall

import (
	"cmp"
	"maps"
	"slices"

	"pinfold/art/enamel"
	"pinfold/internal/domain/fact"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// RarePin is a limited edition that the wall shows.
type RarePin struct {
	Edition fact.EditionID
	Name    string
	Design  enamel.Design
	AtPlace bool
	Limit   uint32
	Left    uint32 // set by the wall; it includes the copies whose finds are still delayed
}

// Find stands for all new copies of one edition within a [Change].
type Find struct {
	Finder uint32 // the place of the latest finder who may be named, or 0
	Left   uint32
}

// Rare is the part of a [Change] that concerns rare pins.
type Rare struct {
	Anew  bool // Pins replaces the list
	Pins  []RarePin
	Finds map[fact.EditionID]Find
}

// rarities is the wall's state of rare pins.
type rarities struct {
	listed, told []RarePin
	issued       map[fact.EditionID]uint32 // without the delayed finds
	delayed      []delayedFind
}

type delayedFind struct {
	due     fact.UnixMilli
	edition fact.EditionID
	finder  *wearer // nil if the find is anonymous
}

// ListRare sets the editions that the wall shows, and keeps the slice. Without any, the wall only counts copies.
func (w *Wall) ListRare(pins []RarePin) { w.rare.listed = pins }

// showsPin reports whether the wearer is on the wall with the consent that covers pins.
func (x *wearer) showsPin() bool { return x.place != 0 && x.card.Design != enamel.Design{} }

func (w *Wall) issue(f fact.CopyIssued) {
	if f.Limit == 0 { // the edition may get a limit later
		w.rare.issued[f.Copy.Edition]++
		return
	}
	find := delayedFind{due: w.now, edition: f.Copy.Edition, finder: w.wearers[f.Wearer]}
	switch {
	case f.Series == 0 || find.finder == nil || !find.finder.showsPin():
		find.due, find.finder = w.sparkTime(), nil
	case w.about[couple{f.Wearer, f.Wearer}] > 0: // the pack may come from a meeting that is still delayed
		find.due = w.now.Add(latest)
	}
	w.rare.delayed = append(w.rare.delayed, find)
}

// nextRare returns the finds that are due, and the list if the finds do not explain how it has changed.
func (w *Wall) nextRare() (next Rare) {
	r, found, finders := &w.rare, map[fact.EditionID]bool{}, map[fact.EditionID]uint32{}
	r.delayed = slices.DeleteFunc(r.delayed, func(f delayedFind) bool {
		switch {
		case f.due > w.now:
			return false
		case f.finder == nil:
			found[f.edition] = true
		case f.finder.showsPin():
			found[f.edition], finders[f.edition] = true, f.finder.place
		}
		r.issued[f.edition]++
		return true
	})
	pins, told := slices.Clone(r.listed), slices.Clone(r.told) // changes share the lists
	next.Finds = map[fact.EditionID]Find{}
	for i, p := range pins {
		pins[i].Left = p.Limit - min(r.issued[p.Edition], p.Limit)
		if found[p.Edition] {
			next.Finds[p.Edition] = Find{finders[p.Edition], pins[i].Left}
			if i < len(told) {
				told[i].Left = pins[i].Left
			}
		}
	}
	if r.told = pins; !slices.Equal(pins, told) {
		next.Anew, next.Pins = true, pins
	}
	return next
}

func (r Rare) isEmpty() bool { return !r.Anew && len(r.Finds) == 0 }

// merge adds the next change. r must not share its finds.
func (r *Rare) merge(next Rare) {
	if next.Anew {
		*r = Rare{Anew: true, Pins: next.Pins}
	}
	for edition, f := range next.Finds {
		if r.Finds == nil {
			r.Finds = map[fact.EditionID]Find{}
		}
		r.Finds[edition] = Find{cmp.Or(f.Finder, r.Finds[edition].Finder), f.Left}
	}
}

func (v *Viewing) rare(r Rare) *gatewayv1.WallRare {
	if r.isEmpty() {
		return nil
	}
	b := gatewayv1.WallRare_builder{Anew: r.Anew}
	for _, p := range r.Pins {
		b.Pins = append(b.Pins, gatewayv1.WallRarePin_builder{
			Edition: uint32(p.Edition), Name: p.Name, Design: Card{Design: p.Design}.DesignMessage(), Place: p.AtPlace, Limit: p.Limit, Left: p.Left,
		}.Build())
	}
	for _, edition := range slices.Sorted(maps.Keys(r.Finds)) {
		f := r.Finds[edition] // a finder who has left since has no number
		b.Finds = append(b.Finds, gatewayv1.WallFind_builder{Edition: uint32(edition), Number: v.numbers[f.Finder], Left: f.Left}.Build())
	}
	return b.Build()
}
