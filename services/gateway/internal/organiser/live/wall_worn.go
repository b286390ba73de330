package live

import (
	"context"
	"slices"

	"pinfold/internal/domain/fact"
	"pinfold/internal/platform/retry"
	"pinfold/internal/social/wall"
	"pinfold/internal/vault/choicestore"
	"pinfold/services/gateway/internal/core/editions"
)

// wornBasis identifies the state from which the worn pins were read.
type wornBasis struct {
	choices, labels uint64
}

// followWorn keeps the wall's worn pins current, until the context ends. While a change cannot be read, the wall shows none.
func (s *showing) followWorn(ctx context.Context) error {
	var shown wornBasis
	for more := true; more; more = retry.Sleep(ctx, rareEvery) {
		pins, basis := s.readWorn(ctx, shown)
		if basis != shown {
			s.mu.Lock()
			s.wall.ListWorn(pins)
			s.mu.Unlock()
			shown = basis
		}
	}
	return ctx.Err()
}

// readWorn returns the worn pins, unless their basis is the known one. After a failure, whose cause /readyz reports, both results are zero.
func (h *Handler) readWorn(ctx context.Context, known wornBasis) (map[fact.WearerID]wall.WornPin, wornBasis) {
	ctx, cancel := context.WithTimeout(ctx, rareEvery)
	defer cancel()
	c, err := h.Editions.Current(ctx)
	if err != nil {
		return nil, wornBasis{}
	}
	basis := wornBasis{choicestore.Revision(h.Vault), c.LabelsVersion}
	if basis == known {
		return nil, known
	}
	worn, err := h.Choices.Worn(ctx, slices.Values(choicestore.Wearers(h.Vault)))
	if err != nil {
		return nil, wornBasis{}
	}
	pins := map[fact.WearerID]wall.WornPin{}
	for w, pin := range worn {
		if inSeries(c, pin.Edition) { // a place pin would reveal where its wearer has been
			pins[w] = wall.WornPin{Edition: pin.Edition, Design: c.Design(pin.Edition), Since: pin.Since}
		}
	}
	return pins, basis
}

func inSeries(c *editions.Catalogue, id fact.EditionID) bool {
	return slices.ContainsFunc(c.List, func(e fact.Edition) bool { return e.ID == id && e.Series != 0 })
}
