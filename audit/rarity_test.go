package audit_test

import (
	"fmt"
	"slices"
	"testing"

	"pinfold/art/enamel"
	"pinfold/audit"
	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/rules"
)

// An organiser changes a market's editions one save at a time.
type organiser struct {
	*market
	editions fact.Editions
}

func (o *organiser) save(change func(e *fact.Editions)) {
	o.editions.List = slices.Clone(o.editions.List)
	change(&o.editions)
	o.adopted = o.add(fact.EditionsAdopted{Editions: o.editions, After: o.adopted, Order: fact.Order{Operator: "board"}})
}

func (o *organiser) open(w fact.WearerID, pack uint32) {
	o.add(fact.PackOpened{Wearer: w, Pack: pack, Day: o.today(), Random: [16]byte{byte(pack)}})
}

func appearance(name, art byte) fact.Appearance {
	return fact.Appearance{Name: [32]byte{name}, Art: [32]byte{art}}
}

// pacedMarket adopts paced editions after the given adoption. Three new friends then have three packs each, and the earned ones are sure to
// hold a rare pin.
func pacedMarket(w *verifyWorld, after fact.Seq) *organiser {
	o := &organiser{market: &market{verifyWorld: w, adopted: after}, editions: marketEditions()}
	o.save(func(e *fact.Editions) {
		e.Pacing, e.List = fact.Pacing{Attendees: 1}, append(e.List, fact.Edition{ID: 111, Series: 1, Weight: 1, Limit: 30})
		e.List[1].Weight = 0
		for i := range e.List {
			e.List[i].Appearance = appearance(byte(i+1), byte(i+1))
		}
	})
	all := w.crowdOf(3)
	o.ana, o.ben, o.cleo = wearerOf(all[0]), wearerOf(all[1]), wearerOf(all[2])
	o.open(o.ana, 1)
	return o
}

// playPaced opens an early pack and an earned one, and gives the rare pin away.
func (o *organiser) playPaced() {
	o.add(fact.PackOpened{Wearer: o.ana, Pack: 2, Day: o.today(), Early: true})
	o.open(o.ana, 3)
	o.accept(o.ben, o.add(fact.CopyOffered{Wearer: o.ana, Friend: o.ben, Copy: fact.Copy{Edition: 111, Number: 1}}))
}

func TestRarityChanges(t *testing.T) {
	t.Parallel()
	twin := func(e *fact.Editions) {
		e.List = append(e.List, fact.Edition{ID: 901, Limit: 1, Appearance: appearance(9, 3)})
	}
	for name, tt := range map[string]struct {
		play func(o *organiser)
		want []string // kind, editions, copies before and after
	}{
		"no change": {(*organiser).playPaced, nil},
		"set-up after a starter pack": {func(o *organiser) {
			o.save(func(e *fact.Editions) {
				e.Pacing.Attendees, e.List[3].Limit, e.List[0].Appearance = 300, 40, appearance(8, 8)
			})
		}, nil},
		"a refused change": {func(o *organiser) {
			o.visit(o.ana)
			o.save(func(e *fact.Editions) { e.List[2].Limit = 3 })
		}, nil},
		"nine rare pins in one pack": {func(o *organiser) {
			honest := o.editions
			o.save(func(e *fact.Editions) { e.Pacing, e.Packs.Size, e.List[0].Weight = fact.Pacing{}, 9, 0 })
			o.open(o.ben, 1)
			o.save(func(e *fact.Editions) { *e = honest })
		}, []string{"ODDS [] 0 9", "ODDS [] 9 0"}},
		"another attendance": {func(o *organiser) {
			o.open(o.ana, 2)
			o.save(func(e *fact.Editions) { e.Pacing.Attendees = 2 })
			o.open(o.ana, 3)
		}, []string{"ODDS [] 1 1"}},
		"a common pin made rare": {func(o *organiser) {
			o.save(func(e *fact.Editions) { e.List[0].Limit = 3 })
		}, []string{"LIMIT [101] 3 0"}},
		"the days of a series": {func(o *organiser) {
			o.open(o.ana, 2)
			o.save(func(e *fact.Editions) { e.List[0].Last, e.List[3].Last = o.today(), o.today() })
			o.open(o.ben, 1)
		}, []string{"DAYS [101 111] 6 3"}},
		"a twin under another name": {func(o *organiser) {
			o.visit(o.ana)
			o.save(twin)
			o.add(fact.PlaceVisited{Wearer: o.ben, Edition: 901, Day: o.today()})
			o.save(func(e *fact.Editions) { e.Off = true })
		}, []string{"ODDS [] 1 1", "TWIN [900 901] 1 1", "ODDS [] 2 0"}},
		"a twin of a former picture": {func(o *organiser) {
			o.visit(o.ana)
			o.save(func(e *fact.Editions) { e.List[2].Appearance = appearance(3, 8) })
			o.save(twin)
		}, []string{"APPEARANCE [900] 1 0", "ODDS [] 1 0", "TWIN [900 901] 1 0"}},
		"a namesake with other art": {func(o *organiser) {
			o.save(func(e *fact.Editions) {
				e.List = append(e.List, fact.Edition{ID: 901, Limit: 1, Appearance: appearance(3, 9)})
			})
			o.visit(o.ana)
		}, []string{"TWIN [900 901] 0 1"}},
		"better odds before the first rare pin": {func(o *organiser) {
			o.save(func(e *fact.Editions) { e.Pacing = fact.Pacing{Attendees: 300, First: o.today()} })
			o.save(func(e *fact.Editions) { e.Pacing.Attendees = 1 })
			o.open(o.ana, 2)
		}, []string{"ODDS [] 0 1"}},
		"twelve default series": {func(o *organiser) {
			o.save(func(e *fact.Editions) {
				e.List = rules.PacedEditions(fact.Pacing{Attendees: 1, First: 1, Last: 365}).List
				for i, one := range e.List {
					e.List[i].Appearance.Name, e.List[i].Appearance.Art = enamel.HashEdition("", enamel.ForPacedEdition(uint32(one.ID)), nil)
				}
			})
		}, nil},
		"a restore": {func(o *organiser) {
			kept := o.messages()
			o.add(fact.Restored{Epoch: 2, Kept: fact.Seq(len(kept)), Root: rootOf(t, kept), Operator: "board"})
			o.visit(o.ana)
		}, []string{"RESTORE [] 0 1"}},
	} {
		o := pacedMarket(newVerifyWorld(t), 0)
		tt.play(o)
		report, err := audit.Verify(t.Context(), verifyGames, each(o.messages(), nil), audit.Options{Unfinished: true}) // as on the board
		if err != nil || report.Verdict != audit.Clean || report.Rarity.Unrecorded != 0 {
			t.Fatalf("%s: got %+v and %v, want a clean log", name, report, err)
		}
		var got []string
		for _, c := range report.Rarity.Changes {
			t.Log(c)
			got = append(got, fmt.Sprintf("%s %v %d %d", c.Kind, c.Editions, c.Before, c.After))
			if c.Operator != "board" {
				t.Errorf("%s: got %v, want the operator's name", name, c)
			}
		}
		if !slices.Equal(got, tt.want) {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
	}
}
