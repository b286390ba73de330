package invitationstore

import (
	"fmt"
	"slices"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	"pinfold/internal/vault"
	"pinfold/internal/vault/codestore"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

// restoredInvitation is an invitation from a backup.
type restoredInvitation struct {
	codestore.Claim
	record *vaultv1.Card // encrypted under the new key; nil if its key is lost
}

// restore adds the invitations to the new vault, or their tombstones if they were removed. It also updates their codes.
func restore(r *vault.Restoring) error {
	codes, err := codestore.Plan(r)
	if err != nil {
		return err
	}
	applyListedDeletions(r, codes)
	all, err := backedUpInvitations(r)
	if err == nil {
		err = applyListedReplacements(r, all, codes)
	}
	if err != nil {
		return err
	}
	applyListedJoins(r, all, codes)
	updateInvitationCodes(r, all, codes)
	for id, i := range all {
		switch {
		case r.Removed(codestore.InvitationKey(id)):
			r.Result.LeftOut++
		case i.record == nil:
			r.Result.InvitationsLost++
		default:
			r.Result.Invitations++
			i.StoreIn(i.record)
			value, err := proto.Marshal(i.record)
			if err != nil {
				return fmt.Errorf("vault: restore %s: %w", codestore.InvitationKey(id), err)
			}
			r.Put(codestore.InvitationKey(id), value)
		}
	}
	return nil
}

// updateInvitationCodes voids the codes whose invitation was removed or has another code. If an invitation is lost, its codes are detached:
// a printed slip keeps working, and importing any of the codes again recreates the invitation.
func updateInvitationCodes(r *vault.Restoring, all map[vault.InvitationID]*restoredInvitation, codes map[string]*codestore.Restored) {
	latest := map[vault.InvitationID]string{}
	for key, c := range codes {
		if i := all[c.Invitation]; i != nil {
			latest[c.Invitation] = i.CodeKey
		} else if !c.Withdrawn || latest[c.Invitation] == "" {
			latest[c.Invitation] = key
		}
	}
	for key, c := range codes {
		if c.Invitation == (vault.InvitationID{}) {
			continue
		}
		i, removed := all[c.Invitation], r.Removed(codestore.InvitationKey(c.Invitation))
		c.Void = c.Void || removed || latest[c.Invitation] != key
		if !removed && (i == nil || i.record == nil) {
			c.Record.SetInvitation(nil)
			c.Record.SetLatest(codestore.Hash(latest[c.Invitation]))
		}
	}
}

// WithoutAbandonedJoins returns a copy of list without the attempts to join that attendees abandoned, so that a restore does not replay
// those attempts.
//
// The list records each attempt as a [vault.CodeSpent] entry. An attempt counts as abandoned if its join code was revoked and the attendee
// joined with another code. That other code must belong to the same invitation, and must be spent but not revoked. For a
// poster's joins, see [codestore.WithoutAbandonedPlaces].
func WithoutAbandonedJoins(list []vault.Withdrawal) []vault.Withdrawal {
	revoked, invitations, joined := map[string]bool{}, map[string]vault.InvitationID{}, map[vault.InvitationID]bool{}
	for _, w := range list {
		revoked[w.Code.Key] = revoked[w.Code.Key] || w.Kind == vault.CodeRevoked
	}
	for _, w := range list {
		if c, _, err := codestore.Decode([]byte(w.Code.Record)); w.Kind == vault.CodeSpent && err == nil &&
			c.Invitation != (vault.InvitationID{}) {
			invitations[w.Code.Key] = c.Invitation
			joined[c.Invitation] = joined[c.Invitation] || !revoked[w.Code.Key]
		}
	}
	return slices.DeleteFunc(codestore.WithoutAbandonedPlaces(list), func(w vault.Withdrawal) bool {
		return w.Kind == vault.CodeSpent && revoked[w.Code.Key] && joined[invitations[w.Code.Key]]
	})
}

func backedUpInvitations(r *vault.Restoring) (map[vault.InvitationID]*restoredInvitation, error) {
	all := map[vault.InvitationID]*restoredInvitation{}
	for _, one := range r.Records(Prefix) {
		i, record, err := codestore.DecodeClaim(one.Key, one.Value)
		if err != nil {
			return nil, fmt.Errorf("vault: restore %s: %w", one.Key, err)
		}
		if !r.Reencrypt(one.Key, record) {
			record = nil
		}
		all[i.ID] = &restoredInvitation{Claim: i, record: record}
	}
	return all, nil
}

// applyListedReplacements gives invitations the codes with which imports have replaced theirs since the backup, because those links may
// have been sent. It drops the details, which may be a previous ticket holder's. The next import stores them again.
func applyListedReplacements(
	r *vault.Restoring, all map[vault.InvitationID]*restoredInvitation, codes map[string]*codestore.Restored,
) error {
	for id, i := range all {
		for old := codes[i.CodeKey]; old != nil && old.Replacement != "" && old.Use == (codestore.Use{}); old = codes[i.CodeKey] {
			next := old.Replacement
			if codes[next] == nil {
				c := &codestore.Restored{Code: old.Code, Record: proto.CloneOf(old.Record)}
				c.Revoked = false
				c.Record.SetCancelled(false)
				c.Record.SetMovable(false)
				c.Record.SetReplaces(codestore.Hash(i.CodeKey))
				codes[next] = c
			}
			i.CodeKey, old.Replacement = next, ""
			if i.record == nil {
				continue
			}
			if err := r.Encrypt(codestore.InvitationKey(id), i.record, nil); err != nil {
				return err
			}
		}
	}
	return nil
}

// applyListedJoins links invitations to the wearers who joined since the backup, and removes those of erased wearers.
func applyListedJoins(r *vault.Restoring, all map[vault.InvitationID]*restoredInvitation, codes map[string]*codestore.Restored) {
	for _, w := range r.Since.Withdrawals {
		c := codes[w.Code.Key]
		if w.Kind != vault.CodeSpent || c.Invitation == (vault.InvitationID{}) {
			continue
		}
		if r.Erased(w.Wearer) {
			r.Remove(codestore.InvitationKey(c.Invitation))
		}
		// A reissued code may have been spent since. A revoked one counts only if the invitation has no other.
		if i := all[c.Invitation]; i != nil && (!c.Withdrawn || i.CodeKey == w.Code.Key) {
			i.CodeKey, i.Wearer, i.Claimed = w.Code.Key, w.Wearer, w.At
		}
	}
	for id, i := range all {
		if i.Wearer != (fact.WearerID{}) && r.Erased(i.Wearer) {
			r.Remove(codestore.InvitationKey(id))
		}
	}
}
