package trading

import (
	"cmp"
	"slices"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/rules"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/core/editions"
)

// isPaced reports whether the event is paced after a request.
func isPaced(c *editions.Catalogue, req *gatewayv1.SaveTradingRequest) bool {
	if req.GetDraw() != gatewayv1.Draw_DRAW_UNSPECIFIED {
		return req.GetDraw() == gatewayv1.Draw_DRAW_PACED
	}
	setsWeight := func(e *gatewayv1.Edition) bool {
		was, _ := c.Find(fact.EditionID(e.GetId()))
		return e.GetWeight() != was.Weight
	}
	return c.Pacing.On() && !slices.ContainsFunc(req.GetEditions().GetSeries(), func(s *gatewayv1.Series) bool {
		return slices.ContainsFunc(s.GetEditions(), setsWeight) || lacksCommon(s)
	})
}

// lacksCommon reports whether a series has only limited pins in packs. Only a weighted draw can fill a pack from it.
func lacksCommon(s *gatewayv1.Series) bool {
	var common, rare bool
	for _, e := range s.GetEditions() {
		if e.GetWeight() != 0 {
			common, rare = common || e.GetLimit() == 0, rare || e.GetLimit() != 0
		}
	}
	return rare && !common
}

// pace sets the pacing, and the defaults for what the request leaves out.
func (d *draft) pace(ev editions.Event, req *gatewayv1.SaveTradingRequest) {
	c, explicit := d.inForce, req.GetDraw() == gatewayv1.Draw_DRAW_PACED
	if explicit {
		d.labels.Attendees = cmp.Or(req.GetAttendees(), ev.Expected)
	} else if limit := d.newDefaultLimit(req.GetEditions()); limit != 0 {
		d.labels.Attendees = rules.AttendeesFor(limit)
	}
	attendees := cmp.Or(max(d.labels.Attendees, ev.Guests), c.Pacing.Attendees)
	if d.fixed && c.Pacing.On() && d.labels.Attendees == ev.Expected {
		attendees = c.Pacing.Attendees
	}
	if attendees == 0 {
		d.fail("attendees", 0, "missing: give the expected number, for the odds of rare pins")
	}
	d.rules.Pacing = rules.PacingFor(ev.Rules, attendees)
	if c.Pacing.On() { // Wanted moves the days, together with the defaults that follow them
		d.rules.Pacing.First, d.rules.Pacing.Last = c.Pacing.First, c.Pacing.Last
	}
	standard, packs := rules.PacedEditions(d.rules.Pacing), &d.rules.Packs
	if explicit {
		packs.Size = cmp.Or(packs.Size, standard.Packs.Size)
		packs.Waiting = cmp.Or(packs.Waiting, standard.Packs.Waiting)
		packs.PerDay = cmp.Or(packs.PerDay, standard.Packs.PerDay)
	}
	d.labels.TypedPacksPerDay = packs.PerDay != standard.Packs.PerDay || packs.PerDay == c.Packs.PerDay && c.Labels.GetTypedPacksPerDay()
	if c.Adopted == 0 && len(req.GetEditions().GetSeries()) == 0 {
		d.addDefaults(standard.List)
	}
}

// newDefaultLimit returns the one value to which a form changes all default limits, or 0. That is how a client without `draw` resizes an event.
func (d *draft) newDefaultLimit(form *gatewayv1.Editions) uint32 {
	var limits []uint32
	for _, s := range form.GetSeries() {
		for _, e := range s.GetEditions() {
			if was, _ := d.inForce.Find(fact.EditionID(e.GetId())); was.Limit == rules.DefaultLimit(d.inForce.Pacing.Attendees) {
				limits = append(limits, e.GetLimit())
			}
		}
	}
	if limits = slices.Compact(limits); d.fixed || len(limits) != 1 || limits[0] == d.shownLimit {
		return 0
	}
	return limits[0]
}

// limit returns the limit to adopt for an edition from the form, and whether the organiser typed it.
func (d *draft) limit(form *gatewayv1.Edition, e fact.Edition) (limit uint32, typed bool) {
	if !d.rules.Pacing.On() || e.Series == 0 || e.Limit == 0 {
		return e.Limit, false
	}
	standard := rules.DefaultLimit(d.rules.Pacing.Attendees)
	was, _ := d.inForce.Find(e.ID)
	switch untouched := d.inForce.HasDefaultLimit(was) && e.Limit == d.shownLimit; {
	case form.GetTypedLimit():
		return e.Limit, true
	case untouched && d.fixed:
		return was.Limit, false
	case untouched:
		return standard, false
	case d.draw == gatewayv1.Draw_DRAW_UNSPECIFIED && was.Limit != 0 && e.Limit != was.Limit: // such a client expects its limits to stay
		return e.Limit, true
	case d.fixed && d.inForce.Pacing.On() && e.Limit == was.Limit: // the default may have changed since it was fixed
		return e.Limit, d.inForce.Label(e.ID).GetTypedLimit()
	}
	return e.Limit, e.Limit != standard || e.Limit == was.Limit && d.inForce.Label(e.ID).GetTypedLimit()
}
