package badgestore

import (
	"context"
	"errors"
	"fmt"

	"pinfold/internal/domain/fact"
	"pinfold/internal/social/badge"
	"pinfold/internal/vault"
	"pinfold/internal/vault/codestore"
	"pinfold/internal/vault/invitationstore"
)

// MaxNewBadges is the largest number of badges that a caller may pass to [Create] in one batch.
const MaxNewBadges = 200

// NewBadge describes a badge for [Create] or [Check].
type NewBadge struct {
	// ID is the badge's id, which the caller chooses. It must not be zero.
	ID badge.ID
	// Invitation is the invitation for which the badge is printed. It is zero for a blank badge, which any wearer can claim.
	Invitation vault.InvitationID
}

// BadgeOutcome says whether [Create] stored one badge of a batch, and if not, why. [Check] returns the same outcomes without storing
// anything.
type BadgeOutcome int

// The outcomes of [Create] and [Check]. The numbers match those of the gateway's API.
const (
	// BadgeCreated means that Create stored the badge. Create also returns it after linking an existing badge to the requested invitation.
	// It does that only if a restore has lost the badge's original invitation.
	BadgeCreated BadgeOutcome = iota + 1
	// BadgeUnchanged means that the badge already exists as requested.
	BadgeUnchanged
	// BadgeTaken means that a badge with this id already exists, but its owner or invitation differs from the request.
	BadgeTaken
	// BadgeDead means that the badge is permanently unusable, because it was disabled, its invitation was revoked or its owner was erased.
	BadgeDead
	// BadgeNoInvitation means that the badge's invitation does not exist, so nothing was stored.
	BadgeNoInvitation
	// BadgeMissing means that Create would return BadgeCreated for the badge. Only Check returns this outcome.
	BadgeMissing
)

// Create stores the badges of the batch that do not exist yet, and returns one outcome for each badge, in order. The ids must be distinct
// and nonzero. Create is idempotent, and may fail with [vault.ErrRetry].
func Create(ctx context.Context, v *vault.Vault, batch []NewBadge, at fact.UnixMilli) ([]BadgeOutcome, error) {
	if err := v.CatchUp(ctx); err != nil {
		return nil, err
	}
	outcomes := make([]BadgeOutcome, len(batch))
	err := vault.AtOnce.Do(ctx, "badges", func() error {
		var updates []vault.Write
		for n, one := range batch {
			key := Key(one.ID)
			e := v.Get(key)
			outcome, write, err := planBadge(v, one, e, at)
			if err != nil {
				return fmt.Errorf("vault: badge %d: %w", n, err)
			}
			if outcome != BadgeUnchanged || outcomes[n] != BadgeCreated {
				outcomes[n] = outcome
			}
			if write != nil {
				updates = append(updates, vault.Write{Key: key, Value: write, Revision: e.Revision})
			}
		}
		if len(updates) == 0 {
			return nil
		}
		return vault.Again(v.PutAllAndAwait(ctx, updates))
	})
	return outcomes, err
}

// Check returns the outcomes that [Create] would return for the batch, but stores nothing. It reports [BadgeMissing] instead of
// [BadgeCreated]. It may fail with [vault.ErrRetry].
func Check(ctx context.Context, v *vault.Vault, batch []NewBadge, at fact.UnixMilli) ([]BadgeOutcome, error) {
	if err := v.CatchUp(ctx); err != nil {
		return nil, err
	}
	outcomes := make([]BadgeOutcome, len(batch))
	for n, one := range batch {
		outcome, _, err := planBadge(v, one, v.Get(Key(one.ID)), at)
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
func planBadge(v *vault.Vault, one NewBadge, e vault.Entry, at fact.UnixMilli) (BadgeOutcome, []byte, error) {
	if one.ID == (badge.ID{}) {
		return 0, nil, errors.New("the id is zero")
	}
	if e.Revision != 0 {
		return planStoredBadge(v, one, e)
	}
	b, outcome := newBadge(one.ID, one.Invitation, fact.WearerID{}, at), BadgeCreated
	if one.Invitation != (vault.InvitationID{}) {
		switch _, err := invitationstore.WearerOf(v, one.Invitation); {
		case errors.Is(err, vault.ErrNone):
			return BadgeNoInvitation, nil, nil
		case err != nil: // the id is stored all the same, so that it never becomes a blank badge
			b.Invitation, b.disabled, outcome = vault.InvitationID{}, true, BadgeDead
		}
	}
	value, err := b.encode()
	return outcome, value, err
}

func planStoredBadge(v *vault.Vault, one NewBadge, e vault.Entry) (BadgeOutcome, []byte, error) {
	key := Key(one.ID)
	if _, err := heldBadge(v, key); errors.Is(err, vault.ErrEnded) {
		return BadgeDead, nil, nil
	}
	b, err := decodeBadge(key, e.Value)
	if err != nil {
		return 0, nil, err
	}
	var value []byte
	outcome := BadgeTaken
	wearer, invitationErr := invitationstore.WearerOf(v, one.Invitation)
	switch invited := one.Invitation != (vault.InvitationID{}); {
	case invited && errors.Is(invitationErr, vault.ErrNone):
		outcome = BadgeNoInvitation
	case b.Invitation == one.Invitation && (invited || b.Blank()):
		outcome = BadgeUnchanged
	case invitationErr == nil && lostInvitation(v, b.Invitation) && (b.Wearer == wearer || b.Wearer == fact.WearerID{}):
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
func lostInvitation(v *vault.Vault, id vault.InvitationID) bool {
	return id != vault.InvitationID{} && v.Get(codestore.InvitationKey(id)).Revision == 0
}

// Holder is an invitation together with its badges.
type Holder struct {
	// Invitation is the decrypted invitation.
	invitationstore.Invitation
	// Badges lists the invitation's enabled badges, oldest first.
	Badges []Badge
	// Disabled is true if the invitation has badges but none of them is enabled.
	Disabled bool
}

// Holders returns one page of invitations, each with its badges. The page holds up to limit invitations, in ascending order of id, and
// starts after the given id. See [invitationstore.Page] for the other results and the errors. Call [vault.Vault.CatchUp] first.
func Holders(v *vault.Vault, after vault.InvitationID, limit int) (page []Holder, more bool, total int, err error) {
	invitations, more, total, err := invitationstore.Page(v, after, limit)
	for _, i := range invitations {
		h := Holder{Invitation: i}
		h.Badges, h.Disabled = OfInvitation(v, i.ID)
		page = append(page, h)
	}
	return page, more, total, err
}
