package importapi

import (
	"errors"
	"hash/maphash"
	"maps"
	"sync"

	"pinfold/internal/attendees"
	"pinfold/internal/vault"
	"pinfold/services/gateway/internal/invitationapi"
)

// trait is the hash of a combination of details that makes a row similar to an invitation.
type trait uint64

var traitSeed = maphash.MakeSeed()

// traitsOf returns the address, the name, and each pair of address, name and ticket reference. The pairs still tell tickets apart if too many
// share an address or a name.
func traitsOf(d attendees.Details) (traits []trait) {
	name, email, ticket := attendees.Fold(d.Name), attendees.Fold(d.Email), attendees.Fold(d.Ticket)
	add := func(parts ...string) { traits = append(traits, trait(maphash.Comparable(traitSeed, [3]string(parts)))) }
	if email != "" {
		add("", email, "")
	}
	if email != "" && name != "" {
		add(name, email, "")
	}
	if email != "" && ticket != "" {
		add("", email, ticket)
	}
	if name != "" {
		add(name, "", "")
	}
	if name != "" && ticket != "" {
		add(name, "", ticket)
	}
	return traits
}

// traitCache holds the traits of all invitations, so that the hundred calls for a long list do not each decrypt them all.
type traitCache struct {
	mu sync.Mutex
	of map[vault.InvitationID]cachedTraits
}

type cachedTraits struct {
	revision uint64
	traits   []trait
}

// fill adds to each entry of sharing the invitations that have its trait.
func (c *traitCache) fill(sharing map[trait][]vault.InvitationID, v *vault.Vault) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	revisions := v.InvitationRevisions()
	if c.of == nil {
		c.of = map[vault.InvitationID]cachedTraits{}
	}
	maps.DeleteFunc(c.of, func(id vault.InvitationID, cached cachedTraits) bool { return revisions[id] != cached.revision })
	for id, revision := range revisions {
		cached, ok := c.of[id]
		if !ok {
			i, err := v.Invitation(id)
			if errors.Is(err, vault.ErrRetry) {
				return err
			}
			cached = cachedTraits{revision, traitsOf(attendees.DetailsOf(invitationapi.AttendeeOf(i)))}
			c.of[id] = cached
		}
		for _, t := range cached.traits {
			if ids, wanted := sharing[t]; wanted {
				sharing[t] = append(ids, id)
			}
		}
	}
	return nil
}
