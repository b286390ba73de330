package editions

import (
	"context"
	"maps"
	"slices"
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/rules"
)

// followTimeout limits how long a change of the rules waits for the rewards service.
const followTimeout = 3 * time.Second

// FollowDates fits the series to the event's new dates, unless an organiser has scheduled them. It adds and removes whole series as needed.
func (s *Source) FollowDates(ctx context.Context, before fact.Rules, after fact.RulesAdopted) error {
	was, is := schedule(rules.DefaultEditions(before, 0).List), schedule(rules.DefaultEditions(after.Rules, 0).List)
	if maps.Equal(was, is) {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, followTimeout)
	defer cancel()
	c, err := s.Latest(ctx)
	if err != nil || !maps.Equal(schedule(c.List), was) {
		return err
	}
	next, rareLimit := fact.Editions{Off: c.Off, Packs: c.Packs}, uint32(1)
	for _, e := range c.List {
		if days, kept := is[e.Series]; kept {
			e.First, e.Last, rareLimit = days[0], days[1], max(rareLimit, e.Limit)
		} else if e.Series != 0 {
			continue
		}
		next.List = append(next.List, e)
	}
	for _, e := range rules.DefaultEditions(after.Rules, 0).List {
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

// schedule returns the first and last day of each series.
func schedule(list []fact.Edition) map[uint32][2]fact.Day {
	days := map[uint32][2]fact.Day{}
	for _, e := range slices.DeleteFunc(slices.Clone(list), func(e fact.Edition) bool { return e.Series == 0 }) {
		days[e.Series] = [2]fact.Day{e.First, e.Last}
	}
	return days
}
