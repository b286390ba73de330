package editions

import (
	"maps"
	"slices"

	"pinfold/art/enamel"
	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/rules"
)

// Group identifies the editions that share their days: a series, or one place.
type Group struct {
	series uint32
	place  fact.EditionID
}

// GroupOf returns an edition's group.
func GroupOf(e fact.Edition) Group {
	if e.Series == 0 {
		return Group{place: e.ID}
	}
	return Group{series: e.Series}
}

// HasCopies reports whether any of the group's pins was issued.
func (c *Catalogue) HasCopies(g Group) bool {
	return slices.ContainsFunc(c.List, func(e fact.Edition) bool { return GroupOf(e) == g && c.Issued[uint32(e.ID)] > 0 })
}

// FollowDates returns the editions for the event's new dates. Series and places without copies move with the first day, and trial copies do
// not count. Until attendees are collecting, series on the default schedule get the new default instead.
func (c *Catalogue) FollowDates(before Days, ev Event) fact.Editions {
	after := EventDays(ev.Rules)
	old, wanted := before.defaultEditions(), after.defaultEditions()
	if c.Pacing.On() {
		old, wanted = rules.PacedEditions(c.Pacing).List, rules.PacedEditions(c.wantedPacing(ev)).List
	}
	next, refitted := c.refit(old, wanted, ev.Pictures)
	if c.underWay(ev) || !refitted {
		next.List, refitted = slices.Clone(c.List), false
	}
	by, trials := before.ShiftTo(after), c.onlyTrials(ev)
	for i, e := range next.List {
		if by != 0 && (e.Series == 0 || !refitted) && (trials || !c.HasCopies(GroupOf(e))) {
			next.List[i].First, next.List[i].Last = shifted(e.First, by), shifted(e.Last, by)
		}
	}
	return c.complete(next.List, ev)
}

// refit replaces one default schedule with another, and adds or removes whole series. It returns false if the series have another
// schedule, or if a copy or an organiser's work would be lost.
func (c *Catalogue) refit(old, wanted []fact.Edition, pictures map[uint32][]byte) (fact.Editions, bool) {
	was, is := schedule(old), schedule(wanted)
	if !maps.Equal(schedule(c.List), was) {
		return fact.Editions{}, false
	}
	next, rareLimit := fact.Editions{Off: c.Off, Packs: c.Packs}, uint32(1)
	for _, e := range c.List {
		days, kept := is[e.Series]
		switch {
		case e.Series == 0:
		case kept:
			e.First, e.Last = days[0], days[1]
			if slices.ContainsFunc(wanted, func(w fact.Edition) bool { return w.ID == e.ID && w.Limit != 0 }) {
				rareLimit = max(rareLimit, e.Limit)
			}
		case c.customised(e) || pictures[uint32(e.ID)] != nil || c.Issued[uint32(e.ID)] > 0:
			return fact.Editions{}, false
		default:
			continue
		}
		next.List = append(next.List, e)
	}
	if c.Pacing.On() {
		rareLimit = rules.DefaultLimit(c.Pacing.Attendees)
	}
	for _, e := range wanted {
		if _, exists := was[e.Series]; !exists {
			if e.Limit != 0 {
				e.Limit = rareLimit
			}
			next.List = append(next.List, e)
		}
	}
	return next, rules.CheckEditions(next) == nil
}

// customised reports whether an organiser has added, named, limited or redesigned an edition, or named its series.
func (c *Catalogue) customised(e fact.Edition) bool {
	return e.ID >= enamel.FirstCustomEdition || c.Label(e.ID).GetName() != "" || c.Labels.GetSeries()[e.Series] != "" ||
		c.Design(e.ID) != c.defaultDesign(e.ID) || c.Label(e.ID).GetTypedLimit()
}

// schedule returns the first and last day of each series.
func schedule(list []fact.Edition) map[uint32][2]fact.Day {
	days := map[uint32][2]fact.Day{}
	for _, e := range list {
		days[e.Series] = [2]fact.Day{e.First, e.Last}
	}
	delete(days, 0)
	return days
}
