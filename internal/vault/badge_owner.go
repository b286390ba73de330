package vault

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"pinfold/internal/domain/fact"
	"pinfold/internal/social/badge"
)

// The limits on one owner's badges. Concurrent calls can each pass the check, so an owner may exceed a limit by a few badges.
const (
	MaxBadges     = 5  // enabled badges
	MaxBadgesEver = 50 // including disabled ones; the desk can exceed it
)

// ErrTooManyBadges means that the owner has reached MaxBadges or MaxBadgesEver.
var ErrTooManyBadges = errors.New("too many badges")

// ListedBadge is a badge's id in the withdrawals list.
type ListedBadge badge.ID

// MarshalText writes the id in hex.
func (id ListedBadge) MarshalText() ([]byte, error) { return []byte(badge.ID(id).String()), nil }

// UnmarshalText reads what MarshalText writes.
func (id *ListedBadge) UnmarshalText(text []byte) error {
	if idOf(id[:], string(text), "") != nil {
		return errors.New("want a badge id of 24 lower-case hex digits")
	}
	return nil
}

// checkBadgeLimit returns ErrTooManyBadges if the owner of the badges with these keys may not enable another.
func (v *Vault) checkBadgeLimit(keys []string) error {
	if len(v.enabledBadges(keys)) >= MaxBadges {
		return fmt.Errorf("%w: at most %d can be enabled: disable one first", ErrTooManyBadges, MaxBadges)
	}
	return nil
}

// checkOwnBadgeLimit returns an error unless the wearer may claim or create another badge.
func (v *Vault) checkOwnBadgeLimit(w fact.WearerID) error {
	keys := v.wearerBadgeKeys(w)
	if len(keys) >= MaxBadgesEver {
		return fmt.Errorf("%w: at most %d, including disabled ones: ask the help desk for a badge", ErrTooManyBadges, MaxBadgesEver)
	}
	return v.checkBadgeLimit(keys)
}

// ClaimBadge makes a blank badge the wearer's. It is idempotent, and the bucket's order decides between two claims. When it returns nil,
// the claim is in the withdrawals list.
//
// It fails with the errors of FindBadge, with ErrOther if the badge has another owner, or with ErrTooManyBadges.
func (v *Vault) ClaimBadge(ctx context.Context, id badge.ID, w fact.WearerID, at fact.UnixMilli) error {
	found, err := v.FindBadge(ctx, id)
	switch {
	case err != nil:
		return err
	case v.Roster.Erased(w):
		return fmt.Errorf("vault: badge: the wearer was erased: %w", ErrEnded)
	case found.Invitation != InvitationID{} && found.Wearer == w:
		return nil
	}
	if err := v.changeBadge(ctx, id, func(b *storedBadge) (bool, error) {
		switch {
		case b.disabled:
			return false, ErrEnded
		case b.Wearer == w:
			return false, nil
		case !b.Blank():
			return false, ErrOther
		}
		b.Wearer, b.Made = w, at
		return true, v.checkOwnBadgeLimit(w)
	}); err != nil {
		return err
	}
	if _, listed := v.claims.Load(id); listed { // repeated calls must not fill the disk
		return nil
	}
	if err := v.listAssignment(Badge{ID: id, Wearer: w}, at); err != nil {
		return err
	}
	v.claims.Store(id, true)
	return nil
}

// CreateOwnBadge gives the wearer a new badge. It fails with ErrTooManyBadges, with ErrEnded if the wearer was erased, or with ErrRetry.
func (v *Vault) CreateOwnBadge(ctx context.Context, w fact.WearerID, at fact.UnixMilli) (Badge, error) {
	if err := v.CatchUp(ctx); err != nil {
		return Badge{}, err
	}
	if err := v.checkOwnBadgeLimit(w); err != nil {
		return Badge{}, err
	}
	return v.createBadge(ctx, newBadge(badge.NewID(), InvitationID{}, w, at))
}

// IssueBadge creates a badge for an invitation or a wearer, or a blank badge if both are zero. It fails with ErrTooManyBadges, with
// ErrNone if the invitation is unknown, with ErrEnded if it was removed or the wearer was erased, with ErrCancelled, or with ErrRetry.
func (v *Vault) IssueBadge(ctx context.Context, invitation InvitationID, w fact.WearerID, at fact.UnixMilli) (Badge, error) {
	if invitation != (InvitationID{}) && w != (fact.WearerID{}) {
		return Badge{}, errors.New("vault: badge: want an invitation or a wearer, not both")
	}
	if err := v.CatchUp(ctx); err != nil {
		return Badge{}, err
	}
	owner, keys := w, v.badgeKeys(invitation.key())
	if invitation != (InvitationID{}) {
		var err error
		if owner, err = v.invitationWearer(invitation); err != nil {
			return Badge{}, err
		}
		if i, _ := v.Invitation(invitation); i.Cancelled {
			return Badge{}, fmt.Errorf("vault: badge: %w", ErrCancelled)
		}
	}
	if owner != (fact.WearerID{}) {
		keys = v.wearerBadgeKeys(owner)
	}
	if err := v.checkBadgeLimit(keys); err != nil {
		return Badge{}, err
	}
	return v.createBadge(ctx, newBadge(badge.NewID(), invitation, w, at))
}

// createBadge stores a badge with a new id. It also lists the badge, because no command can recreate it after a restore.
func (v *Vault) createBadge(ctx context.Context, b storedBadge) (Badge, error) {
	key := badgeKey(b.ID)
	value, err := b.encode()
	if err == nil {
		err = v.admit(key, value)
	}
	if err == nil {
		err = v.listAssignment(b.Badge, b.Made)
	}
	if err != nil {
		return Badge{}, err
	}
	revision, err := v.put(ctx, key, value, 0)
	if err == nil {
		err = v.brought(ctx, revision)
	}
	if err != nil {
		return Badge{}, err
	}
	return v.FindBadge(ctx, b.ID)
}

// DisableBadge permanently disables one of the owner's badges, or any badge if the owner is zero. It is idempotent. It fails with ErrNone,
// with ErrOther if the badge is not the owner's, or with ErrRetry.
func (v *Vault) DisableBadge(ctx context.Context, id badge.ID, owner fact.WearerID, at fact.UnixMilli) error {
	mismatch := func(b storedBadge) bool { return owner != fact.WearerID{} && b.Wearer != owner }
	b, err := v.findBadge(ctx, id)
	if err == nil && mismatch(b) { // the owner may just have claimed it or joined at another gateway
		if err = v.CatchUp(ctx); err == nil {
			b, err = v.heldBadge(badgeKey(id))
		}
	}
	switch {
	case err != nil:
	case mismatch(b):
		err = fmt.Errorf("vault: badge: %w", ErrOther)
	case !b.disabled:
		err = v.listCodes(Withdrawal{At: at, Epoch: v.Epoch, Kind: BadgeDisabled, Badge: ListedBadge(id), Invitation: b.Invitation})
		if err == nil {
			err = v.changeBadge(ctx, id, func(b *storedBadge) (bool, error) { b.disabled = true; return true, nil })
		}
	}
	if errors.Is(err, ErrEnded) { // it was removed
		return nil
	}
	return err
}

// handOverBadges gives the enabled badges of an invitation to the wearer who joined with it, so that they outlive the invitation.
func (v *Vault) handOverBadges(ctx context.Context, i Invitation, at fact.UnixMilli) error {
	if i.Wearer == (fact.WearerID{}) {
		return nil
	}
	enabled, _ := v.InvitationBadges(i.ID)
	for _, b := range enabled {
		if err := v.listAssignment(b, at); err != nil {
			return err
		}
		err := v.changeBadge(ctx, b.ID, func(stored *storedBadge) (bool, error) { stored.Wearer = b.Wearer; return true, nil })
		if err != nil && !errors.Is(err, ErrEnded) {
			return err
		}
	}
	return nil
}

// changeBadge updates a badge if update reports a change, and returns once this gateway shows the result.
func (v *Vault) changeBadge(ctx context.Context, id badge.ID, update func(*storedBadge) (changed bool, err error)) error {
	key := badgeKey(id)
	revision, err := v.change(ctx, key, func(value []byte) ([]byte, error) {
		b, err := decodeBadge(key, value)
		if err != nil {
			return nil, err
		}
		if changed, err := update(&b); err != nil || !changed {
			return nil, err
		}
		return b.encode()
	})
	if err != nil {
		return err
	}
	return v.brought(ctx, revision)
}

func (v *Vault) listAssignment(b Badge, at fact.UnixMilli) error {
	return v.listCodes(Withdrawal{At: at, Epoch: v.Epoch, Kind: BadgeAssigned, Badge: ListedBadge(b.ID), Wearer: b.Wearer, Invitation: b.Invitation})
}

// badgeRemovals returns the keys of all badges and lists of phones, and the withdrawals that stop a restore from reviving the badges.
func (m *memory) badgeRemovals(at fact.UnixMilli, epoch uint32) (keys []string, listed []Withdrawal) {
	for key, e := range m.entries {
		if e.gone || !strings.HasPrefix(key, badgePrefix) && !strings.HasPrefix(key, phonesPrefix) {
			continue
		}
		keys = append(keys, key)
		if w := (Withdrawal{At: at, Epoch: epoch, Kind: BadgeRemoved}); idOf(w.Badge[:], key, badgePrefix) == nil {
			listed = append(listed, w)
		}
	}
	return keys, listed
}
