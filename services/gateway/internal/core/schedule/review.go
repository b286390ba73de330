package schedule

import (
	"context"
	"slices"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/rules"
	"pinfold/internal/serve/gate"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/core/editions"
)

const minuteLayout = "2006-01-02 15:04"

// Review lists what has its own time or days, and what a change would do to it. The caller must be an operator.
func (m *Mover) Review(ctx context.Context, c Change) (items []*gatewayv1.ScheduledItem, err error) {
	if m.Vault == nil || !c.changesDates() {
		return nil, nil
	}
	unsent, err := m.unsent()
	if err != nil {
		return nil, err
	}
	for _, a := range slices.Backward(unsent) {
		due, past := c.newTime(a.Due, m.Now())
		item := gatewayv1.ScheduledItem_builder{
			Kind: "announcement", Moves: due != a.Due,
			Before: rules.LocalTime(c.Before.Zone, a.Due).Format(minuteLayout), After: rules.LocalTime(c.After.Zone, due).Format(minuteLayout),
		}
		if gate.CallerOf(ctx).Operator.Organiser {
			item.Name = a.Text
		}
		if past {
			item.Warning = "past"
		} else if isDuring(c.Before, a.Due) && !isDuring(c.After, due) {
			item.Warning = "outside"
		}
		items = append(items, item.Build())
	}
	return append(items, m.reviewEditions(ctx, c)...), nil
}

func isDuring(r fact.Rules, t fact.UnixMilli) bool {
	return r.Opens <= t && (r.Closes == 0 || t <= r.Closes)
}

func (m *Mover) reviewEditions(ctx context.Context, c Change) (items []*gatewayv1.ScheduledItem) {
	ctx, cancel := context.WithTimeout(ctx, rewardsTimeout)
	defer cancel()
	catalogue, ev, err := m.Snapshot(ctx)
	if err != nil {
		return append(items, gatewayv1.ScheduledItem_builder{Kind: "trading", Moves: !c.Keep, Warning: "unavailable"}.Build())
	}
	oldDays, newDays := editions.EventDays(c.Before), editions.EventDays(c.After)
	next := catalogue.Editions
	if !c.Keep {
		ev.Rules, ev.Finished = c.After, ev.Finished && c.After.Closes == c.Before.Closes // a new closing may reopen the event
		next = catalogue.FollowDates(oldDays, ev)
	}
	before, after := daysByGroup(catalogue.List), daysByGroup(next.List)
	listed := map[editions.Group]bool{}
	for _, e := range slices.Concat(catalogue.List, next.List) {
		group := editions.GroupOf(e)
		was, existed := before[group]
		is, exists := after[group]
		item := gatewayv1.ScheduledItem_builder{Kind: "place", Name: catalogue.Label(e.ID).GetName(), Moves: was != is || existed != exists}
		if listed[group] || !item.Moves && was == (editions.Days{}) {
			continue
		}
		listed[group] = true
		if e.Series != 0 {
			item.Kind, item.Name, item.Series = "series", catalogue.Labels.GetSeries()[e.Series], e.Series
		}
		if existed {
			item.Before = was.String()
		}
		if exists {
			item.After = is.String()
		}
		if !c.Keep && !item.Moves && oldDays.ShiftTo(newDays) != 0 && catalogue.HasCopies(group) {
			item.Warning = "has_copies"
		} else if !is.Overlaps(newDays) {
			item.Warning = "outside"
		}
		items = append(items, item.Build())
	}
	return items
}

func daysByGroup(list []fact.Edition) map[editions.Group]editions.Days {
	days := map[editions.Group]editions.Days{}
	for _, e := range list {
		days[editions.GroupOf(e)] = editions.Days{First: e.First, Last: e.Last}
	}
	return days
}
