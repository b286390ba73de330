package guests

import (
	"errors"
	"hash/maphash"
	"slices"
	"sync"

	"pinfold/internal/organiser/attendees"
	"pinfold/internal/vault"
	"pinfold/internal/vault/invitationstore"
	"pinfold/services/gateway/internal/core/invitation"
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

// traitIndex finds invitations by trait, so that the many calls for a long list do not each read all invitations.
type traitIndex struct {
	mu      sync.Mutex
	version uint64 // invitationstore.Version at the last refresh
	of      map[vault.InvitationID]indexedTraits
	sharing map[trait][]vault.InvitationID
}

type indexedTraits struct {
	revision uint64
	traits   []trait
}

// similar reports each invitation that shares an uncommon trait with a row.
func (x *traitIndex) similar(v *vault.Vault, rows []attendees.Attendee, found func(id vault.InvitationID, row int)) error {
	x.mu.Lock()
	defer x.mu.Unlock()
	if err := x.refresh(v); err != nil {
		return err
	}
	for n, row := range rows {
		for _, t := range traitsOf(row.Details) {
			for _, id := range unlessCommon(x.sharing[t]) {
				found(id, n)
			}
		}
	}
	return nil
}

// refresh decrypts and indexes the invitations that changed since the last call.
func (x *traitIndex) refresh(v *vault.Vault) error {
	version := invitationstore.Version(v)
	if version == x.version {
		return nil
	}
	if x.of == nil {
		x.of, x.sharing = map[vault.InvitationID]indexedTraits{}, map[trait][]vault.InvitationID{}
	}
	revisions := invitationstore.Revisions(v)
	x.dropOutdated(revisions)
	for id, revision := range revisions {
		if _, ok := x.of[id]; ok {
			continue
		}
		i, err := invitationstore.Get(v, id)
		if errors.Is(err, vault.ErrRetry) {
			return err
		}
		x.of[id] = indexedTraits{revision, traitsOf(attendees.DetailsOf(invitation.AttendeeOf(i)))}
		for _, t := range x.of[id].traits {
			x.sharing[t] = append(x.sharing[t], id)
		}
	}
	x.version = version
	return nil
}

// dropOutdated removes the invitations whose revision is no longer current.
func (x *traitIndex) dropOutdated(revisions map[vault.InvitationID]uint64) {
	affected := map[trait]bool{}
	for id, indexed := range x.of {
		if revisions[id] != indexed.revision {
			delete(x.of, id)
			for _, t := range indexed.traits {
				affected[t] = true
			}
		}
	}
	for t := range affected {
		x.sharing[t] = slices.DeleteFunc(x.sharing[t], func(id vault.InvitationID) bool { return x.of[id].revision == 0 })
		if len(x.sharing[t]) == 0 {
			delete(x.sharing, t)
		}
	}
}
