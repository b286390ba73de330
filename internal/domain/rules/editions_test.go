package rules_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/rules"
)

func TestDefaultEditions(t *testing.T) {
	const first, day = fact.Day(18831), 24 * time.Hour // 23 July 2021
	opens := fact.UnixMilli(time.Date(2021, 7, 22, 15, 0, 0, 0, time.UTC).UnixMilli())
	for length, series := range map[time.Duration]int{0: 1, time.Hour: 1, 5 * day: 1, 5*day + 1e6: 2, 6 * day: 2, 17 * day: 5, 400 * day: 12} {
		r := rules.Tokyo2020()
		r.Opens, r.Closes = opens, opens.Add(length)
		e := rules.DefaultEditions(r, 400)
		if err := rules.CheckEditions(e); err != nil || len(e.List) != 12*series || e.Off || e.Packs != (fact.Packs{Size: 3, Waiting: 3, PerDay: 3}) {
			t.Fatalf("%v: got %d editions, %+v and %v, want %d series", length, len(e.List), e.Packs, err, series)
		}
		for d := first - 30; d < first+430; d++ {
			want := uint32(min(max(int(d-first)/3, 0), series-1) + 1)
			issued := slices.DeleteFunc(slices.Clone(e.List), func(e fact.Edition) bool { return !e.IssuedOn(d) })
			if len(issued) != 12 || issued[0].Series != want || issued[11].Series != want {
				t.Fatalf("%v, on %v: got %v, want series %d", length, d, issued, want)
			}
		}
	}
}

func TestPacedEditions(t *testing.T) {
	evening := func(month time.Month, day int) fact.UnixMilli { // 19:00 in Tokyo
		return fact.UnixMilli(time.Date(2027, month, day, 10, 0, 0, 0, time.UTC).UnixMilli())
	}
	r := rules.Tokyo2020()
	r.Opens = evening(1, 12)
	for length, perDay := range map[time.Duration]uint32{3 * time.Hour: 6, 7 * time.Hour: 6, 27 * time.Hour: 3} {
		r.Closes = r.Opens.Add(length)
		if e := rules.PacedEditions(rules.PacingFor(r, 20)); e.Packs.PerDay != perDay || len(e.List) != 12 || rules.CheckEditions(e) != nil {
			t.Errorf("%v: got %+v, want one series and %d packs a day", length, e, perDay)
		}
	}
	r.Closes = evening(12, 12)
	for month := time.January; month <= time.December; month++ {
		day := rules.DayAt(r.Zone, evening(month, 12))
		issued := slices.DeleteFunc(rules.PacedEditions(rules.PacingFor(r, 20)).List, func(e fact.Edition) bool { return !e.IssuedOn(day) })
		if len(issued) != 12 || issued[0].Series != uint32(month) {
			t.Errorf("a monthly meetup in %v: got %v, want series %d", month, issued, month)
		}
	}
}

func TestDefaultSeries(t *testing.T) {
	for attendees, limit := range map[uint32]uint32{0: 1, 19: 1, 400: 40, 1 << 31: rules.MaxCopies} {
		for i, got := range rules.DefaultSeries(2, attendees, 5, 7) {
			want := fact.Edition{ID: fact.EditionID(201 + i), Series: 2, Weight: 10, First: 5, Last: 7}
			if i >= 9 {
				want.Weight, want.Limit = 2, limit
			}
			if got != want {
				t.Errorf("%d attendees: got %+v, want %+v", attendees, got, want)
			}
		}
	}
}

func TestCheckEditions(t *testing.T) {
	for want, change := range map[string]func(*fact.Editions){
		"<nil>":                      func(e *fact.Editions) { e.Packs, e.List[0].Last = fact.Packs{Size: 9, Waiting: 99, PerDay: 99}, 5 },
		"pacing: 0 attendees":        func(e *fact.Editions) { e.Pacing.First = 5 },
		"pacing: 9 attendees":        func(e *fact.Editions) { e.Pacing = fact.Pacing{Attendees: 9, First: 5, Last: 4} },
		"pack size: 0":               func(e *fact.Editions) { e.Packs.Size = 0 },
		"pack size: 10":              func(e *fact.Editions) { e.Packs.Size = 10 },
		"waiting packs: 0":           func(e *fact.Editions) { e.Packs.Waiting = 0 },
		"waiting packs: 100":         func(e *fact.Editions) { e.Packs.Waiting = 100 },
		"packs per day: 0":           func(e *fact.Editions) { e.Packs.PerDay = 0 },
		"packs per day: 100":         func(e *fact.Editions) { e.Packs.PerDay = 100 },
		"1001 editions":              func(e *fact.Editions) { e.List = make([]fact.Edition, 1001) },
		"edition 0: want a unique":   func(e *fact.Editions) { e.List[0].ID = 0 },
		"edition 102: want a unique": func(e *fact.Editions) { e.List[0].ID = 102 },
		"edition 101: limit 1000001": func(e *fact.Editions) { e.List[0].Limit = 1_000_001 },
		"edition 101: weight 1001":   func(e *fact.Editions) { e.List[0].Weight = 1001 },
		"edition 101: weight 10:":    func(e *fact.Editions) { e.List[0].Series = 0 },
		"edition 101: days":          func(e *fact.Editions) { e.List[0].First, e.List[0].Last = 5, 4 },
		"edition 102: days":          func(e *fact.Editions) { e.List[1].First = -1 },
	} {
		e := rules.DefaultEditions(fact.Rules{}, 400)
		change(&e)
		if got := fmt.Sprint(rules.CheckEditions(e)); !strings.HasPrefix(got, want) {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
