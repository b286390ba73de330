// Package schedule moves scheduled announcements, series and places when the event's dates or time zone change. It also keeps the
// automatic values in the rules of trading up to date.
package schedule

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/rules"
	"pinfold/services/gateway/internal/core/editions"
)

const day = 24 * time.Hour

// Change is a change of the rules.
type Change struct {
	Before, After fact.Rules
	Keep          bool // the organiser wants nothing to move
}

// changesOpening reports whether the opening or the time zone changes.
func (c Change) changesOpening() bool {
	return c.Before.Opens != c.After.Opens || !slices.Equal(c.Before.Zone, c.After.Zone)
}

func (c Change) changesDates() bool { return c.changesOpening() || c.Before.Closes != c.After.Closes }

// openingHash identifies an opening and its time zone.
func openingHash(r fact.Rules) []byte {
	h := sha256.New()
	fmt.Fprintln(h, int64(r.Opens))
	for _, offset := range r.Zone {
		fmt.Fprintln(h, int64(offset.From), int64(offset.Quarters))
	}
	return h.Sum(nil)
}

// newTime returns when an announcement is due after the change. It stays if its new time is past, because it would appear at once.
// It also stays if the new dates are over: closing an unopened event moves the opening to the present.
func (c Change) newTime(due, now fact.UnixMilli) (_ fact.UnixMilli, past bool) {
	if c.Keep || c.After.Closes != 0 && c.After.Closes <= now {
		return due, false
	}
	days := editions.EventDays(c.Before).ShiftTo(editions.EventDays(c.After))
	local := due.Add(offsetAt(c.Before.Zone, due) + time.Duration(days)*day)
	if local == due.Add(offsetAt(c.After.Zone, due)) {
		return due, false
	}
	if moved := instantOf(c.After.Zone, local); moved > now {
		return moved, false
	}
	return due, true
}

func offsetAt(zone []fact.ZoneOffset, t fact.UnixMilli) time.Duration {
	_, seconds := rules.LocalTime(zone, t).Zone()
	return time.Duration(seconds) * time.Second
}

// instantOf converts a local time that is counted as if it were UTC. If the clocks repeat the time, it returns the first. If they skip it,
// it moves forward with them. The board reads a typed time in the same way.
func instantOf(zone []fact.ZoneOffset, local fact.UnixMilli) fact.UnixMilli {
	earlier, later := offsetAt(zone, local.Add(-day)), offsetAt(zone, local.Add(day))
	if offsetAt(zone, local.Add(-earlier)) != earlier && offsetAt(zone, local.Add(-later)) == later {
		return local.Add(-later)
	}
	return local.Add(-earlier)
}
