package live

import (
	"context"
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/rules"
	"pinfold/internal/platform/retry"
	"pinfold/internal/social/wall"
	"pinfold/internal/storage/view"
	"pinfold/services/gateway"
)

// rareEvery is how often the wall looks for changed editions. The catalogue is cached.
const rareEvery = time.Second

// followRare keeps the wall's list of rare pins current, until the context ends. If a service is unavailable, the list stays as it is.
func (s *showing) followRare(ctx context.Context) error {
	for more := true; more; more = retry.Sleep(ctx, rareEvery) {
		if pins, err := s.rarePins(ctx); err == nil { // /readyz reports the cause
			s.mu.Lock()
			s.wall.ListRare(pins)
			s.mu.Unlock()
		}
	}
	return ctx.Err()
}

// rarePins returns the limited editions that packs and places issue now.
func (h *Handler) rarePins(ctx context.Context) (pins []wall.RarePin, err error) {
	c, err := h.Editions.Current(ctx)
	if err != nil || c.Off || c.Adopted == 0 {
		return nil, err
	}
	var r fact.Rules
	err = h.Runner.Query(func(_ fact.Seq, v view.Reader) error {
		r, _ = gateway.RulesInForce(v)
		return nil
	})
	now := h.Now()
	if err != nil || r.Closes != 0 && now >= r.Closes {
		return nil, err
	}
	for _, e := range c.List {
		if e.Limit != 0 && (e.Series == 0 || e.Weight != 0) && e.IssuedOn(rules.DayAt(r.Zone, now)) {
			pins = append(pins, wall.RarePin{Edition: e.ID, Name: c.Label(e.ID).GetName(), Design: c.Design(e.ID), AtPlace: e.Series == 0, Limit: e.Limit})
		}
	}
	return pins, nil
}
