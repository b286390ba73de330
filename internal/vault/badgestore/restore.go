package badgestore

import (
	"fmt"

	"pinfold/internal/domain/fact"
	"pinfold/internal/social/badge"
	"pinfold/internal/vault"
	"pinfold/internal/vault/codestore"
	"pinfold/internal/vault/invitationstore"
)

// restore adds the badges to the new vault, or their tombstones if they were removed.
func restore(r *vault.Restoring) error {
	all := map[string]*storedBadge{}
	for _, one := range r.Records(Prefix) {
		b, err := decodeBadge(one.Key, one.Value)
		if err != nil {
			return fmt.Errorf("vault: restore %s: %w", one.Key, err)
		}
		all[one.Key] = &b
	}
	applyListedBadges(r, all)
	lost := wearersOfLostInvitations(r)
	for key, b := range all {
		if b.Wearer == (fact.WearerID{}) && !r.Removed(codestore.InvitationKey(b.Invitation)) {
			b.Wearer = lost[codestore.InvitationKey(b.Invitation)]
		}
		switch {
		case r.Removed(key):
			continue
		case r.Erased(b.Wearer), b.Wearer == fact.WearerID{} && r.Removed(codestore.InvitationKey(b.Invitation)):
			r.Remove(key)
			r.Result.LeftOut++
			continue
		case b.disabled:
			r.Result.BadgesDisabled++
		default:
			r.Result.Badges++
		}
		value, err := b.encode()
		if err != nil {
			return fmt.Errorf("vault: restore %s: %w", key, err)
		}
		r.Put(key, value)
	}
	return nil
}

// applyListedBadges applies the claims, disablings and removals, and adds the badges that the backup lacks. A claim stands even if the log
// has lost its wearer, so that nobody else can claim the badge.
func applyListedBadges(r *vault.Restoring, all map[string]*storedBadge) {
	for _, w := range r.Since.Withdrawals {
		if w.Badge == (vault.ListedBadge{}) {
			continue
		}
		key := Key(badge.ID(w.Badge))
		if all[key] == nil {
			b := newBadge(badge.ID(w.Badge), w.Invitation, w.Wearer, w.At)
			all[key] = &b
		}
		switch b := all[key]; {
		case w.Kind == vault.BadgeRemoved, w.Wearer != fact.WearerID{} && r.Erased(w.Wearer):
			r.Remove(key)
		case w.Kind == vault.BadgeDisabled:
			b.disabled = true
		case w.Wearer == fact.WearerID{}, w.Wearer == b.Wearer:
		case b.Wearer != fact.WearerID{}: // two wearers can have claimed one badge, if an earlier restore lacked a list
			b.disabled = true
		case b.Blank():
			b.Wearer, b.Made = w.Wearer, w.At
		default:
			b.Wearer = w.Wearer
		}
	}
}

// wearersOfLostInvitations returns who joined with each invitation that the new vault lacks, by the invitation's key.
func wearersOfLostInvitations(r *vault.Restoring) map[string]fact.WearerID {
	wearers := map[string]fact.WearerID{}
	joined := func(invitation vault.InvitationID, w fact.WearerID) {
		if invitation != (vault.InvitationID{}) && r.Knows(w) && !r.Has(codestore.InvitationKey(invitation)) {
			wearers[codestore.InvitationKey(invitation)] = w
		}
	}
	for _, one := range r.Records(invitationstore.Prefix) {
		if i, _, err := codestore.DecodeClaim(one.Key, one.Value); err == nil {
			joined(i.ID, i.Wearer)
		}
	}
	for _, w := range r.Since.Withdrawals {
		if c, _, err := codestore.Decode([]byte(w.Code.Record)); w.Kind == vault.CodeSpent && err == nil {
			joined(c.Invitation, w.Wearer)
		}
	}
	return wearers
}
