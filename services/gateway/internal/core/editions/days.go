package editions

import (
	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/rules"
)

// maxDay is 9999-12-31, the last day that the API can express.
const maxDay = 2_932_896

// Days is a range of local days. Either end is 0 if there is no such limit.
type Days struct{ First, Last fact.Day }

// EventDays returns the event's first and last day.
func EventDays(r fact.Rules) (d Days) {
	if r.Opens != 0 {
		d.First = rules.DayAt(r.Zone, r.Opens)
	}
	if r.Closes != 0 {
		d.Last = rules.DayAt(r.Zone, r.Closes-1)
	}
	return d
}

// ShiftTo returns the days from d's first day to next's, or 0 unless both have one.
func (d Days) ShiftTo(next Days) fact.Day {
	if d.First == 0 || next.First == 0 {
		return 0
	}
	return next.First - d.First
}

// Overlaps reports whether the ranges share a day.
func (d Days) Overlaps(other Days) bool {
	return (d.Last == 0 || other.First <= d.Last) && (other.Last == 0 || d.First <= other.Last)
}

// String returns text such as "2027-06-01/2027-06-03" or "2027-06-01/".
func (d Days) String() string { return dayText(d.First) + "/" + dayText(d.Last) }

// defaultEditions returns the default editions of an event on these days.
func (d Days) defaultEditions() []fact.Edition {
	const dayMs = 24 * 60 * 60 * 1000
	inUTC := fact.Rules{Zone: []fact.ZoneOffset{{}}, Opens: fact.UnixMilli(d.First) * dayMs, Closes: fact.UnixMilli(d.Last+1) * dayMs}
	return rules.DefaultEditions(inUTC, 0).List
}

// shifted moves one end of a range.
func shifted(end, by fact.Day) fact.Day {
	if end == 0 {
		return 0
	}
	return min(max(end+by, 1), maxDay)
}
