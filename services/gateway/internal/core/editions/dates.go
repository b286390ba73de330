package editions

import (
	"context"
	"maps"
	"slices"
	"time"

	"pinfold/art/enamel"
	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/rules"
)

// followTimeout limits how long a change of the rules waits for the rewards service.
const followTimeout = 3 * time.Second

// FollowDates fits the default schedule of the series to the event's new dates, and adds or removes whole series. It changes nothing if
// attendees are already collecting, or if an organiser's work would be lost. pictures holds the uploaded ones, by edition.
func (s *Source) FollowDates(ctx context.Context, before fact.Rules, after fact.RulesAdopted, now fact.UnixMilli, pictures map[uint32][]byte) error {
	wanted := rules.DefaultEditions(after.Rules, 0).List
	was, is := schedule(rules.DefaultEditions(before, 0).List), schedule(wanted)
	if maps.Equal(was, is) {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, followTimeout)
	defer cancel()
	c, err := s.Latest(ctx)
	if err != nil || !maps.Equal(schedule(c.List), was) || len(c.Issued) > 0 && after.Rules.Opens <= now {
		return err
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
		case c.customised(e) || pictures[uint32(e.ID)] != nil:
			return nil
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
	_, _, err = s.Submit(ctx, fact.EditionsAdopted{Editions: next, After: c.Adopted, Order: after.Order})
	return err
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
