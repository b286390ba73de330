package editions

import (
	"slices"
	"strconv"

	"google.golang.org/grpc/codes"

	"pinfold/art/enamel"
	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/rules"
	"pinfold/internal/serve"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// ForNewEvent returns the editions with which a new log begins.
func ForNewEvent(r fact.Rules, attendees uint32) fact.Editions {
	c := Catalogue{Editions: rules.PacedEditions(rules.PacingFor(r, attendees))}
	c.List = c.WithAppearance(nil)
	return c.Editions
}

// Hashed reports whether the log records what the editions look like. It does so for all of them or for none.
func (c *Catalogue) Hashed() bool {
	return c.Pacing.On() || len(c.List) > 0 && c.List[0].Appearance.Recorded()
}

// WithAppearance returns a copy of the list with the hashes of the labels and these pictures.
func (c *Catalogue) WithAppearance(pictures map[uint32][]byte) []fact.Edition {
	list := slices.Clone(c.List)
	for i, e := range list {
		list[i].Appearance = c.appearance(e.ID, pictures)
	}
	return list
}

func (c *Catalogue) appearance(id fact.EditionID, pictures map[uint32][]byte) (a fact.Appearance) {
	a.Name, a.Art = enamel.HashEdition(c.Label(id).GetName(), c.Design(id), pictures[uint32(id)])
	return a
}

// defaultDesign returns the design of an edition without a label.
func (c *Catalogue) defaultDesign(id fact.EditionID) enamel.Design {
	if c.Hashed() {
		return enamel.ForPacedEdition(uint32(id))
	}
	return enamel.ForEdition(uint32(id))
}

// CheckTwins returns an error if a change makes an edition look like a limited one. Both lists need their appearance.
func CheckTwins(before, after []fact.Edition) error {
	was := map[fact.EditionID]fact.Edition{}
	for _, e := range before {
		was[e.ID] = e
	}
	for i, e := range after {
		for _, other := range after[:i] {
			if !areTwins(e, other) || areTwins(was[e.ID], was[other.ID]) {
				continue
			}
			if was[e.ID].Appearance.Art == e.Appearance.Art { // name the changed one first
				e, other = other, e
			}
			metadata := map[string]string{
				"field": "twin", "edition": strconv.FormatUint(uint64(e.ID), 10), "other": strconv.FormatUint(uint64(other.ID), 10),
			}
			return serve.ErrorTelling(metadata, codes.InvalidArgument, gatewayv1.Reason_REASON_MALFORMED,
				"edition %d would look like edition %d, and one of them is limited: choose another design or picture", e.ID, other.ID)
		}
	}
	return nil
}

func areTwins(a, b fact.Edition) bool {
	return a.Appearance.Art == b.Appearance.Art && (a.Limit != 0 || b.Limit != 0)
}
