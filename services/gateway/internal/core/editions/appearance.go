package editions

import (
	"bytes"
	"slices"
	"strconv"
	"strings"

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

// KnownUnhashed reports whether the cache shows that the event is not hashed. It calls no service.
func (s *Source) KnownUnhashed() bool {
	c := s.latest.Load()
	return c != nil && c.seq >= s.Hub.LastEditions() && !c.Hashed()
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

// Look is what attendees can tell an edition by.
type Look struct {
	fact.Edition
	name    string // as typed
	picture []byte
}

// Looks returns the look of each edition with these pictures.
func (c *Catalogue) Looks(pictures map[uint32][]byte) (looks []Look) {
	for _, e := range c.WithAppearance(pictures) {
		looks = append(looks, Look{e, c.Label(e.ID).GetName(), pictures[uint32(e.ID)]})
	}
	return looks
}

// CheckTwins returns an error if a change makes an edition look like a limited one.
func CheckTwins(before, after []Look) error {
	was := map[fact.EditionID]Look{}
	for _, e := range before {
		was[e.ID] = e
	}
	for i, e := range after {
		for _, other := range after[:i] {
			if !areTwins(e, other) || areTwins(was[e.ID], was[other.ID]) {
				continue
			}
			if was[e.ID].Appearance == e.Appearance { // name the changed one first
				e, other = other, e
			}
			metadata := map[string]string{
				"field": "twin", "edition": strconv.FormatUint(uint64(e.ID), 10), "other": strconv.FormatUint(uint64(other.ID), 10),
			}
			return serve.ErrorTelling(metadata, codes.InvalidArgument, gatewayv1.Reason_REASON_MALFORMED,
				"edition %d would look like edition %d, and one of them is limited: choose another picture, or another name and design", e.ID, other.ID)
		}
	}
	return nil
}

func areTwins(a, b Look) bool {
	if a.Appearance.Art == b.Appearance.Art {
		return a.Limit != 0 || b.Limit != 0
	}
	// A common pin may have a rare version, which has another frame.
	sameName := a.name != "" && strings.EqualFold(a.name, b.name)
	return a.Limit != 0 && b.Limit != 0 && sameName && a.picture != nil && bytes.Equal(a.picture, b.picture)
}
