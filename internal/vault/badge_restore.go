package vault

import (
	"fmt"
	"slices"

	"pinfold/internal/domain/fact"
	"pinfold/internal/social/badge"
)

// badges returns the badge records of the new vault, and adds the keys of the removed ones to r.ended. restored is the result of r.codes.
func (r *restoring) badges(records []Record, restored []update) ([]update, error) {
	all := map[string]*storedBadge{}
	for _, one := range records {
		if !one.IsBadge() {
			continue
		}
		b, err := decodeBadge(one.Key, one.Value)
		if err != nil {
			return nil, fmt.Errorf("vault: restore %s: %w", one.Key, err)
		}
		all[one.Key] = &b
	}
	r.applyListedBadges(all)
	lost := r.wearersOfLostInvitations(records, restored)
	var updates []update
	for key, b := range all {
		if b.Wearer == (fact.WearerID{}) && !r.ended[b.Invitation.key()] {
			b.Wearer = lost[b.Invitation.key()]
		}
		switch {
		case r.ended[key]:
			continue
		case r.roster.Erased(b.Wearer), b.Wearer == fact.WearerID{} && r.ended[b.Invitation.key()]:
			r.ended[key] = true
			r.done.LeftOut++
			continue
		case b.disabled:
			r.done.BadgesDisabled++
		default:
			r.done.Badges++
		}
		value, err := b.encode()
		if err != nil {
			return nil, fmt.Errorf("vault: restore %s: %w", key, err)
		}
		updates = append(updates, update{key: key, value: value})
	}
	return updates, nil
}

// applyListedBadges applies the claims, disablings and removals, and adds the badges that the backup lacks. A claim stands even if the log
// has lost its wearer, so that nobody else can claim the badge.
func (r *restoring) applyListedBadges(all map[string]*storedBadge) {
	for _, w := range r.since.Withdrawals {
		if w.Badge == (ListedBadge{}) {
			continue
		}
		key := badgeKey(badge.ID(w.Badge))
		if all[key] == nil {
			b := newBadge(badge.ID(w.Badge), w.Invitation, w.Wearer, w.At)
			all[key] = &b
		}
		switch b := all[key]; {
		case w.Kind == BadgeRemoved, w.Wearer != fact.WearerID{} && r.roster.Erased(w.Wearer):
			r.ended[key] = true
		case w.Kind == BadgeDisabled:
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
func (r *restoring) wearersOfLostInvitations(records []Record, restored []update) map[string]fact.WearerID {
	wearers := map[string]fact.WearerID{}
	joined := func(invitation InvitationID, w fact.WearerID) {
		if invitation != (InvitationID{}) && r.roster.knows(w) {
			wearers[invitation.key()] = w
		}
	}
	for _, one := range records {
		if !one.IsInvitation() {
			continue
		}
		if i, _, err := decodeInvitation(one.Key, one.Value); err == nil {
			joined(i.ID, i.Wearer)
		}
	}
	for _, w := range r.since.Withdrawals {
		if c, _, err := decodeCode([]byte(w.Code.record)); w.Kind == CodeSpent && err == nil {
			joined(c.Invitation, w.Wearer)
		}
	}
	for _, u := range restored {
		delete(wearers, u.key)
	}
	return wearers
}

// phones returns a list of phones without the pins that the restored log does not pair with its wearer.
func (r *restoring) phones(one Record) ([]byte, error) {
	var w fact.WearerID
	if err := idOf(w[:], one.Key, phonesPrefix); err != nil {
		return nil, err
	}
	pins, record := decodePhones(one.Value)
	pins = slices.DeleteFunc(pins, func(pin fact.PinID) bool { return r.roster.pin(pin).Wearer != w })
	if len(pins) == 0 || r.roster.Erased(w) {
		r.done.LeftOut++
		return nil, nil
	}
	return encodePhones(pins, record)
}
