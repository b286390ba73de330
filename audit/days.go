package audit

import (
	"fmt"
	"slices"
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/rules"
)

// dayTolerance allows for a command that is appended across midnight or a change of time zone, and for clocks that differ a little.
const dayTolerance = time.Hour

// A dayCheck compares the day of each pack and visit with the log's two clocks: the time at which the command was stored, and the latest
// time that a gateway or an operator recorded. One match is enough, because either clock may be wrong.
type dayCheck struct {
	zone, former []fact.ZoneOffset
	changed      fact.UnixMilli // when zone replaced former
	recorded     fact.UnixMilli
}

func (d *dayCheck) check(e fact.Entry, out *findings) {
	var day fact.Day
	var command string
	var late time.Duration // how long the command may have waited on a phone
	switch f := e.Fact.(type) {
	case fact.RulesAdopted:
		if !slices.Equal(f.Rules.Zone, d.zone) {
			d.zone, d.former, d.changed = f.Rules.Zone, d.zone, e.Stored
		}
	case fact.TimePassed:
		d.recorded = f.Time
	case fact.TimeCorrected:
		d.recorded = f.Time
	case fact.PackOpened:
		day, command = f.Day, fmt.Sprintf("pack %d of wearer %v", f.Pack, f.Wearer)
	case fact.PlaceVisited:
		day, command = f.Day, fmt.Sprintf("a visit to place %d by wearer %v", f.Edition, f.Wearer)
		late = fact.MaxScanAge
	}
	if command == "" || d.zone == nil {
		return
	}
	for _, t := range []fact.UnixMilli{e.Stored, d.recorded} {
		if dayNear(day, d.zone, t, late) || d.former != nil && e.Stored <= d.changed.Add(dayTolerance) && dayNear(day, d.former, t, late) {
			return
		}
	}
	out.add(e.Seq, WrongDay, fmt.Sprintf("the day %v", rules.DayAt(d.zone, e.Stored)), fmt.Sprintf("%s on %v", command, day))
}

func dayNear(day fact.Day, zone []fact.ZoneOffset, t fact.UnixMilli, late time.Duration) bool {
	days := []fact.Day{rules.DayAt(zone, t.Add(-late-dayTolerance)), rules.DayAt(zone, t), rules.DayAt(zone, t.Add(dayTolerance))}
	return slices.Min(days) <= day && day <= slices.Max(days)
}
