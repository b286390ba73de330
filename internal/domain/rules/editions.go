package rules

import (
	"fmt"

	"pinfold/internal/domain/fact"
)

// The limits that [CheckEditions] enforces.
const (
	MaxEditions = 1000
	MaxPackSize = 9
	MaxPacks    = 99 // waiting, or opened on one day
	MaxWeight   = 1000
	MaxCopies   = 1_000_000 // of a limited edition
)

// The default series.
const (
	seriesDays, maxDefaultSeries = 3, 12
	openEditions, openWeight     = 9, 10
	rareEditions, rareWeight     = 3, 2
	attendeesPerRareCopy         = 10
)

// CheckEditions returns an error if e must not enter the log.
func CheckEditions(e fact.Editions) error {
	switch p := e.Packs; {
	case p.Size < 1 || p.Size > MaxPackSize:
		return fmt.Errorf("pack size: %d: want 1 to %d", p.Size, MaxPackSize)
	case p.Waiting < 1 || p.Waiting > MaxPacks:
		return fmt.Errorf("waiting packs: %d: want 1 to %d", p.Waiting, MaxPacks)
	case p.PerDay < 1 || p.PerDay > MaxPacks:
		return fmt.Errorf("packs per day: %d: want 1 to %d", p.PerDay, MaxPacks)
	case len(e.List) > MaxEditions:
		return fmt.Errorf("%d editions: want at most %d", len(e.List), MaxEditions)
	}
	seen := map[fact.EditionID]bool{0: true}
	for _, one := range e.List {
		switch {
		case seen[one.ID]:
			return fmt.Errorf("edition %d: want a unique id above 0", one.ID)
		case one.Limit > MaxCopies:
			return fmt.Errorf("edition %d: limit %d: want at most %d", one.ID, one.Limit, MaxCopies)
		case one.Weight > MaxWeight || one.Series == 0 && one.Weight != 0:
			return fmt.Errorf("edition %d: weight %d: want at most %d, and 0 for a place pin", one.ID, one.Weight, MaxWeight)
		case one.First < 0 || one.Last != 0 && one.Last < one.First:
			return fmt.Errorf("edition %d: days %v to %v: want the earlier day first, after 1970", one.ID, one.First, one.Last)
		}
		seen[one.ID] = true
	}
	return nil
}

// DayAt returns the local day at an instant.
func DayAt(zone []fact.ZoneOffset, t fact.UnixMilli) fact.Day {
	return LocalDay(zone, fact.Slot(int64(t)/fact.SlotLength.Milliseconds()))
}

// DefaultEditions returns the editions for an event that expects so many attendees: a series for every three whole days, and at least
// one. The first series has no first day and the last has no last day, so a pack can be opened on any day.
func DefaultEditions(r fact.Rules, attendees uint32) fact.Editions {
	var first fact.Day
	count := 1
	if r.Opens != 0 && r.Closes > r.Opens {
		first = DayAt(r.Zone, r.Opens)
		count = min(max(int(DayAt(r.Zone, r.Closes-1)-first+1)/seriesDays, 1), maxDefaultSeries)
	}
	e := fact.Editions{Packs: fact.Packs{Size: 3, Waiting: 3, PerDay: 3}}
	for i := range count {
		var from, to fact.Day
		if i > 0 {
			from = first + fact.Day(i*seriesDays)
		}
		if i < count-1 {
			to = first + fact.Day((i+1)*seriesDays-1)
		}
		e.List = append(e.List, DefaultSeries(uint32(i+1), attendees, from, to)...)
	}
	return e
}

// DefaultSeries returns nine open and three limited editions. The id of each is 100 times the series plus its position from 1, and selects
// its default design.
func DefaultSeries(series, attendees uint32, first, last fact.Day) []fact.Edition {
	list := make([]fact.Edition, openEditions+rareEditions)
	for i := range list {
		list[i] = fact.Edition{ID: fact.EditionID(series*100 + uint32(i) + 1), Series: series, Weight: openWeight, First: first, Last: last}
		if i >= openEditions {
			list[i].Weight, list[i].Limit = rareWeight, min(max(attendees/attendeesPerRareCopy, 1), MaxCopies)
		}
	}
	return list
}
