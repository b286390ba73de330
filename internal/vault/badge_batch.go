package vault

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"pinfold/internal/domain/fact"
	"pinfold/internal/social/badge"
)

// MaxNewBadges is the largest batch for CreateBadges.
const MaxNewBadges = 200

// NewBadge is a badge to store. It is blank if the invitation is zero.
type NewBadge struct {
	ID         badge.ID
	Invitation InvitationID
}

// BadgeOutcome says what CreateBadges did with a badge.
type BadgeOutcome int

// The outcomes. Their numbers are those of the gateway's API.
const (
	BadgeCreated BadgeOutcome = iota + 1
	BadgeUnchanged
	BadgeTaken // it has another owner
	BadgeDead  // it was disabled, its invitation was revoked or its owner was erased
	BadgeNoInvitation
	BadgeMissing // only from CheckBadges
)

// CreateBadges stores the badges that do not exist yet. Their ids must be distinct and nonzero. It is idempotent, and may fail with
// ErrRetry. Like Invite, it writes what is missing until a round finds nothing to write.
func (v *Vault) CreateBadges(ctx context.Context, batch []NewBadge, at fact.UnixMilli) ([]BadgeOutcome, error) {
	if err := v.CatchUp(ctx); err != nil {
		return nil, err
	}
	outcomes := make([]BadgeOutcome, len(batch))
	for range tries {
		var updates []update
		for n, one := range batch {
			key := badgeKey(one.ID)
			e := v.held(key)
			outcome, write, err := v.planBadge(one, e, at)
			if err != nil {
				return nil, fmt.Errorf("vault: badge %d: %w", n, err)
			}
			if outcome != BadgeUnchanged || outcomes[n] != BadgeCreated {
				outcomes[n] = outcome
			}
			if write != nil {
				updates = append(updates, update{key: key, value: write, revision: e.revision})
			}
		}
		if len(updates) == 0 {
			return outcomes, nil
		}
		revision, err := v.putAll(ctx, updates)
		if err == nil {
			err = v.brought(ctx, revision)
		}
		if err != nil {
			return nil, err
		}
	}
	return nil, fmt.Errorf("%w: badges: too many write conflicts", ErrRetry)
}

// CheckBadges is like CreateBadges, but stores nothing. It reports BadgeMissing instead of BadgeCreated.
func (v *Vault) CheckBadges(ctx context.Context, batch []NewBadge, at fact.UnixMilli) ([]BadgeOutcome, error) {
	if err := v.CatchUp(ctx); err != nil {
		return nil, err
	}
	outcomes := make([]BadgeOutcome, len(batch))
	for n, one := range batch {
		outcome, _, err := v.planBadge(one, v.held(badgeKey(one.ID)), at)
		if err != nil {
			return nil, fmt.Errorf("vault: badge %d: %w", n, err)
		}
		if outcomes[n] = outcome; outcome == BadgeCreated {
			outcomes[n] = BadgeMissing
		}
	}
	return outcomes, nil
}

// planBadge compares a requested badge with its record e. It returns the value to write, or nil.
func (v *Vault) planBadge(one NewBadge, e entry, at fact.UnixMilli) (BadgeOutcome, []byte, error) {
	if one.ID == (badge.ID{}) {
		return 0, nil, errors.New("the id is zero")
	}
	if e.revision != 0 {
		return v.planStoredBadge(one, e)
	}
	b, outcome := newBadge(one.ID, one.Invitation, fact.WearerID{}, at), BadgeCreated
	if one.Invitation != (InvitationID{}) {
		switch _, err := v.invitationWearer(one.Invitation); {
		case errors.Is(err, ErrNone):
			return BadgeNoInvitation, nil, nil
		case err != nil: // the id is stored all the same, so that it never becomes a blank badge
			b.Invitation, b.disabled, outcome = InvitationID{}, true, BadgeDead
		}
	}
	value, err := b.encode()
	return outcome, value, err
}

func (v *Vault) planStoredBadge(one NewBadge, e entry) (BadgeOutcome, []byte, error) {
	key := badgeKey(one.ID)
	if _, err := v.heldBadge(key); errors.Is(err, ErrEnded) {
		return BadgeDead, nil, nil
	}
	b, err := decodeBadge(key, e.value)
	if err != nil {
		return 0, nil, err
	}
	var value []byte
	outcome := BadgeTaken
	wearer, invitationErr := v.invitationWearer(one.Invitation)
	switch invited := one.Invitation != (InvitationID{}); {
	case invited && errors.Is(invitationErr, ErrNone):
		outcome = BadgeNoInvitation
	case b.Invitation == one.Invitation && (invited || b.Blank()):
		outcome = BadgeUnchanged
	case invitationErr == nil && v.lostInvitation(b.Invitation) && (b.Wearer == wearer || b.Wearer == fact.WearerID{}):
		b.Invitation, outcome = one.Invitation, BadgeCreated
		value, err = b.encode()
	}
	if b.disabled {
		outcome = BadgeDead
	}
	return outcome, value, err
}

// lostInvitation reports whether a restore has lost the invitation that a badge names. Importing the attendee again may then give the
// invitation another id.
func (v *Vault) lostInvitation(id InvitationID) bool {
	return id != InvitationID{} && v.held(id.key()).revision == 0
}

// invitationWearer returns who claimed the invitation, if anyone. It fails with ErrNone, or with ErrEnded if the invitation was removed or
// its wearer erased.
func (v *Vault) invitationWearer(id InvitationID) (fact.WearerID, error) {
	e := v.held(id.key())
	wearer, _, _ := concerns(id.key(), e.value)
	switch {
	case e.revision == 0:
		return wearer, fmt.Errorf("vault: invitation: %w", ErrNone)
	case e.gone, wearer != fact.WearerID{} && v.Roster.Erased(wearer):
		return wearer, fmt.Errorf("vault: invitation: %w", ErrEnded)
	}
	return wearer, nil
}

// Holder is an invitation with the results of InvitationBadges.
type Holder struct {
	Invitation
	Badges   []Badge
	Disabled bool
}

// Holders returns up to limit invitations whose ids follow after, in order, and the total number of invitations. Both leave out
// cancelled ones. Call CatchUp first. It may fail with ErrRetry.
func (v *Vault) Holders(after InvitationID, limit int) (page []Holder, more bool, total int, err error) {
	keys := v.sortedInvitations()
	v.mu.RLock()
	total = v.mem.invited()
	v.mu.RUnlock()
	first, found := slices.BinarySearch(keys, after.key())
	if found {
		first++
	}
	for _, key := range keys[first:] {
		if len(page) >= limit {
			return page, true, total, nil
		}
		switch i, err := v.invitation(key); {
		case err == nil && !i.Cancelled:
			h := Holder{Invitation: i}
			h.Badges, h.Disabled = v.InvitationBadges(i.ID)
			page = append(page, h)
		case errors.Is(err, ErrRetry):
			return nil, false, 0, err
		}
	}
	return page, false, total, nil
}

// sortedInvitations returns the keys of all invitations. The caller must not modify them.
func (v *Vault) sortedInvitations() []string {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.mem.sortedInvitations == nil {
		v.mem.sortedInvitations = slices.Sorted(maps.Keys(v.mem.invitations))
	}
	return v.mem.sortedInvitations
}
