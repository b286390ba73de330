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

// FollowDates returns the editions for the event's new dates. Series and places without copies move with the first day. Until attendees
// are collecting, series on the default schedule get the new default instead. pictures holds the uploaded ones, by edition.
func (c *Catalogue) FollowDates(before Days, after fact.Rules, now fact.UnixMilli, pictures map[uint32][]byte) fact.Editions {
	next, refitted := c.refit(before, EventDays(after), pictures)
	if collecting := len(c.Issued) > 0 && after.Opens <= now; collecting || !refitted {
		next, refitted = fact.Editions{Off: c.Off, Packs: c.Packs, List: slices.Clone(c.List)}, false
	}
	by := before.ShiftTo(EventDays(after))
	for i, e := range next.List {
		if (e.Series == 0 || !refitted) && !c.HasCopies(GroupOf(e)) {
			next.List[i].First, next.List[i].Last = shifted(e.First, by), shifted(e.Last, by)
		}
	}
	return next
}

// refit replaces one default schedule with another, and adds or removes whole series. It returns false if the series have another
// schedule, or if a copy or an organiser's work would be lost.
func (c *Catalogue) refit(before, after Days, pictures map[uint32][]byte) (fact.Editions, bool) {
	wanted := after.defaultEditions()
	was, is := schedule(before.defaultEditions()), schedule(wanted)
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

// customised reports whether an organiser has added, named or redesigned an edition, or named its series.
func (c *Catalogue) customised(e fact.Edition) bool {
	return e.ID >= enamel.FirstCustomEdition || c.Label(e.ID).GetName() != "" || c.Labels.GetSeries()[e.Series] != "" ||
		c.Design(e.ID) != enamel.ForEdition(uint32(e.ID))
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
