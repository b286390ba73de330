package rules

import (
	"fmt"
	"time"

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
	oneDayPacks                  = 6 // per day, at an event of one day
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
	case !e.Pacing.On() && e.Pacing != fact.Pacing{}, e.Pacing.First < 0, e.Pacing.Last != 0 && e.Pacing.Last < e.Pacing.First:
		return fmt.Errorf("pacing: %d attendees on days %v to %v: want attendees, and the earlier day first", e.Pacing.Attendees, e.Pacing.First, e.Pacing.Last)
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

// DefaultEditions returns the unpaced editions for an event that expects so many attendees: a series for every three whole days, and at least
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

// PacingFor returns the pacing of an event. An event of at most 24 hours counts as one day, even if it passes midnight.
func PacingFor(r fact.Rules, attendees uint32) fact.Pacing {
	p := fact.Pacing{Attendees: max(attendees, 1)}
	if r.Opens != 0 {
		p.First = max(DayAt(r.Zone, r.Opens), 0)
	}
	switch {
	case r.Closes == 0:
	case r.Opens != 0 && r.Closes <= r.Opens.Add(24*time.Hour):
		p.Last = p.First
	default:
		p.Last = max(DayAt(r.Zone, r.Closes-1), p.First)
	}
	return p
}

// PacedEditions returns the editions of a new event, without their appearance. Unlike [DefaultEditions], it spreads the series evenly over
// the event, and gives an event of one day more packs.
func PacedEditions(p fact.Pacing) fact.Editions {
	e := fact.Editions{Packs: fact.Packs{Size: 3, Waiting: 3, PerDay: 3}, Pacing: p}
	var days fact.Day
	if p.First != 0 && p.Last != 0 {
		days = p.Last - p.First + 1
	}
	if days == 1 {
		e.Packs.PerDay = oneDayPacks
	}
	count := min(max(days/seriesDays, 1), maxDefaultSeries)
	for i := range count {
		var from, to fact.Day
		if i > 0 {
			from = p.First + i*days/count
		}
		if i < count-1 {
			to = p.First + (i+1)*days/count - 1
		}
		e.List = append(e.List, DefaultSeries(uint32(i+1), p.Attendees, from, to)...)
	}
	return e
}

// DefaultLimit returns the number of copies of each rare pin in a default series.
func DefaultLimit(attendees uint32) uint32 {
	return min(max(attendees/attendeesPerRareCopy, 1), MaxCopies)
}

// AttendeesFor returns a number of attendees whose [DefaultLimit] is limit.
func AttendeesFor(limit uint32) uint32 { return min(limit, MaxCopies) * attendeesPerRareCopy }

// DefaultSeries returns nine open and three limited editions. The id of each is 100 times the series plus its position from 1, and selects
// its default design.
func DefaultSeries(series, attendees uint32, first, last fact.Day) []fact.Edition {
	list := make([]fact.Edition, openEditions+rareEditions)
	for i := range list {
		list[i] = fact.Edition{ID: fact.EditionID(series*100 + uint32(i) + 1), Series: series, Weight: openWeight, First: first, Last: last}
		if i >= openEditions {
			list[i].Weight, list[i].Limit = rareWeight, DefaultLimit(attendees)
		}
	}
	return list
}
