package editions

import (
	"cmp"
	"slices"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/rules"
)

// Event holds everything besides the labels that the editions follow.
type Event struct {
	Rules     fact.Rules
	Now       fact.UnixMilli
	Expected  uint32 // attendees; 0 if nobody gave a number
	Guests    uint32
	Pictures  map[uint32][]byte // by edition
	Uploaders map[uint32]string // by edition: the operator who last saved or removed its picture
	Finished  bool
}

// Closed reports whether the event has closed. Its pacing then stays as it is.
func (ev Event) Closed() bool { return ev.Rules.Closes != 0 && ev.Rules.Closes <= ev.Now }

// LimitsFixed reports whether a limited copy exists.
func (c *Catalogue) LimitsFixed() bool {
	return slices.ContainsFunc(c.List, func(e fact.Edition) bool { return e.Limit != 0 && c.Issued[uint32(e.ID)] > 0 })
}

// HasDefaultLimit reports whether an edition's limit follows the number of attendees.
func (c *Catalogue) HasDefaultLimit(e fact.Edition) bool {
	return c.Pacing.On() && e.Series != 0 && e.Limit == rules.DefaultLimit(c.Pacing.Attendees) && !c.Label(e.ID).GetTypedLimit()
}

// Wanted returns the rules with every automatic value up to date: the pacing, the defaults that depend on it, and the hashes.
func (c *Catalogue) Wanted(ev Event) fact.Editions {
	if !c.Hashed() {
		return c.Editions
	}
	return c.FollowDates(EventDays(ev.Rules), ev)
}

// KeepDays is like [Catalogue.Wanted], but leaves the days of all series as they are.
func (c *Catalogue) KeepDays(ev Event) fact.Editions { return c.complete(slices.Clone(c.List), ev) }

// complete returns the wanted rules for a list whose days are settled. It modifies the list.
func (c *Catalogue) complete(list []fact.Edition, ev Event) fact.Editions {
	if ev.Finished {
		return c.Editions
	}
	next := fact.Editions{Off: c.Off, Packs: c.Packs, List: list, Pacing: c.wantedPacing(ev)}
	if !c.Hashed() {
		return next
	}
	if !c.underWay(ev) && !c.Labels.GetTypedPacksPerDay() && c.Packs.PerDay == rules.PacedEditions(c.Pacing).Packs.PerDay {
		next.Packs.PerDay = rules.PacedEditions(next.Pacing).Packs.PerDay
	}
	for i, e := range list {
		if c.HasDefaultLimit(e) {
			list[i].Limit = rules.DefaultLimit(next.Pacing.Attendees)
		}
		// If the vault has no record of the edition, its look is unchanged, or was lost in a restore. Neither is an organiser's change.
		if _, uploaded := ev.Uploaders[uint32(e.ID)]; uploaded || c.Label(e.ID) != nil || !e.Appearance.Recorded() {
			list[i].Appearance = c.appearance(e.ID, ev.Pictures)
		}
	}
	return next
}

func (c *Catalogue) wantedPacing(ev Event) fact.Pacing {
	switch {
	case !c.Pacing.On(), ev.Closed(): // closing early must not count as a change of odds
		return c.Pacing
	case c.LimitsFixed():
		return rules.PacingFor(ev.Rules, c.Pacing.Attendees)
	}
	return rules.PacingFor(ev.Rules, cmp.Or(max(ev.Expected, ev.Guests), c.Pacing.Attendees))
}

// underWay reports whether attendees are collecting.
func (c *Catalogue) underWay(ev Event) bool {
	return len(c.Issued) > 0 && ev.Rules.Opens <= ev.Now && !c.onlyTrials(ev)
}

// onlyTrials reports whether a paced event has no limited copy, and has yet to open by its old or its new dates.
func (c *Catalogue) onlyTrials(ev Event) bool {
	if !c.Pacing.On() || c.LimitsFixed() {
		return false
	}
	return ev.Now < ev.Rules.Opens || c.Pacing.First == 0 || rules.DayAt(ev.Rules.Zone, ev.Now) < c.Pacing.First
}
